"""Lets a browser scenario see a proof without waiting for the public log."""

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.postgres import TestPostgres, raw_connection


async def sign_checkpoint(suite: Suite, postgres: TestPostgres) -> None:
    """Make the public log sign a checkpoint now, instead of within a minute."""
    async with raw_connection(postgres.server.url("notifications", "notifications")) as connection:
        await connection.execute("UPDATE log_state SET signed_at = '-infinity'")
    operator = Caller(suite.http, suite.issuer.token(sub="dev:operator", roles=[Role.OPERATOR]))
    await operator.post("/v1/test-clock", {"seconds": 1})  # runs all timers
