"""The HTTP client that sends the public log's checkpoints to witnesses (C2SP tlog-witness)."""

import re
import ssl
from dataclasses import dataclass
from http import HTTPStatus

from shared.kernel.headers import media_type_in

SECONDS = 10
SIZE_TYPE = "text/x.tlog.size"


@dataclass(frozen=True, slots=True)
class WitnessAnswer:
    """A witness's response to a request to cosign a checkpoint of the public log.

    ``lines`` holds the signature lines. ``size`` is set if the request assumed the wrong previous checkpoint, and is
    the log size that the witness last signed.
    """

    status: int
    lines: str = ""
    size: int | None = None


class WitnessSilent(ConnectionError):
    """A witness of the public log is unreachable or did not respond in time."""


async def send_checkpoint(url: str, request: str, tls: ssl.SSLContext | None) -> WitnessAnswer:
    """Send a checkpoint and its consistency proof to the witness at ``url``. Raises ``WitnessUnavailable``."""
    import httpx  # noqa: PLC0415 - slow to import, and most deployments have no witness

    try:
        async with httpx.AsyncClient(verify=tls or True, timeout=SECONDS, trust_env=False) as http:
            answer = await http.post(f"{url.rstrip('/')}/add-checkpoint", content=request)
    except httpx.HTTPError as error:
        raise WitnessSilent(f"{url}: {error or type(error).__name__}") from error
    # Signed notes are UTF-8, regardless of the headers.
    text = answer.content.decode(errors="replace")
    if answer.is_success:
        return WitnessAnswer(answer.status_code, text)
    is_size = answer.status_code == HTTPStatus.CONFLICT and re.fullmatch(
        "[0-9]{1,18}", text.strip()
    )
    if is_size and media_type_in(answer.headers.get("content-type")) == SIZE_TYPE:
        return WitnessAnswer(answer.status_code, size=int(text))
    return WitnessAnswer(answer.status_code)
