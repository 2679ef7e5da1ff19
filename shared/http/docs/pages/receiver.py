"""Example receiver for Gongyue webhooks.

Set the environment variable WEBHOOK_SECRET to your endpoint's secret, and install the dependency:

    pip install standardwebhooks
"""

import json
import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer

from standardwebhooks import Webhook, WebhookVerificationError

seen: set[str] = set()  # use a database in production: a webhook can be redelivered after a restart


class Receiver(BaseHTTPRequestHandler):
    """Responds to each webhook immediately. Do any slow processing after responding."""

    def do_POST(self) -> None:
        """Echo the challenge of an endpoint verification request. Verify any other webhook and print it once."""
        body = self.rfile.read(int(self.headers["Content-Length"]))
        event = json.loads(body)
        if event["type"] == "notifications.endpoint.verification_requested.v1":
            self.answer(200, event["data"]["challenge"])
            return
        try:
            headers = {name.lower(): value for name, value in self.headers.items()}
            Webhook(os.environ["WEBHOOK_SECRET"]).verify(body, headers)  # noqa: TID251
        except WebhookVerificationError:
            self.answer(401)
            return
        if headers["webhook-id"] not in seen:
            seen.add(headers["webhook-id"])
            sys.stdout.write(f"{event['type']} {event['data']['url']}\n")
            sys.stdout.flush()
        self.answer(204)

    def answer(self, status: int, text: str = "") -> None:
        """Send a response with the given status and body."""
        self.send_response(status)
        self.end_headers()
        self.wfile.write(text.encode())


if __name__ == "__main__":
    HTTPServer(("127.0.0.1", int(sys.argv[1])), Receiver).serve_forever()
