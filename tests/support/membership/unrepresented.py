"""Prepares members that need an access code."""

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite


async def revoke_test_accounts(suite: Suite, import_path: str) -> None:
    """Revoke the test account that represents each member of an import. ``import_path`` is the path of its page."""
    first, second = (
        Caller(suite.http, suite.issuer.token(sub=sub, roles=[Role.REGISTRAR]))
        for sub in ("first-revoker", "second-revoker")
    )
    for row in await first.list_all(f"/v1{import_path}/rows"):
        (mandate,) = await first.list_all(f"/v1/members/{row['member_id']}/representatives")
        for registrar in (first, second):
            await registrar.act(mandate, "revocation", {"evidence": "测试账号"})
