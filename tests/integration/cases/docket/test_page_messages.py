"""Messages on the pages of a matter: untracked dates, actions that are not yet possible, and confirmations."""

import pytest

from shared.kernel.actor import Role
from tests.integration.cases.docket.test_watched_days import A, B, day_in, dispute, payload, settled
from tests.support.case_office import CaseOffice
from tests.support.case_pages import CasePages
from tests.support.violation_case import COMPLETE_RESPONSE, FINDINGS, STATEMENT, Case

pytestmark = pytest.mark.slow


def officer(number: int) -> tuple[str, Role]:
    return f"officer {number}", Role.CASE_OFFICER


async def test_acceptance_form_warns_about_dates_that_are_not_tracked(
    office: CaseOffice, pages: CasePages
) -> None:
    path = await dispute(office, B)
    promises = ["乙于2099年5月10日前删除数据", "3月1日前修好", "B pays by 1 March"]
    others = ["乙于2020年5月10日前已付款", "3月1日收到", "by market price", "2099-03-01 stops"]
    await office.unit(B).post(f"{path}/offer", {"text": "\n".join(promises + others)})
    assert (await office.unit(A).get(f"{path}/docket"))["items"][-1]["unwatched_lines"] == promises
    form = (await pages.open(A, f"{path}?do=acceptance")).rpartition("</form>")[0]
    assert form.count("must be made anew") == len(promises)


async def test_dispute_summary_shows_an_unfulfilled_settlement_term(
    office: CaseOffice, pages: CasePages
) -> None:
    path = await settled(office)
    assert "It is not done" in await pages.open(A, f"{path}?do=review")
    form = {**payload("4.1"), "is_done": "false", "act": f"POST {path[4:]}/review"}
    sent = await pages.request(A, "POST", path, data=form)
    assert sent.status_code == 303
    assert "Said to be not done" in (await pages.open(A, path)).partition("</dl>")[0]
    assert "Entered: “Said to be not done”" in await pages.open_after_submit(A, path, sent)


async def test_case_page_shows_when_the_next_action_becomes_possible(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.serve()
    assert "“Make the findings” is possible from" in await pages.open(officer(1), case.path)
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    assert "is possible from" not in await pages.open(officer(1), case.path)
    await case.as_officer(1, "findings", {**FINDINGS, "intended": "cancellation"})
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    assert "only after the end of" in await pages.open(officer(2), f"{case.path}?do=decision")
    early = await case.as_officer(
        2, "decision", {**STATEMENT, "measure": "cancellation"}, expect=409
    )
    assert (await case.deadline("hearing"))[0] in early["detail"]

    await case.as_officer(2, "decision", {"text": "决定。", "measure": "circular"})
    await case.do(case.unit, "reconsideration-request")
    await case.assign(3, "reviewer")
    page = await pages.open(officer(3), case.path)
    assert "“Decide the reconsideration” is possible from" in page
    assert "Investigation" not in page
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(3, "reconsideration", {"text": "维持。", "outcome": "confirmed"})
    form = await pages.open(officer(3), f"{case.path}?do=publication")
    assert ">决定。\n\n复议决定：维持。</textarea>" in form


async def test_only_a_second_officer_sees_the_approval_button(
    office: CaseOffice, pages: CasePages
) -> None:
    case, button = await Case.open(office), "Agree to the words of the result"
    await case.decide("circular")
    await case.publish(by=1)
    assert button not in await pages.open(officer(1), case.path)
    assert f"{button}</a>" in await pages.open(officer(4), case.path)
    assert f"{button}</button>" in await pages.open(officer(4), f"{case.path}?do=addendum")
    await case.as_officer(4, "addendum", {"text": {"zh": "结果。"}})
    assert f"<b>{button}</b>" in await pages.open(officer(4), case.path)


async def test_suspension_and_resumption_have_their_own_confirmation_messages(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    form = await pages.open(officer(1), f"{case.path}?do=extension")
    assert "violation.investigation_term" in form
    assert "dispute.mediation_term" not in form
    for days, name in ((30, "The case waits"), (0, "The case goes on")):
        wait = {**STATEMENT, "deadline": "violation.waiting", "until": await day_in(office, days)}
        sent = await pages.request(
            officer(1), "POST", case.path, data={**wait, "act": f"POST {case.path[4:]}/extension"}
        )
        assert f"Entered: “{name}”" in await pages.open_after_submit(officer(1), case.path, sent)
    assert (await office.app.as_("authority", Role.AUTHORITY).get(case.path))["title"] is None
