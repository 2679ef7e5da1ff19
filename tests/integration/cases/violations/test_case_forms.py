"""What the pages and forms of a violation case show, and what they send to the API."""

from datetime import timedelta
from typing import Any

import pytest

from deploy.demo.association import CONDUCT, NO_CONFLICT, finding
from shared.kernel.actor import Role
from tests.support.cases.deadlines import advance_days
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.violation_case import COMPLETE_RESPONSE, FINDINGS, STATEMENT, C, Case
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import text_of

pytestmark = pytest.mark.slow

AUTHORITY = ("authority", Role.AUTHORITY)
SECOND_UNPROVEN = {**STATEMENT, "measure": "circular", "findings-1-verdict": "unproven"}


def officer(number: int) -> tuple[str, Role]:
    return f"officer {number}", Role.CASE_OFFICER


async def last_details(case: Case) -> Any:
    return (await case.office.officer(6).list_all(f"{case.path}/docket"))[-1]["details"]


async def open_through_the_form(office: CaseOffice, pages: CasePages) -> tuple[Case, str, str]:
    """Open a case as officer 1, who ticks the box to investigate it and enters only the first day of the conduct.

    Return the case that is given as the source, that day, and the text of the next page.
    """
    source, day = await Case.open(office), str(office.register.today + timedelta(days=30))
    fields = {
        **STATEMENT,
        "respondent": office.units[C],
        "allegations-0-facts": "抓取数据。",
        "allegations-0-provision": "art_13",
        "allegations-0-from_on": day,
        "investigates": True,
    }
    path = f"/v1/violation-cases/new?source_id={source.id}"
    return source, day, await pages.complete(officer(1), path, fields)


async def test_opening_form_can_assign_its_author_as_the_investigator(
    office: CaseOffice, pages: CasePages
) -> None:
    _, _, page = await open_through_the_form(office, pages)

    assert "Your turn The investigator serves the allegations" in page


async def test_opening_form_takes_the_source_from_its_link(
    office: CaseOffice, pages: CasePages
) -> None:
    source, _, _ = await open_through_the_form(office, pages)

    case = (await office.officer(1).get("/v1/violation-cases?mine=true"))["items"][0]
    assert case["source_id"] == source.id


async def test_an_allegation_without_a_last_day_ends_on_its_first_day(
    office: CaseOffice, pages: CasePages
) -> None:
    _, day, _ = await open_through_the_form(office, pages)

    case = (await office.officer(1).get("/v1/violation-cases?mine=true"))["items"][0]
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


async def decision_form_with_two_findings(
    office: CaseOffice, pages: CasePages
) -> tuple[Case, HtmlForm]:
    """Return a case with two findings of a breach, and the form on which officer 2 decides it."""
    case = await Case.open(office, allegations=[CONDUCT, CONDUCT])
    await case.serve()
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.as_officer(1, "findings", {**FINDINGS, "findings": [finding(1), finding(2)]})
    await case.do(case.unit, "response", COMPLETE_RESPONSE)
    await case.assign(2, "decider")
    return case, await pages.open_form(officer(2), f"{case.path}/decision")


async def test_a_decision_sends_only_the_findings_that_were_changed(
    office: CaseOffice, pages: CasePages
) -> None:
    case, form = await decision_form_with_two_findings(office, pages)

    sent = await pages.send(officer(2), form, SECOND_UNPROVEN)

    page = text_of(await pages.follow(officer(2), sent))
    assert "Not proven" in page
    changed = (await last_details(case))["findings"]
    assert [(change["allegation"], change["verified"]) for change in changed] == [(2, False)]


async def test_a_double_click_records_one_decision(office: CaseOffice, pages: CasePages) -> None:
    _, form = await decision_form_with_two_findings(office, pages)

    for _click in range(2):
        sent = await pages.send(officer(2), form, SECOND_UNPROVEN)
        page = text_of(await pages.follow(officer(2), sent))

    assert page.count("Decision made") == 1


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


async def appealed_cancellation(office: CaseOffice) -> Case:
    """Return a case whose published cancellation is under appeal. Officer 3 is the reviewer."""
    case = await Case.open(office)
    await case.decide("cancellation")
    await case.publish("取消成员资格。")
    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    return case


async def test_setting_aside_a_cancellation_asks_what_happens_to_the_membership(
    office: CaseOffice, pages: CasePages
) -> None:
    case = await appealed_cancellation(office)

    refused = await pages.submit(
        officer(3), f"{case.path}/reconsideration", {**STATEMENT, "outcome": "annulled"}
    )
    form = HtmlForm(refused)
    assert "cancellation" in form.invalid

    sent = await pages.send(officer(3), form, {"cancellation": "never_ceased"})
    page = text_of(await pages.follow(officer(3), sent))
    assert "Decision set aside" in page
    assert "The membership counts as uninterrupted" in page


async def publish_a_cancellation_and_its_annulment(office: CaseOffice, pages: CasePages) -> None:
    case = await appealed_cancellation(office)
    annulled = {**STATEMENT, "outcome": "annulled", "cancellation": "never_ceased"}
    await pages.complete(officer(3), f"{case.path}/reconsideration", annulled)
    await pages.complete(officer(3), f"{case.path}/publication")


async def test_result_pages_show_that_an_annulment_replaces_the_first_edition(
    office: CaseOffice, pages: CasePages
) -> None:
    await publish_a_cancellation_and_its_annulment(office, pages)

    result = await pages.text(AUTHORITY, "/v1/case-results/1")
    assert "This notice replaces the one issued on" in result
    assert "No breach of the convention was found." in result
    first = await pages.text(officer(3), "/v1/case-results/1?edition=1")
    assert "This edition has been replaced." in first
    assert "membership is cancelled" in first
    assert "No breach found" in await pages.text(AUTHORITY, "/v1/case-results?year=&q=")


async def test_blocking_form_can_choose_an_earlier_edition(
    office: CaseOffice, pages: CasePages
) -> None:
    await publish_a_cancellation_and_its_annulment(office, pages)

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


async def overdue_and_new_case(office: CaseOffice) -> tuple[Case, Case]:
    """Return two cases against C, neither of which has been served."""
    late = await Case.open(office)
    await advance_days(office, 120)  # An investigation is due after 90 days.
    return late, await Case.open(office)


async def test_the_overdue_filter_lists_only_cases_with_a_missed_deadline(
    office: CaseOffice, pages: CasePages
) -> None:
    late, other = await overdue_and_new_case(office)
    query = "overdue=true&mine=&changed_since=2020-01-01&sort=last_day"

    for reader in (officer(1), AUTHORITY):
        page = await pages.open(reader, f"/v1/violation-cases?{query}")
        assert late.id in page
        assert other.id not in page
        assert "Overdue since" in page
        assert "Deadline missed" in await pages.text(reader, late.path)


async def test_the_respondents_list_omits_an_unserved_case_even_if_it_is_overdue(
    office: CaseOffice, pages: CasePages
) -> None:
    await overdue_and_new_case(office)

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
