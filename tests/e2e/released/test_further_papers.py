"""Release 0.5.0 opens the cases and self-assessments that have entries or papers that it does not know."""

import pytest

from deploy.demo.caller import Caller
from shared.contracts.membership import Ending
from shared.kernel.actor import Role
from tests.e2e.released.programs import api_of_release
from tests.support.cases.deadlines import advance_days, iso_day_in
from tests.support.cases.fixtures import office, service
from tests.support.cases.inspections import mark_answer, open_inspection, record_answer
from tests.support.cases.letters import DEFENCE, REASON, record_letter
from tests.support.cases.postings import expel_in_silence, postings_of, served_by_post
from tests.support.cases.violation_case import STATEMENT, C
from tests.support.suite import issuer

__all__ = ["office", "service"]

pytestmark = pytest.mark.asyncio(loop_scope="session")

OFFICER = {"sub": "officer 1", "roles": [Role.CASE_OFFICER]}


def release_0_5_0(service, code_of):
    return api_of_release(service, code_of("9998861b"))


async def cases_with_every_new_paper(office):
    appealed = await served_by_post(office)
    await expel_in_silence(appealed, effective_on=await iso_day_in(office, 34))
    await advance_days(office, 3)
    await record_letter(appealed, "reconsideration-request", days_ago=1)

    continued = await served_by_post(office)
    merged = await served_by_post(office)
    await merged.as_officer(1, "joining", {**STATEMENT, "case_id": continued.id})
    extension = {"deadline": "violation.response_term", "until": await iso_day_in(office, 30)}
    await continued.as_officer(1, "extension", {**STATEMENT, **extension})

    await office.remove_representative(0)
    office.register.end(office.units[C], Ending.MERGED, into=office.units[0])
    await office.follow_register()
    await continued.as_officer(2, "discontinuance")
    return [appealed, continued, merged]


async def assert_the_cases_can_be_read_and_added_to(officer, cases):
    for case in cases:
        await officer.get(f"{case.path}/postings")
        await officer.get(f"{case.path}/docket")
    await cases[0].do(officer, "note")


async def test_a_rollback_hides_the_papers_that_it_does_not_know_but_loses_none(
    office, service, code_of
):
    cases = await cases_with_every_new_paper(office)
    before = [await postings_of(case) for case in cases]
    kinds = {paper["kind"] for postings in before for paper in postings["papers"]}
    assert kinds >= {"appeal-receipt", "joining", "deadline", "succession", "discontinuance"}

    async with release_0_5_0(service, code_of) as http:
        officer = Caller(http, issuer.token(**OFFICER))
        unposted = await officer.list_all("/v1/violation-cases/unposted")
        await assert_the_cases_can_be_read_and_added_to(officer, cases)

    assert {paper["action"] for paper in unposted} == {"service", "findings", "decision"}
    assert [await postings_of(case) for case in cases] == before, "the rollback lost a paper"


async def test_a_rollback_shows_a_marked_answer_again_but_not_the_reason(office, service, code_of):
    assessment = await record_answer(office, await open_inspection(office, C), C)
    await mark_answer(office, assessment)

    async with release_0_5_0(service, code_of) as http:
        member = Caller(http, issuer.token(sub=f"rep of {office.units[C]}"))
        shown = str(await member.get(f"{assessment}/docket"))
        await Caller(http, issuer.token(**OFFICER)).post(f"{assessment}/review", STATEMENT)

    assert DEFENCE in shown
    assert REASON not in shown
    assert (await office.officer().get(assessment))["lacks_answer"]
