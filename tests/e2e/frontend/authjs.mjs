// An application that signs in with Auth.js. Arguments: the issuer, and the application's own address.
// It prints where it sends its visitor, reads where the visitor comes back, and prints the session.
import { createInterface } from "node:readline";
import { Auth } from "@auth/core";

const [issuer, own] = process.argv.slice(2);
const config = {
  basePath: "/api/auth",
  secret: "only for this test",
  trustHost: true,
  providers: [
    {
      id: "gongyue",
      name: "Gongyue",
      type: "oidc",
      issuer,
      clientId: "pages-rs256",
      client: { token_endpoint_auth_method: "none", id_token_signed_response_alg: "RS256" },
      checks: ["pkce", "state", "nonce"],
      idToken: false, // also asks UserInfo
      profile: ({ sub }) => ({ id: sub, name: sub }),
    },
  ],
};

const cookies = new Map();

async function request(url, options = {}) {
  const headers = { cookie: [...cookies.values()].join("; ") };
  const response = await Auth(new Request(url, { ...options, headers }), config);
  for (const cookie of response.headers.getSetCookie()) {
    cookies.set(cookie.split("=")[0], cookie.split(";")[0]);
  }
  return response;
}

const token = await (await request(`${own}/api/auth/csrf`)).json();
const sent = await request(`${own}/api/auth/signin/gongyue`, { method: "POST", body: new URLSearchParams(token) });
console.log(sent.headers.get("location"));
for await (const callback of createInterface({ input: process.stdin })) {
  await request(callback);
  console.log(await (await request(`${own}/api/auth/session`)).text());
}
