"""Implements ``gongyue webhooks listen --forward-to``: polls a member's events and posts them as signed webhooks."""

import hashlib
import json
import shlex
import subprocess
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, NoReturn

import httpx
from standardwebhooks import Webhook

from shared.http.access.rules import MEMBER_HEADER

POLL_SECONDS = 1.0
MAX_BACKOFF_SECONDS = 10.0
TIMEOUT_SECONDS = 20


class TemporaryFailure(Exception):
    """A temporary forwarding failure that is worth retrying."""


@dataclass(frozen=True, slots=True)
class ForwardingOptions:
    """The source and destination of forwarded events, as given on the command line.

    ``suite`` is the base URL of the API and ``target`` is the URL of the receiving program. ``member`` may be None if
    the token acts for only one member.
    """

    suite: str
    token_command: str
    member: str | None
    target: str

    def validation_error(self) -> str | None:
        """Return an error message if the command-line options are invalid, or None if they are valid."""
        for option, address in (("--forward-to", self.target), ("--url", self.suite)):
            if not _is_http_url(address):
                return f"{option} needs an address such as http://127.0.0.1:3000."
        if not self.token_command:
            return '--forward-to needs --token-command, such as "gongyue token --sub zhang.lei".'
        return None

    @property
    def cursor_file(self) -> Path:
        """The file that stores the cursor of the last forwarded event.

        Each combination of options has its own file, so that one forwarder cannot make another skip events.
        """
        digest = hashlib.sha256(json.dumps(asdict(self)).encode()).hexdigest()
        return Path(f".gongyue-forwarded-{digest[:12]}")


class Forwarder:
    """Forwards events to the target URL one at a time, sending the next only after the previous one was accepted."""

    def __init__(
        self, options: ForwardingOptions, secret: str, echo: Callable[[str], None]
    ) -> None:
        self._options = options
        self._signer = Webhook(secret)
        self._echo = echo
        self._suite = _client(options.suite)
        self._target = _client(options.target)
        self._token = ""

    def run(self) -> NoReturn:
        """Forward events forever, retrying temporary failures. Raise ``SystemExit`` on a permanent error."""
        cursor_file = self._options.cursor_file
        self._echo(
            f"Forwarding to {self._options.target}. To get all events again, delete {cursor_file}."
        )

        pause = POLL_SECONDS
        last_message = ""
        while True:
            try:
                if not self._forward_next(cursor_file):
                    time.sleep(POLL_SECONDS)
                pause = POLL_SECONDS
                last_message = ""
            except TemporaryFailure as failure:
                if str(failure) != last_message:
                    last_message = str(failure)
                    self._echo(f"{last_message} Trying again.")
                time.sleep(pause)
                pause = min(2 * pause, MAX_BACKOFF_SECONDS)
            except OSError as error:
                raise SystemExit(f"Forwarding has stopped: {error}") from None

    def close(self) -> None:
        """Close the HTTP clients."""
        self._suite.close()
        self._target.close()

    def _forward_next(self, cursor_file: Path) -> bool:
        """Forward the next event and save the cursor. Return False if there is no new event."""
        page = self._fetch_page(cursor_file.read_text().strip() if cursor_file.exists() else "")
        for event in page["items"]:
            self._post_webhook(event["id"], event["body"])
            # Replace the file atomically, so that killing the process cannot leave a partial cursor.
            draft = cursor_file.with_name(f"{cursor_file.name}.new")
            draft.write_text(page["next"])
            draft.replace(cursor_file)
            self._echo(f"{event['body']['type']} {event['id']}")
        return bool(page["items"])

    def _fetch_page(self, after: str) -> Any:
        """Fetch a page with the first event after the cursor ``after``. A cached token that is refused is renewed once."""
        is_new_token = not self._token
        self._token = self._token or token_from(self._options.token_command)
        headers = {"Authorization": f"Bearer {self._token}", "Accept-Language": "en"}
        if self._options.member:
            headers[MEMBER_HEADER] = self._options.member

        url = f"{self._options.suite.rstrip('/')}/v1/events"
        query = {"limit": "1", "after": after} if after else {"limit": "1"}
        try:
            response = self._suite.get(url, params=query, headers=headers)
        except httpx.RequestError as error:
            raise TemporaryFailure(f"{url} does not answer ({type(error).__name__}).") from error

        status = response.status_code
        if status == 401 and not is_new_token:
            self._token = ""
            return self._fetch_page(after)
        if response.is_server_error or status in (408, 429):
            raise TemporaryFailure(f"{url} answered {status}.")

        page = _parse_json_object(response.text)
        if status != 200 or not {"items", "next"} <= page.keys():
            raise SystemExit(f"{url} answered {status}, without events: {response.text[:500]}")
        return page

    def _post_webhook(self, webhook_id: str, event: Any) -> None:
        """Post an event to the target as a signed webhook, and raise unless the target accepts it."""
        body = json.dumps(event, separators=(",", ":"))
        now = datetime.now(UTC)  # noqa: TID251 - receivers compare it with their own clock
        headers = {
            "Content-Type": "application/json",
            "webhook-id": webhook_id,
            "webhook-timestamp": str(int(now.timestamp())),
            "webhook-signature": self._signer.sign(webhook_id, now, body),
        }

        target = self._options.target
        try:
            response = self._target.post(target, content=body, headers=headers)
        except httpx.RequestError as error:
            raise TemporaryFailure(f"{target} does not answer ({type(error).__name__}).") from error

        if response.status_code == 410:
            raise SystemExit(f"{target} answered 410, which disables an endpoint.")
        if not response.is_success:
            text = f"{target} answered {response.status_code} to {webhook_id}."
            raise TemporaryFailure(f"{text}{_advice(response)}")


def _advice(response: httpx.Response) -> str:
    if response.is_redirect:
        return (
            " Webhooks follow no redirect: give the final address, perhaps with a slash at its end."
        )
    if response.status_code in (400, 401, 403):
        return " Does the program have the same secret, and need no sign-in or CSRF token?"
    return ""


def token_from(command: str) -> str:
    """Run ``command`` without a shell and return the access token that it prints.

    The output may be the bare token or the JSON response of a token endpoint.
    """
    try:
        result = subprocess.run(  # noqa: S603 - the user's own command
            shlex.split(command),
            capture_output=True,
            encoding="utf-8",
            errors="replace",
            timeout=3 * TIMEOUT_SECONDS,
            check=False,
        )
    except (OSError, ValueError) as error:
        raise SystemExit(f"The token command cannot be run: {error}") from None
    except subprocess.TimeoutExpired:
        raise TemporaryFailure("The token command does not end.") from None

    response = _parse_json_object(result.stdout)
    if response.get("error") == "invalid_client":
        raise SystemExit("The credential in the token command is wrong or has ended.")

    token = str(response.get("access_token", "")) if response else result.stdout.strip()
    if result.returncode or len(token.split()) != 1 or not token.isascii():
        reason = (
            response.get("error") or result.stderr.strip()[-300:] or f"status {result.returncode}"
        )
        raise TemporaryFailure(f"The token command gave no token ({reason}).")
    return token


def _parse_json_object(text: str) -> dict[str, Any]:
    try:
        value = json.loads(text)
    except ValueError:
        return {}
    return value if isinstance(value, dict) else {}


def _is_http_url(text: str) -> bool:
    try:
        url = httpx.URL(text)
    except httpx.InvalidURL:
        return False
    return url.scheme in ("http", "https") and bool(url.host) and (url.port or 0) < 2**16


def _client(url: str) -> httpx.Client:
    """Create an HTTP client for ``url``. Proxy settings are ignored for localhost, which a proxy cannot reach."""
    is_local = httpx.URL(url).host in ("localhost", "127.0.0.1", "::1")
    return httpx.Client(timeout=TIMEOUT_SECONDS, trust_env=not is_local)
