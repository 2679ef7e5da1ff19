"""The HTTP client that sends the public log's checkpoints to witnesses (C2SP tlog-witness)."""

import re
import ssl
from dataclasses import dataclass
from http import HTTPStatus

lazy import httpx

from shared.kernel.headers import media_type_in

TIMEOUT_SECONDS = 10
SIZE_TYPE = "text/x.tlog.size"


@dataclass(frozen=True, slots=True)
class WitnessResponse:
    """A witness's response to a request to cosign a checkpoint of the public log.

    ``lines`` holds the signature lines. ``size`` is set if the request assumed the wrong previous checkpoint, and is
    the log size that the witness last signed.
    """

    status: int
    lines: str = ""
    size: int | None = None


class WitnessUnavailable(ConnectionError):
    """A witness of the public log is unreachable or did not respond in time."""


async def send_checkpoint(url: str, request: str, tls: ssl.SSLContext | None) -> WitnessResponse:
    """Send a checkpoint and its consistency proof to the witness at ``url``. Raises ``WitnessUnavailable``."""
    try:
        async with httpx.AsyncClient(
            verify=tls or True, timeout=TIMEOUT_SECONDS, trust_env=False
        ) as http:
            response = await http.post(f"{url.rstrip('/')}/add-checkpoint", content=request)
    except httpx.HTTPError as error:
        raise WitnessUnavailable(f"{url}: {error or type(error).__name__}") from error

    # Signed notes are UTF-8, regardless of the headers.
    text = response.content.decode(errors="replace")
    if response.is_success:
        return WitnessResponse(response.status_code, text)

    reports_size = (
        response.status_code == HTTPStatus.CONFLICT
        and re.fullmatch("[0-9]{1,18}", text.strip())
        and media_type_in(response.headers.get("content-type")) == SIZE_TYPE
    )
    if reports_size:
        return WitnessResponse(response.status_code, size=int(text))
    return WitnessResponse(response.status_code)
