"""Blocking (erasing) content that was sent by mistake, and correcting refusals and answers to petitions."""

import hashlib
from random import Random
from typing import Any

import pytest

from deploy.demo.caller import Caller, path_of
from deploy.demo.member_list import invented_identifier
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.portal_client import PortalClient, page_of
from tests.support.requests.mistake import REFUSAL
from tests.support.requests.world import a_circular, application_fields
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

SECRET = "salary-of-mr-wang"
SECRET_DRAFT = a_circular(body={"zh": SECRET}, acknowledgement_required=True)
DRAFT_KEY = {"Idempotency-Key": "draft"}
WHY = {"reasons": "It had personal data."}
PETITION = {"title": "接口", "text": "何时？"}
BLOCKED = "notifications.circular.blocked"


def officers(scenario: Scenario, role: Role) -> tuple[Caller, Caller]:
    return scenario.as_(f"first {role}", role), scenario.as_(f"second {role}", role)


async def wait_for_notices(scenario: Scenario, kind: str) -> list[dict[str, Any]]:
    """Wait until the first unit has a notice of this kind, and return all such notices."""

    async def has_one() -> bool:
        return bool(await scenario.inbox(0, kind))

    await eventually(has_one)
    return await scenario.inbox(0, kind)


async def assert_the_member_is_notified_once(scenario: Scenario) -> None:
    assert len(await wait_for_notices(scenario, BLOCKED)) == 1


async def issue_by_mistake(scenario: Scenario) -> tuple[dict[str, Any], dict[str, Any]]:
    """Issue a circular whose text is ``SECRET``. Return the circular and the member's notice."""
    secretary = scenario.with_role(Role.SECRETARY)
    wrong = await secretary.post("/v1/circulars", SECRET_DRAFT, 201, headers=DRAFT_KEY)
    await secretary.act(wrong, "issue")
    (notice,) = await wait_for_notices(scenario, "notifications.circular.issued")
    return wrong, notice


async def block_circular(scenario: Scenario, circular: dict[str, Any]) -> Any:
    """Block the circular, wait until the member has its one notice of that, and return the approved request."""
    pending = await scenario.with_role(Role.SECRETARY).act(circular, "blocking", WHY, 202)
    await scenario.with_role(Role.REGISTRAR).approve(pending)
    await assert_the_member_is_notified_once(scenario)
    return pending


async def test_blocking_a_circular_needs_two_officers(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        secretary, unit = scenario.with_role(Role.SECRETARY), scenario.unit(0)
        wrong, _ = await issue_by_mistake(scenario)

        pending = await secretary.act(wrong, "blocking", WHY, 202)
        await secretary.approve(pending, 403)
        assert SECRET in (await unit.get(path_of(wrong)))["body"]["zh"], "one officer is not enough"

        await scenario.with_role(Role.REGISTRAR).approve(pending)
        await assert_the_member_is_notified_once(scenario)


async def test_a_blocked_circular_needs_no_further_action(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        secretary, unit = scenario.with_role(Role.SECRETARY), scenario.unit(0)
        wrong, _ = await issue_by_mistake(scenario)
        assert (await unit.get("/v1/notifications-agenda"))["items"], "an acknowledgement is due"

        await block_circular(scenario, wrong)

        assert (await unit.get("/v1/inbox/counts"))["unacknowledged"] == 0
        assert (await unit.get("/v1/notifications-agenda"))["items"] == []
        await secretary.act(wrong, "reminder", expect=409)
        await secretary.act(wrong, "blocking", WHY, 409)


async def test_no_response_of_the_api_contains_blocked_text(suite: Suite) -> None:
    """This includes a conditional request, the draft of a correction, and the replay of an idempotent request."""
    async with association(suite, 1) as scenario:
        secretary, unit = scenario.with_role(Role.SECRETARY), scenario.unit(0)
        wrong, notice = await issue_by_mistake(scenario)
        copy = await secretary.act(wrong, "correction", expect=201)
        seen = await unit.request("GET", path_of(notice))

        pending = await block_circular(scenario, wrong)

        known, csv = {"If-None-Match": seen.headers["etag"]}, {"Accept": "text/csv"}
        answers = [
            await unit.request("GET", path_of(notice), headers=known, expect=200),
            await unit.request("GET", "/v1/circulars", headers=csv, expect=200),
            await unit.request("GET", "/v1/events", expect=200),
            await secretary.request("GET", "/v1/circulars", expect=200),
            await secretary.request("GET", f"{path_of(copy)}/preview", expect=200),
            await secretary.request("GET", path_of(pending), expect=200),
            await secretary.request(
                "POST", "/v1/circulars", SECRET_DRAFT, headers=DRAFT_KEY, expect=201
            ),
        ]
        assert [str(answer.url) for answer in answers if SECRET in answer.text] == []
        assert answers[-1].json()["id"] == wrong["id"], "the last request was a replay"


async def test_the_hash_replaces_the_original_of_a_blocked_notice(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        unit = scenario.unit(0)
        wrong, notice = await issue_by_mistake(scenario)
        original = (await unit.request("GET", f"{path_of(notice)}/original", expect=200)).content

        await block_circular(scenario, wrong)

        (block,) = (await unit.get(path_of(wrong)))["blocked"]
        assert block["sha256"] == hashlib.sha256(original).hexdigest()
        refused = await unit.get(f"{path_of(notice)}/original", 409)
        assert refused["code"] == "content_blocked"
        assert refused["sha256"] == block["sha256"]


async def test_pages_show_the_reasons_and_the_hash_instead_of_blocked_text(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        member = PortalClient.of_unit(suite, scenario.units[0])
        wrong, notice = await issue_by_mistake(scenario)

        await block_circular(scenario, wrong)

        (block,) = (await member.api.get(path_of(wrong)))["blocked"]
        for page in (page_of(wrong), page_of(notice)):
            text = await member.text(page)
            assert SECRET not in text
            assert all(
                words in text for words in (WHY["reasons"], block["sha256"], "cannot be recalled")
            )


async def draft_with_two_files(secretary: Caller) -> tuple[Any, Any]:
    """Return a draft with a confidential list and a form, and the list."""
    wrong = await secretary.post("/v1/circulars", a_circular(acknowledgement_required=True), 201)
    files = f"{path_of(wrong)}/documents"
    file = await secretary.post(f"{files}?title=list.xlsx", content=SECRET, expect=201)
    await secretary.post(f"{files}?title=form.pdf", content=b"form", expect=201)
    return wrong, file


async def issue_and_correct(secretary: Caller, wrong: Any) -> Any:
    """Issue a draft and then a correction of it. Return the correction."""
    await secretary.act(wrong, "issue")
    right = await secretary.act(wrong, "correction", {"mistake": "The day was wrong."}, 201)
    await secretary.act(right, "issue")
    return right


async def test_a_drafts_file_cannot_be_blocked(suite: Suite) -> None:
    """A draft's file is deleted instead."""
    first = PortalClient(suite, "drafter", Role.SECRETARY).api
    draft, file = await draft_with_two_files(first)
    files = f"{path_of(draft)}/documents"

    await first.post(f"{files}/{file['id']}/blocking", WHY, 409)


async def block_the_list(scenario: Scenario) -> tuple[Any, Any, Any]:
    """Issue and correct a circular with two files, and block its list. Return both circulars and the list."""
    first, second = officers(scenario, Role.SECRETARY)
    wrong, file = await draft_with_two_files(first)
    right = await issue_and_correct(first, wrong)

    blocking = f"{path_of(wrong)}/documents/{file['id']}/blocking"
    await second.approve(await first.post(blocking, WHY, 202))
    await wait_for_notices(scenario, BLOCKED)
    return wrong, right, file


async def test_blocking_a_file_removes_only_that_file_also_from_the_correction(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        unit = scenario.unit(0)

        wrong, right, _ = await block_the_list(scenario)

        for circular in (wrong, right):
            left = (await unit.get(f"{path_of(circular)}/documents"))["items"]
            assert [one["title"] for one in left] == ["form.pdf"]


async def test_a_name_and_a_hash_replace_a_blocked_file(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        (first, _), unit = officers(scenario, Role.SECRETARY), scenario.unit(0)

        wrong, right, file = await block_the_list(scenario)

        for circular in (wrong, right):
            (block,) = (await unit.get(path_of(circular)))["blocked"]
            assert (block["file_name"], block["sha256"]) == ("list.xlsx", file["sha256"])
            await first.get(f"{path_of(circular)}/documents/{block['document_id']}", 409)


async def test_blocking_a_file_does_not_block_the_text_of_the_notice(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        await block_the_list(scenario)

        old, _ = await scenario.inbox(0, "notifications.circular.issued")
        await scenario.unit(0).request("GET", f"{path_of(old)}/original", expect=200)


async def test_a_member_is_notified_once_of_a_file_that_is_blocked_in_two_circulars(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        await block_the_list(scenario)

        await assert_the_member_is_notified_once(scenario)


async def test_a_correction_names_the_mistake_and_replaces_the_original_notice(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        secretary, unit = scenario.with_role(Role.SECRETARY), scenario.unit(0)
        wrong, _ = await draft_with_two_files(secretary)

        right = await issue_and_correct(secretary, wrong)

        old, new = await scenario.inbox(0, "notifications.circular.issued")
        assert ["acknowledgement" in n["allowed_actions"] for n in (old, new)] == [False, True]
        assert "The day was wrong." in (await unit.get(path_of(new)))["body"]["zh"]
        assert page_of(right) in await PortalClient.of_unit(suite, scenario.units[0]).html(
            page_of(old)
        )


async def test_a_correction_needs_an_earlier_answer_and_a_different_text(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        first = scenario.with_role(Role.SECRETARY)
        petition = await scenario.unit(0).post("/v1/petitions", PETITION, 201)

        await first.act(petition, "correction", {"text": "六月。"}, 409)

        await first.post("/v1/petitions/answer", {"petitions": [petition["id"]], "text": "五月。"})
        await first.act(petition, "correction", {"text": "五月。"}, 422)


async def request_a_corrected_answer(scenario: Scenario) -> tuple[Any, Any]:
    """Answer a petition with 五月。 and ask to correct that to 六月。 Return the petition and the pending request."""
    first, _ = officers(scenario, Role.SECRETARY)
    petition = await scenario.unit(0).post("/v1/petitions", PETITION, 201)
    await first.post("/v1/petitions/answer", {"petitions": [petition["id"]], "text": "五月。"})
    return petition, await first.act(petition, "correction", {"text": "六月。"}, 202)


async def test_a_corrected_answer_is_added_to_the_original_only_after_approval(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        (_, second), unit = officers(scenario, Role.SECRETARY), scenario.unit(0)
        petition, pending = await request_a_corrected_answer(scenario)
        assert len((await unit.get(path_of(petition)))["steps"]) == 1

        await second.approve(pending)

        steps = (await unit.get(path_of(petition)))["steps"]
        assert [(step["text"], step["is_replaced"]) for step in steps] == [
            ("五月。", True),
            ("六月。", False),
        ]


async def test_the_petitioners_representative_cannot_approve_a_corrected_answer(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        petitioners_representative = scenario.as_(f"dev:{scenario.units[0]}", Role.SECRETARY)
        _, pending = await request_a_corrected_answer(scenario)

        await petitioners_representative.approve(pending, 403)


async def test_the_petitioner_is_notified_once_of_a_corrected_answer(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        _, second = officers(scenario, Role.SECRETARY)
        _, pending = await request_a_corrected_answer(scenario)

        await second.approve(pending)

        assert len(await wait_for_notices(scenario, "notifications.petition.corrected")) == 1


async def refused_application(registrar: Caller, applicant: PortalClient, seed: int) -> Any:
    """``applicant`` must be signed in as “applicant”. Each ``seed`` gives another organization."""
    asked = {"identifier": invented_identifier(Random(seed)), **application_fields("applicant")}
    made = await applicant.api.post("/v1/applications", asked, 201)
    await registrar.act(made, "refusal", REFUSAL)
    return made


async def test_a_corrected_refusal_cannot_cite_an_unknown_ground(suite: Suite) -> None:
    first = PortalClient(suite, "first", Role.REGISTRAR).api
    made = await refused_application(first, PortalClient(suite, "applicant"), seed=44)

    await first.act(made, "correction", REFUSAL | {"ground": "too_small"}, 422)


async def test_correcting_a_refusal_needs_a_second_registrar_who_is_not_the_applicant(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        first, second = officers(scenario, Role.REGISTRAR)
        applicant = PortalClient(suite, "applicant")
        made = await refused_application(first, applicant, seed=45)

        pending = await first.act(made, "correction", REFUSAL | {"reasons": "No licence."}, 202)
        await scenario.as_("applicant", Role.REGISTRAR).approve(pending, 403)
        await second.approve(pending)

        assert (await applicant.api.get(path_of(made)))["reasons"] == "No licence."


async def reopened_application(scenario: Scenario, applicant: PortalClient, seed: int) -> Any:
    """Refuse an application, correct the reasons to “No licence.”, and reopen it because of a “Wrong file.”"""
    first, second = officers(scenario, Role.REGISTRAR)
    made = await refused_application(first, applicant, seed)
    corrected = REFUSAL | {"reasons": "No licence."}
    await second.approve(await first.act(made, "correction", corrected, 202))
    await first.approve(await second.act(made, "reopening", {"reasons": "Wrong file."}, 202))
    return made


async def test_a_reopened_application_has_the_earlier_reasons_only_in_its_history(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        applicant = PortalClient(suite, "applicant")

        made = await reopened_application(scenario, applicant, seed=46)

        again = await applicant.api.get(path_of(made))
        assert (again["status"], again["reasons"]) == ("submitted", None)
        text = await applicant.text(page_of(made))
        assert all(words in text for words in (REFUSAL["reasons"], "No licence.", "Wrong file."))


async def test_a_reopened_application_can_be_approved_and_signed(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        (first, _), applicant = officers(scenario, Role.REGISTRAR), PortalClient(suite, "applicant")
        made = await reopened_application(scenario, applicant, seed=47)

        await first.act(made, "approval", {"name_confirmed": True})

        assert (await applicant.api.act(made, "instrument"))["status"] == "acceded"
