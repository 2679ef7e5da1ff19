"""Blocking a circular erases its text but keeps the public log verifiable."""

import base64
import hashlib
from typing import Any

from shared.kernel.actor import Role
from shared.service.declaration import Service
from tests.support.membership.rulebooks import single_registrar_rulebook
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


async def test_a_reason_in_a_correction_is_ignored(office: NotificationsOffice) -> None:
    await office.add_member()
    draft = await office.act(await office.issue(), "/correction", {"reason": "有误。"}, expect=201)
    assert draft["status"] == "draft"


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
