"""Hiding parts of a published result from members: a blocked text, and the unit of an annulled result."""

from typing import Any

import pytest

from deploy.demo.caller import path_of
from shared.kernel.actor import Role, Scope, Subject
from tests.support.cases.office import CaseOffice
from tests.support.cases.pages import CasePages
from tests.support.cases.violation_case import COMPLETE_RESPONSE, STATEMENT, C, Case
from tests.support.suite import ISSUER

TEXT = "王某的手机号是13900001111。"
WHY = {"reasons": "含个人信息。"}
AUTHOR, APPROVER = ("officer 1", Role.CASE_OFFICER), ("officer 3", Role.CASE_OFFICER)
OTHER_MEMBER = 0


async def published(office: CaseOffice) -> tuple[Case, Any]:
    for unit in (office.units[0], office.units[C]):
        office.register.appoint(unit, Subject(ISSUER, f"rep of {unit}"), Scope.CIRCULARS)
    await office.sync_roster()
    case = await Case.open(office)
    await case.decide("circular")
    return case, await case.publish(TEXT)


@pytest.mark.slow
async def test_two_officers_block_a_text_and_an_addendum_replaces_it(office: CaseOffice) -> None:
    case, result = await published(office)

    await assert_a_block_waits_for_a_second_officer(office, result)
    await assert_members_see_the_reasons_instead_of_the_text(office, result)
    await assert_a_blocked_text_leaves_nothing_to_approve_or_block(case, result)
    await assert_an_addendum_replaces_the_blocked_text(case, result)


async def assert_a_block_waits_for_a_second_officer(office: CaseOffice, result: Any) -> None:
    pending = await office.officer(1).act(result, "blocking", WHY, 202)

    await office.officer(1).approve(pending, 403)
    assert (await office.unit(0).get(path_of(result)))["text_zh"] == TEXT

    tasks = (await office.officer(3).get("/v1/cases-agenda?mine=true"))["items"]
    assert pending["url"] in [task["url"] for task in tasks]
    await office.officer(3).approve(pending)


async def assert_members_see_the_reasons_instead_of_the_text(
    office: CaseOffice, result: Any
) -> None:
    path, member = path_of(result), office.unit(0)

    blocked = await member.get(path)

    assert blocked["member_id"] == office.units[C]
    assert blocked["measure"] == "circular"
    assert blocked["blocked_at"]
    assert WHY["reasons"] in blocked["text_zh"]
    for other in (f"{path}/editions", f"{path}/supervision-pack", "/v1/case-results?q=13900001111"):
        assert "13900001111" not in str(await member.get(other))


async def assert_a_blocked_text_leaves_nothing_to_approve_or_block(case: Case, result: Any) -> None:
    office = case.office

    assert not (await office.officer(2).get(case.path))["words_wait"]
    assert (await office.officer(1).get(path_of(result)))["allowed_actions"] == []
    assert (await office.officer(1).act(result, "blocking", WHY, 409))["code"] == "nothing_to_block"


async def assert_an_addendum_replaces_the_blocked_text(case: Case, result: Any) -> None:
    await case.as_officer(2, "addendum", {"text": {"zh": "违反第十三条。"}})

    replaced = await case.office.unit(0).get(path_of(result))
    assert replaced["text_zh"] == "违反第十三条。"
    assert replaced["blocked_at"] is None


async def test_officer_with_a_conflict_of_interest_cannot_request_or_approve_a_block(
    office: CaseOffice,
) -> None:
    _, result = await published(office)
    conflict = {"unit": office.units[C], "reason": "亲属任职。"}
    await office.officer(4).post("/v1/recusals", conflict, expect=201)
    await office.appoint(C, "officer 6")
    await office.officer(4).act(result, "blocking", WHY, 404)
    waits = await office.officer(1).act(result, "blocking", WHY, 202)
    for number in (4, 6):
        await office.officer(number).approve(waits, 403)


@pytest.mark.slow
async def test_an_officer_who_is_recused_from_another_units_case_can_approve_a_block(
    office: CaseOffice,
) -> None:
    _, result = await published(office)
    await Case.open(office, OTHER_MEMBER)
    conflict = {"unit": office.units[OTHER_MEMBER], "reason": "亲属任职。"}
    await office.officer(4).post("/v1/recusals", conflict, expect=201)
    pending = await office.officer(1).act(result, "blocking", WHY, 202)

    await office.officer(4).approve(pending)

    assert (await office.officer(1).get(path_of(result)))["blocked_at"]


async def send(pages: CasePages, who: Any, at: str, action: str, **fields: str) -> str:
    """Check that the page ``at`` offers the action, submit its form, and return the API path of the next page."""
    assert f'{at.removeprefix("/v1")}/{action}"' in await pages.open(who, at)
    sent = await pages.submit(who, f"{at}/{action}", fields)
    assert sent.status_code == 303, sent.text
    return sent.headers["location"].replace("/en/", "/v1/")


@pytest.mark.slow
async def test_the_pages_of_a_result_and_of_its_block_request_link_to_each_other(
    office: CaseOffice, pages: CasePages
) -> None:
    _, result = await published(office)
    path = path_of(result)

    act = await send(pages, AUTHOR, path, "blocking", **WHY)

    assert act.removeprefix("/v1") in await pages.open(APPROVER, path)
    assert f'href="/en{path.removeprefix("/v1")}"' in await pages.open(APPROVER, act)


@pytest.mark.slow
async def test_a_block_can_be_requested_again_after_it_was_retracted_or_declined_on_the_pages(
    office: CaseOffice, pages: CasePages
) -> None:
    _, result = await published(office)
    path = path_of(result)

    retracted = await send(pages, AUTHOR, path, "blocking", **WHY)
    await send(pages, AUTHOR, retracted, "retraction")
    declined = await send(pages, AUTHOR, path, "blocking", **WHY)
    await send(pages, APPROVER, declined, "declining", **WHY)

    assert await send(pages, AUTHOR, path, "blocking", **WHY) not in (retracted, declined)


@pytest.mark.slow
async def test_a_block_approved_on_the_pages_hides_the_text_from_members(
    office: CaseOffice, pages: CasePages
) -> None:
    _, result = await published(office)
    request = await send(pages, AUTHOR, path_of(result), "blocking", **WHY)

    await send(pages, APPROVER, request, "agreement")

    page = await pages.open(OTHER_MEMBER, path_of(result))
    assert "published by mistake" in page
    assert TEXT not in page


@pytest.mark.slow
async def test_unit_of_an_annulled_result_is_hidden_from_other_members(
    office: CaseOffice,
) -> None:
    """Other members lose the name and the earlier text. The respondent and the officers still read both."""
    case, result = await published(office)
    editions = f"{path_of(result)}/editions"
    assert office.units[C] in str(await office.unit(OTHER_MEMBER).get(editions))

    await case.do(case.unit, "reconsideration-request", COMPLETE_RESPONSE)
    await case.assign(3, "reviewer")
    await case.as_officer(3, "reconsideration", {"outcome": "annulled", **STATEMENT})
    await case.publish("不予处理。", by=3)

    latest, first = await office.unit(OTHER_MEMBER).list_all(editions)
    assert (latest["member_id"], first["member_id"]) == (None, None)
    assert "13900001111" not in str([latest, first])  # the phone number in ``TEXT``
    for reader in (case.unit, office.officer(5)):
        first = (await reader.list_all(editions))[-1]
        assert (first["member_id"], first["text_zh"]) == (office.units[C], TEXT)
