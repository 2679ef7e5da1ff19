"""Release 0.4.0 opens a case with a letter that was entered in error."""

import pytest

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.e2e.released.programs import api_of_release
from tests.support.cases.fixtures import office, service
from tests.support.cases.letters import DEFENCE, REASON, mark, record_letter
from tests.support.cases.violation_case import C, Case
from tests.support.suite import issuer

__all__ = ["office", "service"]

pytestmark = pytest.mark.asyncio(loop_scope="session")


async def assert_an_officer_finds_the_case_and_reads_the_reason(officer, docket):
    assert len(await officer.list_all("/v1/violation-cases")) == 1
    assert REASON in str(await officer.get(docket))


async def assert_the_member_reads_the_letter_but_not_the_reason(member, docket):
    shown = str(await member.get(docket))
    assert DEFENCE in shown
    assert REASON not in shown


async def test_a_marked_letter_is_shown_during_a_rollback_and_hidden_again_afterwards(
    office, service, code_of
):
    case = await Case.open(office)
    await case.serve()
    await mark(case, await record_letter(case))
    docket = f"{case.path}/docket"

    async with api_of_release(service, code_of("4e519952")) as http:
        officer = Caller(http, issuer.token(sub="officer 1", roles=[Role.CASE_OFFICER]))
        member = Caller(http, issuer.token(sub=f"rep of {office.units[C]}"))
        await assert_an_officer_finds_the_case_and_reads_the_reason(officer, docket)
        await assert_the_member_reads_the_letter_but_not_the_reason(member, docket)
        await case.do(member, "response")  # a write by the release must keep the mark

    assert DEFENCE not in str(await case.unit.get(docket)), "the upgrade must hide the letter again"
