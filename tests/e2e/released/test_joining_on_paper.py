"""Applications on paper, and the members that joined that way, keep the stored form that release 4706886b reads."""

import pytest

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from tests.e2e.released.programs import api_of_release
from tests.support.membership.fixtures import office, service
from tests.support.membership.paper_signatures import (
    ON_PAPER,
    approve_paper_signature,
    record_paper_signature,
)
from tests.support.suite import issuer

__all__ = ["office", "service"]

pytestmark = [pytest.mark.soak, pytest.mark.asyncio(loop_scope="session")]


async def assert_the_release_lists_both_applications(registrar):
    listed = await registrar.list_all("/v1/applications")
    assert [one["status"] for one in listed] == ["submitted", "acceded"]


async def assert_the_release_keeps_the_liaisons_mandate(http, unit):
    held = await Caller(http, issuer.token(sub=unit.liaison)).list_all("/v1/mandates")
    assert [(one["kind"], one["scopes"]) for one in held] == [("entrusted", ["circulars", "vote"])]


async def assert_the_releases_approval_can_be_completed_on_paper(office, submitted):
    approved = await office.registrar.get(path_of(submitted))
    assert (approved["status"], approved["clerk"]) == ("approved", ON_PAPER["clerk"])
    await approve_paper_signature(office, await record_paper_signature(office, approved))


async def test_applications_on_paper_survive_a_downgrade_and_an_upgrade(office, service, code_of):
    unit = office.unit()
    joined = await office.approved(unit, **ON_PAPER)
    await approve_paper_signature(office, await record_paper_signature(office, joined))
    submitted = await office.apply(office.unit(), **ON_PAPER)

    async with api_of_release(service, code_of("4706886b")) as http:
        registrar = Caller(http, issuer.token(sub="registrar", roles=[Role.REGISTRAR]))
        await assert_the_release_lists_both_applications(registrar)
        await assert_the_release_keeps_the_liaisons_mandate(http, unit)
        await registrar.act(submitted, "approval")

    await assert_the_releases_approval_can_be_completed_on_paper(office, submitted)
