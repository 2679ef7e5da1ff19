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
WHY = {"reasons": "It had personal data."}
BLOCKED = "notifications.circular.blocked"


def officers(scenario: Scenario, role: Role) -> tuple[Caller, Caller]:
    return scenario.as_(f"first {role}", role), scenario.as_(f"second {role}", role)


async def wait_for_notices(scenario: Scenario, kind: str) -> list[dict[str, Any]]:
    """Wait until the first unit has a notice of this kind, and return all such notices."""

    async def has_one() -> bool:
        return bool(await scenario.inbox(0, kind))

    await eventually(has_one)
    return await scenario.inbox(0, kind)


async def assert_blocking_needs_two_officers(scenario: Scenario, wrong: dict[str, Any]) -> Any:
    """Block the circular and return the approved request."""
    secretary = scenario.with_role(Role.SECRETARY)
    unit = scenario.unit(0)

    pending = await secretary.act(wrong, "blocking", WHY, 202)
    await secretary.approve(pending, 403)
    assert SECRET in (await unit.get(path_of(wrong)))["body"]["zh"], "one officer is not enough"

    await scenario.with_role(Role.REGISTRAR).approve(pending)
    return pending


async def assert_the_hash_replaces_the_original(
    unit: Caller, notice: dict[str, Any], block: dict[str, Any], original: bytes
) -> None:
    assert block["sha256"] == hashlib.sha256(original).hexdigest()
    refused = await unit.get(f"{path_of(notice)}/original", 409)
    assert refused["code"] == "content_blocked"
    assert refused["sha256"] == block["sha256"]


async def assert_a_blocked_circular_needs_no_action(
    scenario: Scenario, wrong: dict[str, Any]
) -> None:
    secretary = scenario.with_role(Role.SECRETARY)
    unit = scenario.unit(0)
    assert (await unit.get("/v1/inbox/counts"))["unacknowledged"] == 0
    assert (await unit.get("/v1/notifications-agenda"))["items"] == []
    await secretary.act(wrong, "reminder", expect=409)
    await secretary.act(wrong, "blocking", WHY, 409)


async def test_blocked_text_is_never_returned_but_its_hash_is_retained(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        secretary = scenario.with_role(Role.SECRETARY)
        unit = scenario.unit(0)
        draft = a_circular(body={"zh": SECRET})
        key = {"Idempotency-Key": "draft"}
        draft["acknowledgement_required"] = True
        wrong = await secretary.post("/v1/circulars", draft, 201, headers=key)
        await secretary.act(wrong, "issue")
        copy = await secretary.act(wrong, "correction", expect=201)
        (notice,) = await wait_for_notices(scenario, "notifications.circular.issued")
        original = await unit.request("GET", f"{path_of(notice)}/original", expect=200)
        seen = await unit.request("GET", path_of(notice))
        assert (await unit.get("/v1/notifications-agenda"))["items"]

        pending = await assert_blocking_needs_two_officers(scenario, wrong)

        (block,) = (await unit.get(path_of(wrong)))["blocked"]
        await assert_the_hash_replaces_the_original(unit, notice, block, original.content)

        known, csv = {"If-None-Match": seen.headers["etag"]}, {"Accept": "text/csv"}
        answers = [
            await unit.request("GET", path_of(notice), headers=known, expect=200),
            await unit.request("GET", "/v1/circulars", headers=csv, expect=200),
            await unit.request("GET", "/v1/events", expect=200),
            await secretary.request("GET", "/v1/circulars", expect=200),
            await secretary.request("GET", f"{path_of(copy)}/preview", expect=200),
            await secretary.request("GET", path_of(pending), expect=200),
            await secretary.request("POST", "/v1/circulars", draft, headers=key, expect=201),
        ]
        assert [str(answer.url) for answer in answers if SECRET in answer.text] == []
        assert answers[-1].json()["id"] == wrong["id"], "a repeated request makes no second draft"

        for page in (page_of(wrong), page_of(notice)):
            text = await PortalClient.of_unit(suite, scenario.units[0]).text(page)
            assert SECRET not in text
            assert all(
                words in text for words in (WHY["reasons"], block["sha256"], "cannot be recalled")
            )

        await assert_a_blocked_circular_needs_no_action(scenario, wrong)
        assert len(await wait_for_notices(scenario, BLOCKED)) == 1


async def test_blocking_a_file_also_covers_the_correction_and_notifies_once(
    suite: Suite,
) -> None:
    async with association(suite, 1) as scenario:
        (first, second), unit = officers(scenario, Role.SECRETARY), scenario.unit(0)
        wrong = await first.post("/v1/circulars", a_circular(acknowledgement_required=True), 201)
        files = f"{path_of(wrong)}/documents"
        file = await first.post(f"{files}?title=list.xlsx", content=SECRET, expect=201)
        await first.post(f"{files}?title=form.pdf", content=b"form", expect=201)
        # A draft's file is deleted, not blocked.
        await first.post(f"{files}/{file['id']}/blocking", WHY, 409)
        await first.act(wrong, "issue")
        right = await first.act(wrong, "correction", {"mistake": "The day was wrong."}, 201)
        await first.act(right, "issue")
        await second.approve(await first.post(f"{files}/{file['id']}/blocking", WHY, 202))

        for circular in (wrong, right):
            left = (await unit.get(f"{path_of(circular)}/documents"))["items"]
            assert [one["title"] for one in left] == ["form.pdf"]
            (block,) = (await unit.get(path_of(circular)))["blocked"]
            assert (block["file_name"], block["sha256"]) == ("list.xlsx", file["sha256"])
            await first.get(f"{path_of(circular)}/documents/{block['document_id']}", 409)
        assert len(await wait_for_notices(scenario, BLOCKED)) == 1
        old, new = await scenario.inbox(0, "notifications.circular.issued")
        assert ["acknowledgement" in n["allowed_actions"] for n in (old, new)] == [False, True]
        assert "The day was wrong." in (await unit.get(path_of(new)))["body"]["zh"]
        assert page_of(right) in await PortalClient.of_unit(suite, scenario.units[0]).html(
            page_of(old)
        )
        await unit.request("GET", f"{path_of(old)}/original", expect=200)


async def test_correcting_an_answer_needs_approval_and_retains_the_original(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        (first, second) = officers(scenario, Role.SECRETARY)
        unit = scenario.unit(0)
        petition = await unit.post("/v1/petitions", {"title": "接口", "text": "何时？"}, 201)

        await first.act(petition, "correction", {"text": "六月。"}, 409)
        await first.post("/v1/petitions/answer", {"petitions": [petition["id"]], "text": "五月。"})
        await first.act(petition, "correction", {"text": "五月。"}, 422)

        pending = await first.act(petition, "correction", {"text": "六月。"}, 202)
        assert len((await unit.get(path_of(petition)))["steps"]) == 1

        await scenario.as_(f"dev:{scenario.units[0]}", Role.SECRETARY).approve(pending, 403)
        await second.approve(pending)
        steps = (await unit.get(path_of(petition)))["steps"]
        assert [(step["text"], step["is_replaced"]) for step in steps] == [
            ("五月。", True),
            ("六月。", False),
        ]
        assert len(await wait_for_notices(scenario, "notifications.petition.corrected")) == 1


async def test_two_registrars_correct_a_refusal_and_reopen_the_application(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        (first, second), applicant = (
            officers(scenario, Role.REGISTRAR),
            PortalClient(suite, "applicant"),
        )
        asked = {"identifier": invented_identifier(Random(46)), **application_fields("applicant")}
        made = await applicant.api.post("/v1/applications", asked, 201)
        await first.act(made, "refusal", REFUSAL)
        await first.act(made, "correction", REFUSAL | {"ground": "too_small"}, 422)
        pending = await first.act(made, "correction", REFUSAL | {"reasons": "No licence."}, 202)
        await scenario.as_("applicant", Role.REGISTRAR).approve(pending, 403)
        await second.approve(pending)
        assert (await applicant.api.get(path_of(made)))["reasons"] == "No licence."

        await first.approve(await second.act(made, "reopening", {"reasons": "Wrong file."}, 202))
        again = await applicant.api.get(path_of(made))
        assert (again["status"], again["reasons"]) == ("submitted", None)
        text = await applicant.text(page_of(made))
        assert all(words in text for words in (REFUSAL["reasons"], "No licence.", "Wrong file."))
        await first.act(made, "approval", {"name_confirmed": True})
        assert (await applicant.api.act(made, "instrument"))["status"] == "acceded"
