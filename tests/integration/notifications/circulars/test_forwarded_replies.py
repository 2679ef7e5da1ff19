"""The secretary records that the replies to a consultation were sent to a department (Art. 19)."""

from datetime import datetime, timedelta
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from services.notifications.circulars.tables import missed_addressees
from shared.contracts.notifications import ForwardingMarkedInError, RepliesForwarded
from shared.kernel.time_limits import civil_day
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.membership.rulebooks import single_registrar_rulebook
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.public_log import deliver
from tests.support.postgres import ZONE

ANSWER = {"意见": "建议延长过渡期。"}


@pytest_asyncio.fixture(loop_scope="session")
async def unit(office: NotificationsOffice) -> str:
    """The member that replies."""
    return await office.add_member()


@pytest_asyncio.fixture(loop_scope="session")
async def silent(office: NotificationsOffice) -> str:
    return await office.add_member()


@pytest_asyncio.fixture(loop_scope="session")
async def form(office: NotificationsOffice, unit: str, silent: str) -> ReplyForm:
    form = await ReplyForm.issue(office, "意见")
    await form.reply(unit, ANSWER)
    return form


def day_of(form: ReplyForm, days_later: int = 0) -> str:
    issued_on = civil_day(datetime.fromisoformat(form.circular["issued_at"]), ZONE)
    return str(issued_on + timedelta(days=days_later))


async def forward(form: ReplyForm, expect: int = 200, **changes: str) -> Any:
    body = {"department": "通信管理局", "sent_on": day_of(form), "receipt": "收文118号"} | changes
    return await form.office.secretary.post(
        f"{path_of(form.circular)}/forwarding", body, expect=expect
    )


async def mark(form: ReplyForm, number: int = 1, expect: int = 200) -> Any:
    body = {"number": number, "reason": "日期有误。"}
    return await form.office.secretary.post(
        f"{path_of(form.circular)}/forwarding-in-error", body, expect=expect
    )


async def correct(form: ReplyForm) -> ReplyForm:
    office = form.office
    draft = await office.act(
        await office.secretary.get(path_of(form.circular)), "/correction", expect=201
    )
    return await ReplyForm.of(office, await office.act(draft, "/issue"))


async def withdraw(form: ReplyForm) -> None:
    await deliver(form.office, single_registrar_rulebook(form.office.register.now))
    await form.office.secretary.post(f"{path_of(form.circular)}/blocking", {"reasons": "误发。"})


async def test_only_the_members_that_replied_are_told(
    form: ReplyForm, unit: str, silent: str
) -> None:
    await forward(form)

    (notice,) = await form.office.notices_of_kind(unit, RepliesForwarded.type)
    assert "通信管理局" in notice["title"]["zh"]
    assert await form.office.notices_of_kind(silent, RepliesForwarded.type) == []


async def test_a_member_whose_reply_the_office_entered_is_told(
    form: ReplyForm, silent: str
) -> None:
    await form.enter(silent, ANSWER)

    await forward(form)

    assert len(await form.office.notices_of_kind(silent, RepliesForwarded.type)) == 1


async def test_a_member_reads_the_record_without_any_names(
    form: ReplyForm, unit: str, silent: str
) -> None:
    await forward(form)

    circular = await form.office.as_member(silent).get(path_of(form.circular))

    (record,) = circular["forwardings"]
    assert (record["department"], record["sent_on"], record["receipt"]) == (
        "通信管理局",
        day_of(form),
        "收文118号",
    )
    assert record["by"] is None
    assert unit not in str(circular)


@pytest.mark.parametrize("days_later", [-1, 1])
async def test_the_day_lies_between_the_issue_and_today(form: ReplyForm, days_later: int) -> None:
    refused = await forward(form, 422, sent_on=day_of(form, days_later))

    assert refused["errors"][0]["pointer"] == "/sent_on"


@pytest.mark.usefixtures("unit")
async def test_a_circular_without_replies_has_nothing_to_forward(
    office: NotificationsOffice,
) -> None:
    refused = await forward(await ReplyForm.issue(office, "意见"), 409)

    assert refused["code"] == "no_replies_to_forward"


async def test_the_same_sending_is_recorded_once(form: ReplyForm) -> None:
    await forward(form)

    assert (await forward(form, 409))["code"] == "forwarding_recorded"


async def test_replies_can_go_to_several_departments(form: ReplyForm) -> None:
    await forward(form)
    await forward(form, department="网信办")

    assert (await form.office.figures())["reply_forwardings"] == 2


async def test_a_corrected_circular_takes_no_record(form: ReplyForm) -> None:
    await correct(form)

    assert (await forward(form, 409))["code"] == "not_allowed_now"


async def test_a_correction_takes_a_sending_from_before_it(form: ReplyForm, unit: str) -> None:
    await form.office.set_clock_offset(timedelta(days=2))
    correction = await correct(form)

    await forward(correction, sent_on=day_of(form))

    assert len(await form.office.notices_of_kind(unit, RepliesForwarded.type)) == 1


async def test_a_correction_does_not_repeat_the_originals_record(form: ReplyForm) -> None:
    await forward(form)

    refused = await forward(await correct(form), 409, sent_on=day_of(form))

    assert refused["code"] == "forwarding_recorded"


async def test_withdrawn_replies_cannot_be_forwarded(form: ReplyForm) -> None:
    await withdraw(form)

    assert (await forward(form, 409))["code"] == "not_allowed_now"


async def test_a_mark_reaches_those_that_were_told_even_if_the_replies_are_erased(
    form: ReplyForm, unit: str, silent: str
) -> None:
    await forward(form)
    await form.reply(silent, ANSWER)
    await withdraw(form)

    await mark(form)

    (notice,) = await form.office.notices_of_kind(unit, ForwardingMarkedInError.type)
    assert "日期有误。" in notice["body"]["zh"]
    assert await form.office.notices_of_kind(silent, ForwardingMarkedInError.type) == []


@pytest.mark.parametrize("number", [0, 1, 2])
async def test_only_a_valid_record_can_be_marked(form: ReplyForm, number: int) -> None:
    await forward(form)
    await mark(form)

    assert (await mark(form, number, 409))["code"] == "forwarding_unknown"


async def test_a_marked_record_does_not_count(form: ReplyForm) -> None:
    await forward(form)

    await mark(form)

    assert (await form.office.figures())["reply_forwardings"] == 0


async def test_a_marked_record_can_be_entered_again(form: ReplyForm) -> None:
    await forward(form)
    await mark(form)

    circular = await forward(form)

    assert [record["in_error_because"] for record in circular["forwardings"]] == [
        "日期有误。",
        None,
    ]


async def test_a_forwarding_counts_on_the_day_of_sending(form: ReplyForm) -> None:
    await form.office.set_clock_offset(timedelta(days=2))

    await forward(form)

    assert (await form.office.figures(f"?to_day={day_of(form)}"))["reply_forwardings"] == 1
    assert (await form.office.figures(f"?from_day={day_of(form, 1)}"))["reply_forwardings"] == 0


@pytest.mark.parametrize("corrections", [0, 2])
async def test_one_sending_counts_once_for_a_circular_and_its_copy(
    form: ReplyForm, corrections: int
) -> None:
    office = form.office
    missed = await office.add_member()
    async with office.database.begin() as tx:
        await tx.add(missed_addressees, {"notice_id": form.notice_id, "member_id": missed})
    draft = await office.secretary.post(f"{form.path}/supplement", expect=201)
    copy = await ReplyForm.of(office, await office.act(draft, "/issue"))
    await copy.reply(missed, ANSWER)
    await forward(copy)
    for _ in range(corrections):
        form = await correct(form)

    await forward(form, sent_on=day_of(copy))

    assert (await office.figures())["reply_forwardings"] == 1
