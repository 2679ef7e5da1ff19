"""Release 0.4.0 opens a case with a letter that was entered in error."""

from contextlib import asynccontextmanager

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.e2e.released.programs import api_of_release
from tests.support.cases.fixtures import office, service
from tests.support.cases.letters import DEFENCE, REASON, mark, record_letter
from tests.support.cases.violation_case import C, Case
from tests.support.suite import issuer

__all__ = ["office", "service"]

pytestmark = pytest.mark.asyncio(loop_scope="session")


@pytest_asyncio.fixture(loop_scope="session")
async def case(office):
    """A case in which the current code has marked the member's letter as entered in error."""
    case = await Case.open(office)
    await case.serve()
    await mark(case, await record_letter(case))
    return case


@pytest.fixture
def rolled_back(office, service, code_of):
    """A context manager that runs release 0.4.0, and yields its clients for an officer and the member."""

    @asynccontextmanager
    async def running():
        async with api_of_release(service, code_of("4e519952")) as http:
            officer = Caller(http, issuer.token(sub="officer 1", roles=[Role.CASE_OFFICER]))
            member = Caller(http, issuer.token(sub=f"rep of {office.units[C]}"))
            yield officer, member

    return running


async def test_only_officers_read_the_reason_for_the_mark_after_a_rollback(case, rolled_back):
    docket = f"{case.path}/docket"

    async with rolled_back() as (officer, member):
        assert len(await officer.list_all("/v1/violation-cases")) == 1
        assert REASON in str(await officer.get(docket))
        assert REASON not in str(await member.get(docket))


async def test_an_upgrade_hides_the_marked_letter_from_the_member_again(case, rolled_back):
    """Release 0.4.0 does not know the mark and shows the letter. The changelog lists this as a limitation."""
    docket = f"{case.path}/docket"
    async with rolled_back() as (_, member):
        assert DEFENCE in str(await member.get(docket)), "the known limitation of 0.4.0"
        await case.do(member, "response")  # a write by the release must keep the mark

    assert DEFENCE not in str(await case.unit.get(docket))
