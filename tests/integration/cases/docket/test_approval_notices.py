"""Erasures and result texts follow the two-person rule, and officers are notified of pending approvals."""

from typing import Any

import pytest

from shared.kernel.actor import Role
from shared.stores.rulebook.rulebooks import save_rulebook_copy
from tests.support.cases.office import CaseOffice
from tests.support.cases.officer_alerts import alerted_stages, officer_emails
from tests.support.cases.pages import CasePages
from tests.support.cases.results import HARSH_RESULT, MILD_RESULT, published_text_and_edition
from tests.support.cases.violation_case import COMPLETE_RESPONSE, C, Case
from tests.support.membership.rulebooks import single_registrar_rulebook
from tests.support.staff import set_officer

REASON = {"reason": "含第三人信息。"}
AUTHOR, COLLEAGUE = ("officer 4", Role.CASE_OFFICER), ("officer 3", Role.CASE_OFFICER)
INVESTIGATOR, DECIDER = 1, 2
DECIDERS_ADDRESS = "wu@association.example"


async def without_two_person_rule(office: CaseOffice) -> None:
    async with office.database.begin() as tx:
        await save_rulebook_copy(tx, single_registrar_rulebook(tx.now))


async def with_evidence(office: CaseOffice) -> tuple[Case, str]:
    """Create a case in which the respondent has filed a document. Return the case and the document's path."""
    case = await Case.open(office)
    await case.serve()
    evidence = await case.unit.post("/v1/documents", content=b"%PDF-1.7 proof", expect=201)
    documents = [{"id": evidence["id"], "title": "证据"}]
    await case.do(case.unit, "response", {**COMPLETE_RESPONSE, "documents": documents})
    return case, f"/v1/documents/{evidence['id']}"


async def approval_alerts(office: CaseOffice) -> list[str]:
    """Return the stages of the alerts, without those about the respondent's submissions."""
    return [stage for stage in await alerted_stages(office) if stage != "waiting_case_answered"]


async def tasks(office: CaseOffice, officer: int) -> list[Any]:
    agenda = await office.officer(officer).get("/v1/cases-agenda?mine=true")
    return [due["url"] for due in agenda["items"] if due["rule"] == "erasure"]


@pytest.mark.slow
async def test_without_two_person_rule_one_officer_can_erase_a_filed_document(
    office: CaseOffice,
) -> None:
    await without_two_person_rule(office)
    case, path = await with_evidence(office)
    assert (await office.officer(4).post(f"{path}/erasure", REASON))["erased_at"]
    await case.unit.get(path, expect=409)
    assert len(await office.published_events("cases.matter.exhibit_erased.v1")) == 1
    assert await approval_alerts(office) == []


@pytest.mark.slow
async def test_without_two_person_rule_any_officer_can_publish_a_result_text(
    office: CaseOffice,
) -> None:
    await without_two_person_rule(office)
    case = await Case.open(office)
    await case.decide(None)
    assert not (await case.as_officer(1, "publication", HARSH_RESULT))["words_wait"]
    assert await published_text_and_edition(office) == (HARSH_RESULT["text"]["zh"], 1)
    await case.as_officer(4, "addendum", MILD_RESULT)
    assert await published_text_and_edition(office) == (MILD_RESULT["text"]["zh"], 2)
    assert await approval_alerts(office) == []


@pytest.mark.slow
async def test_an_erasure_request_is_one_task_for_colleagues_and_hidden_from_the_respondent(
    office: CaseOffice,
) -> None:
    case, path = await with_evidence(office)

    for _ in range(2):
        await office.officer(4).post(f"{path}/erasure", REASON)

    assert await approval_alerts(office) == ["erasure_waits"]
    (task,) = await tasks(office, 3)
    assert task.endswith(case.path)
    assert await tasks(office, 4) == []
    assert REASON["reason"] not in str(await case.unit.list_all(f"{case.path}/docket"))


async def request_erasure(office: CaseOffice) -> tuple[Case, str, str]:
    """Ask as ``AUTHOR`` to erase evidence. Return the case, the document's path and the link to the approval form."""
    case, path = await with_evidence(office)
    await office.app.as_(*AUTHOR).post(f"{path}/erasure", REASON)
    return case, path, f"/en{path.removeprefix('/v1')}/erasure?matter={case.id}"


@pytest.mark.slow
async def test_the_case_page_offers_an_erasure_request_to_a_colleague_but_not_to_its_author(
    office: CaseOffice, pages: CasePages
) -> None:
    case, _, link = await request_erasure(office)

    page = await pages.open(COLLEAGUE, case.path)

    assert "has asked to erase “证据”" in page
    assert link in page
    assert link not in await pages.open(AUTHOR, case.path)


@pytest.mark.slow
async def test_the_form_to_approve_an_erasure_is_prefilled_with_the_authors_reason(
    office: CaseOffice, pages: CasePages
) -> None:
    _, _, link = await request_erasure(office)

    form = await pages.open_form(COLLEAGUE, link)

    assert form.values["reason"] == [REASON["reason"]]


@pytest.mark.slow
async def test_a_colleagues_approval_on_the_page_erases_the_file_and_ends_the_task(
    office: CaseOffice, pages: CasePages
) -> None:
    case, path, link = await request_erasure(office)

    confirmation = await pages.complete(COLLEAGUE, link)

    assert "The file has been erased." in confirmation
    await case.unit.get(path, expect=409)
    assert await tasks(office, 5) == [], "a third officer still has the task"


@pytest.mark.slow
async def test_author_is_notified_once_when_an_erasure_request_expires(office: CaseOffice) -> None:
    await set_officer(office, "officer 4", Role.CASE_OFFICER, account="li@association.example")
    case, path = await with_evidence(office)
    await office.officer(4).post(f"{path}/erasure", REASON)
    await office.run_timer("lapse_erasures")
    assert await officer_emails(office) == []
    await office.advance_days(7)
    for _ in range(2):
        await office.run_timer("lapse_erasures")
    assert await officer_emails(office) == [("li@association.example", "erasure_lapsed", case.path)]
    assert await approval_alerts(office) == ["erasure_waits", "erasure_lapsed"]
    assert await tasks(office, 3) == []


@pytest.mark.slow
async def test_colleagues_are_notified_again_if_an_expired_erasure_request_is_repeated(
    office: CaseOffice,
) -> None:
    _, path, _ = await request_erasure(office)
    await office.advance_days(7)

    await office.app.as_(*AUTHOR).post(f"{path}/erasure", REASON)

    assert await approval_alerts(office) == ["erasure_waits", "erasure_waits"]


async def test_erasure_request_is_hidden_from_a_recused_officer(office: CaseOffice) -> None:
    _, path = await with_evidence(office)
    conflict = {"unit": office.units[C], "reason": "亲属任职。"}
    await office.officer(5).post("/v1/recusals", conflict, expect=201)
    await office.officer(4).post(f"{path}/erasure", REASON)
    assert (await tasks(office, 5), await approval_alerts(office)) == ([], [])
    assert len(await tasks(office, 3)) == 1


async def propose_a_result_text(office: CaseOffice) -> tuple[Case, tuple[str, str, str]]:
    """Submit a result text as the investigator. Return the case and the e-mail that asks the decider to approve."""
    await set_officer(office, "officer 2", Role.CASE_OFFICER, account=DECIDERS_ADDRESS)
    case = await Case.open(office)
    await case.decide(None)
    await case.as_officer(INVESTIGATOR, "publication", HARSH_RESULT)
    return case, (DECIDERS_ADDRESS, "result_text_waits", case.path)


@pytest.mark.slow
async def test_the_decider_is_asked_to_approve_a_colleagues_result_text(office: CaseOffice) -> None:
    _, request = await propose_a_result_text(office)

    assert await officer_emails(office) == [request]
    assert await approval_alerts(office) == ["result_text_waits"]


@pytest.mark.slow
async def test_the_decider_is_asked_again_only_for_a_text_that_differs_from_the_approved_one(
    office: CaseOffice,
) -> None:
    case, request = await propose_a_result_text(office)
    await case.as_officer(DECIDER, "addendum", HARSH_RESULT)

    await case.as_officer(INVESTIGATOR, "addendum", HARSH_RESULT)
    assert await officer_emails(office) == [request]

    await case.as_officer(INVESTIGATOR, "addendum", MILD_RESULT)
    assert await officer_emails(office) == [request, request]


@pytest.mark.slow
async def test_a_decider_who_has_left_office_is_not_asked_to_approve_a_new_text(
    office: CaseOffice,
) -> None:
    case, earlier_request = await propose_a_result_text(office)
    await set_officer(office, "officer 2", account=DECIDERS_ADDRESS)  # without a role

    await case.as_officer(INVESTIGATOR, "addendum", MILD_RESULT)

    assert await officer_emails(office) == [earlier_request]


async def file_a_dispute_with_a_file_of_officer_1(office: CaseOffice, parties: int = 2) -> str:
    """Return the file's path. A case officer sees a dispute's file only after uploading it as a representative."""
    await office.appoint(0, "officer 1")
    representative = office.app.as_("officer 1")
    file = await representative.post("/v1/documents", content=b"1", expect=201)
    claim = {
        "text": "说明。",
        "parties": office.units[1:parties],
        "documents": [{"id": file["id"], "title": "合同"}],
    }
    await representative.post("/v1/disputes", claim, expect=201)
    return f"/v1/documents/{file['id']}"


async def test_erasing_a_file_of_a_dispute_notifies_its_parties(office: CaseOffice) -> None:
    await without_two_person_rule(office)
    path = await file_a_dispute_with_a_file_of_officer_1(office)

    erased = await office.officer(1).post(f"{path}/erasure", {"reason": "误传。"})

    assert erased["erased_at"]
    _filing, update = await office.published_events("cases.matter.updated.v1")
    assert update["recipients"] == [{"member_id": unit} for unit in office.units[:2]]


@pytest.mark.slow
async def test_a_party_that_has_left_a_dispute_is_not_notified_of_an_erasure(
    office: CaseOffice,
) -> None:
    await without_two_person_rule(office)
    path = await file_a_dispute_with_a_file_of_officer_1(office, parties=3)
    (dispute,) = await office.unit(2).list_all("/v1/disputes")
    await office.unit(2).post(f"/v1/disputes/{dispute['id']}/withdrawal", {"text": "退出。"})

    await office.officer(1).post(f"{path}/erasure", REASON)

    *_, update = await office.published_events("cases.matter.updated.v1")
    assert update["recipients"] == [{"member_id": unit} for unit in office.units[:2]]


@pytest.mark.slow
async def test_an_erasure_is_announced_only_in_the_case_that_has_the_file(
    office: CaseOffice,
) -> None:
    await without_two_person_rule(office)
    case, path = await with_evidence(office)
    await with_evidence(office)

    await office.officer(4).post(f"{path}/erasure", REASON)

    erasures = await office.published_events("cases.matter.exhibit_erased.v1")
    assert [erasure["matter_id"] for erasure in erasures] == [case.id]
