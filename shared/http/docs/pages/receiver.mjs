// Example receiver for Gongyue webhooks. Set the environment variable WEBHOOK_SECRET to your endpoint's secret.
// npm install standardwebhooks
import { createServer } from "node:http";
import { Webhook } from "standardwebhooks";

const seen = new Set(); // use a database in production: a webhook can be redelivered after a restart

createServer(async (request, response) => {
  const chunks = [];
  for await (const chunk of request) chunks.push(chunk);
  const body = Buffer.concat(chunks).toString();
  const event = JSON.parse(body);
  if (event.type === "notifications.endpoint.verification_requested.v1") {
    response.end(event.data.challenge);
    return;
  }
  try {
    new Webhook(process.env.WEBHOOK_SECRET).verify(body, request.headers);
  } catch {
    response.writeHead(401).end();
    return;
  }
  const id = request.headers["webhook-id"];
  if (!seen.has(id)) {
    seen.add(id);
    console.log(event.type, event.data.url);
  }
  response.writeHead(204).end(); // respond immediately, and do slow processing afterwards
}).listen(Number(process.argv[2]), "127.0.0.1");
