"""Blocking a circular erases its text but keeps the public log verifiable."""

import base64
import hashlib
from datetime import datetime, timedelta
from typing import Any

import pytest

from deploy.demo.caller import if_match, path_of
from shared.contracts.cases import ResultPublished
from shared.contracts.notifications import CircularBlocked
from shared.kernel.actor import Role
from shared.service.declaration import Service
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.membership.rulebooks import single_registrar_rulebook
from tests.support.notifications.circulars import a_circular
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.public_log import (
    deliver,
    monitor,
    office_with_log,
    sign_checkpoint_now,
)

WHY = {"reasons": "误发。"}


async def assert_the_log_proves_the_hash_of_the_erased_text(
    office: NotificationsOffice, circular: dict[str, Any], notice: dict[str, Any]
) -> None:
    (block,) = (await office.secretary.get(f"/v1/circulars/{circular['id']}"))["blocked"]
    name = hashlib.sha256(f"notice/{notice['id']}".encode()).hexdigest()

    proof = await office.app.public.request("GET", f"/v1/log/proof?name={name}", expect=200)

    extra = proof.text.splitlines()[1].removeprefix("extra ")  # the log entry
    assert base64.b64decode(extra).decode() == f"{name} {block['sha256']}"


async def test_public_log_still_verifies_and_keeps_the_hash_of_a_blocked_circular(
    service: Service,
) -> None:
    async with office_with_log(service) as office:
        unit, wrong = await office.add_member(), await office.issue()
        (notice,) = await office.inbox(unit)
        await sign_checkpoint_now(office)
        watching = monitor(office)
        before = await watching.fetch_and_verify()

        pending = await office.act(wrong, "/blocking", WHY, expect=202)
        await office.app.as_("registrar", Role.REGISTRAR).approve(pending)
        await office.issue()
        await sign_checkpoint_now(office)

        after = await watching.fetch_and_verify()
        assert len(after) > len(before)
        assert after[: len(before)] == before
        await assert_the_log_proves_the_hash_of_the_erased_text(office, wrong, notice)


async def test_a_correction_refuses_an_unknown_field(office: NotificationsOffice) -> None:
    await office.add_member()
    circular = await office.issue()

    refusal = await office.act(circular, "/correction", {"reason": "有误。"}, expect=422)

    assert refusal["code"] == "invalid_request"


async def test_in_single_officer_mode_blocking_a_correction_also_blocks_the_original(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    await deliver(office, single_registrar_rulebook(office.register.now))
    wrong = await office.issue(body={"zh": "工资表"})
    draft = await office.act(wrong, "/correction", {"mistake": "工资表有误。"}, expect=201)
    right = await office.act(draft, "/issue")
    await office.act(right, "/blocking", WHY, expect=200)
    for circular in (wrong, right):
        seen = await office.as_member(unit).get(f"/v1/circulars/{circular['id']}")
        assert len(seen["blocked"]) == 1
        assert "工资表" not in str(seen)


async def block_text(office: NotificationsOffice, circular: dict[str, Any]) -> None:
    pending = await office.secretary.post(f"{path_of(circular)}/blocking", WHY, expect=202)
    await office.app.as_("registrar", Role.REGISTRAR).approve(pending)


@pytest.mark.slow
async def test_a_registrar_cannot_read_a_circular_after_the_request_to_block_it_expires(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    wrong, registrar = await office.issue(), office.app.as_("registrar", Role.REGISTRAR)
    pending = await office.act(wrong, "/blocking", WHY, expect=202)
    expires_at = datetime.fromisoformat((await registrar.get(path_of(pending)))["lapses_at"])

    await office.set_clock(expires_at + timedelta(minutes=1))

    assert (await registrar.request("GET", path_of(wrong))).status_code == 404


async def test_a_registrar_cannot_read_a_circular_after_the_request_to_block_it_is_retracted(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    wrong, registrar = await office.issue(), office.app.as_("registrar", Role.REGISTRAR)
    pending = await office.act(wrong, "/blocking", WHY, expect=202)
    await registrar.get(path_of(wrong))

    await office.secretary.post(f"{path_of(pending)}/retraction", headers={"If-Match": "*"})

    assert (await registrar.request("GET", path_of(wrong))).status_code == 404


@pytest.mark.slow
async def test_a_request_to_block_one_circular_does_not_let_a_registrar_read_another(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    wrong, other = await office.issue(), await office.issue()

    await office.act(wrong, "/blocking", WHY, expect=202)

    registrar = office.app.as_("registrar", Role.REGISTRAR)
    assert (await registrar.request("GET", path_of(other))).status_code == 404


@pytest.mark.slow
async def test_blocking_a_correction_does_not_block_its_blocked_original_again(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    original = await office.issue()
    await block_text(office, original)
    blocked = await office.secretary.get(path_of(original))
    draft = await office.act(blocked, "/correction", {"mistake": "有误。"}, expect=201)
    correction = await office.act(draft, "/issue")  # has the same placeholder as the original

    await block_text(office, correction)

    assert (await office.secretary.get(path_of(original)))["blocked"] == blocked["blocked"]


@pytest.mark.slow
async def test_blocking_a_circular_keeps_the_text_of_other_notices_about_it(
    office: NotificationsOffice,
) -> None:
    unit, wrong = await office.add_member(), await office.issue()
    await deliver(office, example_event(CircularBlocked, unit, circular_id=wrong["id"]))
    latest, _circular = await office.inbox(unit)
    path = f"/v1/inbox/{latest['id']}"
    before = await office.as_member(unit).get(path)

    await block_text(office, wrong)

    assert (await office.as_member(unit).get(path))["body"] == before["body"]


@pytest.mark.slow
async def test_a_replayed_response_omits_blocked_text_although_the_correction_was_edited(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    wrong = await office.issue(body={"zh": "工资表"})
    path, mistake = f"{path_of(wrong)}/correction", {"mistake": "有误。"}
    headers = if_match(wrong) | {"Idempotency-Key": "first"}
    draft = await office.secretary.post(path, mistake, expect=201, headers=headers)
    await office.secretary.request(
        "PUT", f"{path_of(draft)}/draft", a_circular(), headers=if_match(draft), expect=200
    )

    await block_text(office, wrong)

    replayed = await office.secretary.post(path, mistake, expect=201, headers=headers)
    assert "工资表" not in str(replayed)


@pytest.mark.slow
async def test_a_replayed_response_omits_the_blocked_text_of_a_result_sent_to_missed_members(
    office: NotificationsOffice,
) -> None:
    unit, late = await office.add_member(), office.register.accede()
    await deliver(office, example_event(ResultPublished, late))
    await office.receive_changes()
    (notice,) = await office.inbox(unit)
    path, headers = f"/v1/notices/{notice['id']}/supplement", {"Idempotency-Key": "first"}
    draft = await office.secretary.post(path, expect=201, headers=headers)
    copy = await office.act(draft, "/issue")

    await block_text(office, copy)

    replayed = await office.secretary.post(path, expect=201, headers=headers)
    assert replayed["body"] == (await office.secretary.get(path_of(copy)))["body"]


@pytest.mark.parametrize("is_drafted_first", [False, True])
async def test_a_draft_correction_does_not_get_the_english_placeholder(
    office: NotificationsOffice, is_drafted_first: bool
) -> None:
    await office.add_member()
    wrong = await ReplyForm.issue(office, None)

    if is_drafted_first:
        draft = await office.act(wrong.circular, "/correction", expect=201)
    await wrong.withdraw()
    if not is_drafted_first:
        draft = await office.act(
            await office.secretary.get(path_of(wrong.circular)), "/correction", expect=201
        )

    body = (await office.secretary.get(path_of(draft)))["body"]
    assert ("已撤回" in body["zh"], body["en"]) == (True, None)
