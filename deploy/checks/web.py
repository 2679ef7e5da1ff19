"""Checks of what users reach over HTTP: the sign-in keys, the pages, the APIs and their readiness."""

import asyncio
from collections.abc import Sequence

import httpx

from deploy.checks.connections import NOT_STARTED, started
from deploy.checks.errors import CheckFailed
from deploy.consistency.survey import enabled
from services.signin.signer import JWKS_PATH
from shared.http.tokens.jwks import fetch_key_set, read_keys
from shared.http.tokens.verifier import ALGORITHMS
from shared.service.declaration import Service

REQUEST_SECONDS = 10


async def check_issuer(service: Service, gateway: str | None) -> str:
    suite = service.suite
    url = service.suite.jwks_url
    # The issuer is in the same process.
    if gateway and suite.signs_in_by_mail and not suite.has_broker:
        url = f"{gateway.rstrip('/')}{JWKS_PATH}"

    keys = read_keys(await fetch_key_set(url, tls=suite.tls()), ALGORITHMS)
    return f"has {len(keys)} keys at {url}"


async def check_pages(services: Sequence[Service], gateway: str) -> str:
    if not await started(services):
        return NOT_STARTED

    try:
        async with _client(gateway) as http:
            (await http.get("/zh/members")).raise_for_status()
    except httpx.HTTPError as error:
        reason = str(error).partition("\n")[0] or type(error).__name__
        question = "Do gateway and hub" if services[0].suite.has_broker else "Does gongyue serve"
        raise CheckFailed(
            f"the list of members does not open ({reason})", f". {question} run?"
        ) from error
    return f"open at {gateway}"


async def check_apis(services: Sequence[Service], gateway: str) -> str:
    """Check that each service's API answers through the gateway."""
    if not await started(services):
        return NOT_STARTED

    names = [service.name for service in enabled(services)]
    async with _client(gateway) as http:
        answers = await asyncio.gather(*(_answers(http, name) for name in names))

    if silent := [name for name, answer in zip(names, answers, strict=True) if not answer]:
        raise CheckFailed(
            f"no answer from {', '.join(silent)}", ". Start each, or read its log and the gateway's"
        )
    return "answer through the gateway"


async def check_database_disk(gateway: str) -> str:
    """Ask the running services whether PostgreSQL's disk is full.

    SQL cannot show free space, and a small write may still succeed. But each process remembers a failed write for a
    minute, and reports it at ``/readyz``.
    """
    try:
        async with _client(gateway) as http:
            states = (await http.get("/readyz")).json()["services"]
    except httpx.HTTPError, ValueError, KeyError:  # the check of the pages reports the cause
        return "not checked, because /readyz does not answer"

    if full := [name for name, state in states.items() if state.get("database") == "full"]:
        raise CheckFailed(
            f"it is full, so {', '.join(full)} could not save in the last minute",
            ". Free or add disk space, but never delete files in PostgreSQL's own folder",
        )
    return "no service reports that it is full"


async def _answers(http: httpx.AsyncClient, service: str) -> bool:
    """Check whether a service refuses a request that has no token. The gateway alone would answer 502."""
    try:
        response = await http.get(f"/operations/{service}/gauges")
    except httpx.HTTPError:
        return False
    return response.status_code == httpx.codes.UNAUTHORIZED


def _client(gateway: str) -> httpx.AsyncClient:
    return httpx.AsyncClient(base_url=gateway, timeout=REQUEST_SECONDS, trust_env=False)
