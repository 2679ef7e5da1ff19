"""Applications on paper, and the members that joined that way, keep the stored form that release 4706886b reads."""

import httpx
import pytest

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.e2e.released.programs import NO_BROKER
from tests.support.deployment.topologies import ServiceProcess, serving_jwks
from tests.support.membership.fixtures import office, service
from tests.support.membership.paper_signatures import (
    ON_PAPER,
    approve_paper_signature,
    record_paper_signature,
)
from tests.support.suite import issuer

__all__ = ["office", "service"]

pytestmark = [pytest.mark.soak, pytest.mark.asyncio(loop_scope="session")]


async def test_applications_on_paper_survive_a_downgrade_and_an_upgrade(office, service, code_of):
    unit = office.unit()
    joined = await office.approved(unit, **ON_PAPER)
    await approve_paper_signature(office, await record_paper_signature(office, joined))
    submitted = await office.apply(office.unit(), **ON_PAPER)

    async with serving_jwks(issuer) as keys:
        process = ServiceProcess(service, keys, NO_BROKER, "--parts", "api")
        process.folder, process.probe = code_of("4706886b"), "/livez"
        address = f"http://127.0.0.1:{process.port}"
        async with process, httpx.AsyncClient(base_url=address, timeout=60) as http:
            registrar = Caller(http, issuer.token(sub="registrar", roles=[Role.REGISTRAR]))
            listed = await registrar.list_all("/v1/applications")
            assert [one["status"] for one in listed] == ["submitted", "acceded"]
            held = await Caller(http, issuer.token(sub=unit.liaison)).list_all("/v1/mandates")
            assert [(one["kind"], one["scopes"]) for one in held] == [
                ("entrusted", ["circulars", "vote"])
            ]
            await registrar.act(submitted, "approval")

    approved = await office.registrar.get(path_of(submitted))
    assert (approved["status"], approved["clerk"]) == ("approved", ON_PAPER["clerk"])
    await approve_paper_signature(office, await record_paper_signature(office, approved))
