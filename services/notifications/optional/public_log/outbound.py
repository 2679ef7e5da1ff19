"""Sends checkpoints of the public log to witnesses over HTTP (C2SP tlog-witness)."""

import re
import ssl
from dataclasses import dataclass
from http import HTTPStatus

from shared.kernel.headers import media_type_in

SECONDS = 10
SIZE_TYPE = "text/x.tlog.size"


@dataclass(frozen=True, slots=True)
class WitnessAnswer:
    """What a witness says. ``size``: it last signed another checkpoint than the request says, with so many entries."""

    status: int
    lines: str = ""
    size: int | None = None


class WitnessSilent(ConnectionError):
    """A witness cannot be reached, or does not answer in time."""


async def send_checkpoint(url: str, request: str, tls: ssl.SSLContext | None) -> WitnessAnswer:
    """Send a checkpoint with its proof to the witness at ``url``. Raises WitnessSilent."""
    import httpx  # noqa: PLC0415 - most deployments have no witness, and it takes time to load

    try:
        async with httpx.AsyncClient(verify=tls or True, timeout=SECONDS, trust_env=False) as http:
            answer = await http.post(f"{url.rstrip('/')}/add-checkpoint", content=request)
    except httpx.HTTPError as error:
        raise WitnessSilent(f"{url}: {error or type(error).__name__}") from error
    text = answer.content.decode(errors="replace")  # signed notes are UTF-8, whatever a header says
    if answer.is_success:
        return WitnessAnswer(answer.status_code, text)
    is_size = answer.status_code == HTTPStatus.CONFLICT and re.fullmatch(
        "[0-9]{1,18}", text.strip()
    )
    if is_size and media_type_in(answer.headers.get("content-type")) == SIZE_TYPE:
        return WitnessAnswer(answer.status_code, size=int(text))
    return WitnessAnswer(answer.status_code)
