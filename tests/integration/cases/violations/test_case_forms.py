"""What the pages and forms of a violation case show, and what they send to the API."""

from datetime import timedelta
from typing import Any

import pytest

from deploy.demo.association import CONDUCT, NO_CONFLICT, finding
from shared.kernel.actor import Role
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.violation_case import COMPLETE_RESPONSE, FINDINGS, STATEMENT, C, Case
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import text_of

pytestmark = pytest.mark.slow

AUTHORITY = ("authority", Role.AUTHORITY)


def officer(number: int) -> tuple[str, Role]:
    return f"officer {number}", Role.CASE_OFFICER


async def last_details(case: Case) -> Any:
    return (await case.office.officer(6).list_all(f"{case.path}/docket"))[-1]["details"]


async def test_opening_form_names_the_source_and_assigns_the_investigator(
    office: CaseOffice, pages: CasePages
) -> None:
    source, day = await Case.open(office), str(office.register.today + timedelta(days=30))
    fields = {
        **STATEMENT,
        "respondent": office.units[C],
        "allegations-0-facts": "抓取数据。",
        "allegations-0-provision": "art_13",
        "allegations-0-from_on": day,
        "investigates": True,
    }

    page = await pages.complete(
        officer(1), f"/v1/violation-cases/new?source_id={source.id}", fields
    )

    assert "Your turn The investigator serves the allegations" in page
    case = (await office.officer(1).get("/v1/violation-cases?mine=true"))["items"][0]
    assert case["source_id"] == source.id
    opening = (await office.officer(1).get(f"/v1/violation-cases/{case['id']}/docket"))["items"][0]
    assert [allegation["to_on"] for allegation in opening["details"]["allegations"]] == [day]


async def test_an_error_about_all_allegations_is_shown_with_the_entered_text(
    office: CaseOffice, pages: CasePages
) -> None:
    """The conduct is older than the membership."""
    fields = {
        **STATEMENT,
        "respondent": office.units[C],
        "allegations-0-facts": "抓取数据。",
        "allegations-0-provision": "art_13",
        "allegations-0-from_on": str(office.register.today - timedelta(days=30)),
    }
    refused = await pages.submit(officer(1), "/v1/violation-cases/new", fields)
    assert refused.status_code == 422
    assert "The form was not sent" in refused.text
    assert "抓取数据。" in refused.text


async def test_amended_allegations_are_served_and_the_first_stay_in_the_history(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.assign(1, "investigator")
    fields = {**STATEMENT, "allegations-0-facts": "抓取数据。"}
    page = await pages.complete(officer(1), f"{case.path}/service", fields)
    assert (
        page.index("抓取数据。")
        < page.index("Allegations at that time")
        < page.index(CONDUCT["facts"])
    )
    assert CONDUCT["facts"] not in await pages.text(C, case.path)


async def test_a_decision_sends_only_the_findings_that_were_changed(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office, allegations=[CONDUCT, CONDUCT])
    await case.serve()
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", {**FINDINGS, "findings": [finding(1), finding(2)]})
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    form = await pages.open_form(officer(2), f"{case.path}/decision")
    fields = {**STATEMENT, "measure": "circular", "findings-1-verdict": "unproven"}

    for _click in range(2):
        page = text_of(await pages.follow(officer(2), await pages.send(officer(2), form, fields)))

    assert page.count("Decision made") == 1
    assert "Not proven" in page
    changed = (await last_details(case))["findings"]
    assert [(change["allegation"], change["verified"]) for change in changed] == [(2, False)]


async def test_no_sanction_is_offered_without_adverse_effects(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.serve()
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    found = {"findings-0-verdict": "harmless", "findings-0-reasons": "属实。", "intended": "none"}
    await pages.complete(officer(1), f"{case.path}/findings", {**STATEMENT, **found})
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    assert 'value="circular"' not in await pages.open(officer(2), f"{case.path}/decision")
    await pages.complete(officer(2), f"{case.path}/decision", {**STATEMENT, "measure": "none"})
    await pages.complete(officer(2), f"{case.path}/publication")
    assert "No sanction is imposed." in await pages.text(AUTHORITY, "/v1/case-results/1")


async def test_setting_aside_a_cancellation_asks_what_happens_to_the_membership(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.decide("cancellation")
    await case.publish("取消成员资格。")
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    refused = await pages.submit(
        officer(3), f"{case.path}/reconsideration", {**STATEMENT, "outcome": "annulled"}
    )
    form = HtmlForm(refused)
    assert "cancellation" in form.invalid
    sent = await pages.send(officer(3), form, {"cancellation": "never_ceased"})
    page = text_of(await pages.follow(officer(3), sent))
    assert "Decision set aside" in page
    assert "The membership counts as uninterrupted" in page

    await pages.complete(officer(3), f"{case.path}/publication")
    result = await pages.text(AUTHORITY, "/v1/case-results/1")
    assert "This notice replaces the one issued on" in result
    assert "No breach of the convention was found." in result
    first = await pages.text(officer(3), "/v1/case-results/1?edition=1")
    assert "This edition has been replaced." in first
    assert "membership is cancelled" in first
    assert "No breach found" in await pages.text(AUTHORITY, "/v1/case-results?year=&q=")
    sent = await pages.submit(
        officer(3), "/v1/case-results/1/blocking", {"edition": "1", "reasons": "误发。"}
    )
    request = await office.officer(3).get(sent.headers["location"].replace("/en/", "/v1/"))
    assert request["entered"]["edition"] == 1


async def test_approval_is_refused_if_the_text_changed_after_it_was_shown(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.decide("circular")
    await case.publish("初稿。", by=1)
    form = await pages.open_form(officer(4), f"{case.path}/addendum")
    await case.as_officer(1, "addendum", {"text": {"zh": "改过的\r\n正文。"}})
    refused = await pages.send(officer(4), form)
    assert "The text was changed" in text_of(refused)
    assert "改过的" in text_of(refused)
    assert (await office.officer(1).get(case.path))["words_wait"]
    await pages.follow(officer(4), await pages.send(officer(4), HtmlForm(refused)))
    assert (await office.officer(1).get("/v1/case-results/1"))["text_zh"].startswith("改过的")


async def test_takeover_names_both_officers_and_the_reason(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.serve()
    assert "Currently officer 1" in await pages.text(officer(3), f"{case.path}/assignment")
    fields = {**NO_CONFLICT, "takeover_reason": "同事休假。"}
    await pages.complete(officer(3), f"{case.path}/assignment", fields)
    assert "officer 3 took over from officer 1. Reason: 同事休假。" in await pages.text(
        C, case.path
    )


async def test_a_withheld_action_is_explained_only_on_request(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    before, _, note = (await pages.text(officer(5), case.path)).partition("Looking for another")
    assert "Discontinue the case" in note
    assert "Discontinue the case" not in before
    refused = await pages.request(officer(5), "GET", f"{case.path}/discontinuance")
    assert refused.status_code == 403
    assert "Who can do it" in text_of(refused)


async def test_an_invalid_date_in_a_note_is_flagged(office: CaseOffice, pages: CasePages) -> None:
    case, warning = await Case.open(office), "No reminder will be sent for “2099-02-30 回访”"
    assert warning in await pages.complete(
        officer(1), f"{case.path}/note", {"text": "2099-02-30 回访"}
    )
    await case.as_officer(1, "note")
    assert (await pages.text(officer(1), case.path)).count(warning) == 1


async def test_list_filters_and_shows_a_missed_deadline(
    office: CaseOffice, pages: CasePages
) -> None:
    late = await Case.open(office)
    await office.execute("UPDATE test_clock SET advance = advance + interval '120 days'")
    await office.run_timer("run_deadlines")
    other = await Case.open(office)
    query = "overdue=true&mine=&changed_since=2020-01-01&sort=last_day"

    for reader in (officer(1), AUTHORITY):
        page = await pages.open(reader, f"/v1/violation-cases?{query}")
        assert late.id in page
        assert other.id not in page
        assert "Overdue since" in page
        assert "Deadline missed" in await pages.text(reader, late.path)

    assert "There are no cases about your organization." in await pages.text(
        C, "/v1/violation-cases"
    )


async def test_a_case_that_is_discontinued_after_service_still_gets_a_result(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await Case.open(office)
    await case.serve()
    page = await pages.complete(officer(2), f"{case.path}/discontinuance", {"text": "已和解。"})
    assert "Your turn A case officer publishes the result" in page
    await pages.complete(officer(2), f"{case.path}/publication")
    result = await pages.text(AUTHORITY, "/v1/case-results/1")
    assert "已和解。" in result
    assert "discontinued without a decision" in result
    assert "not cleared" in await pages.text(AUTHORITY, "/v1/case-results")
