"""HTTP client that advances the test clock of an installation started by ``gongyue up``."""

from pathlib import Path

import httpx

from deploy.demo.caller import Caller
from deploy.issuer import DevelopmentIssuer
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER

TIMEOUT_SECONDS = 600


async def advance_embedded(days: int, data: Path, key_file: Path) -> str:
    """Advance the test clock of the ``gongyue up`` process that uses ``data``, and return the new time."""
    issuer = DevelopmentIssuer(key_file, issuer=OWN_ISSUER, environment="development")
    url = (data / "url").read_text()
    async with httpx.AsyncClient(base_url=url, timeout=TIMEOUT_SECONDS, trust_env=False) as http:
        operator = Caller(http, issuer.token(sub="dev:operator", roles=[Role.OPERATOR]))
        response = await operator.post("/v1/test-clock", {"days": days})
    return str(response["now"])
