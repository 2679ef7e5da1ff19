"""Circulars and results that are issued while changes of the register are still on their way."""

from datetime import timedelta

import pytest

from deploy.demo.caller import path_of
from shared.contracts.cases import ResultPublished
from shared.contracts.notifications import CircularBlocked, MembersMissed
from shared.kernel.actor import Role
from tests.support.membership.register import SECTORS
from tests.support.notifications.circulars import to_sector
from tests.support.notifications.notice_events import example_event
from tests.support.notifications.public_log import deliver


async def supplement_of(office, about_id):
    (notice,) = (await office.secretary.get(f"/v1/notices?about_id={about_id}"))["items"]
    return f"/v1/notices/{notice['id']}/supplement"


async def missed_ids(office, path):
    return [one["member_id"] for one in (await office.secretary.get(path))["missed"]]


async def count_reports(office):
    query = "SELECT count(*) FROM outgoing_events WHERE type = :type"
    return await office.scalar(query, type=MembersMissed.type)


async def test_issuing_waits_for_the_given_register_version(office):
    await office.add_member()
    late, draft = office.register.accede(), await office.draft()
    current = {"register_version": office.register.version}
    assert (await office.act(draft, "/issue", current, expect=409))["code"] == "roster_not_ready"
    await office.sync_roster()
    issued = await office.act(draft, "/issue", current)
    assert issued["register_version"] == office.register.version
    assert late not in await missed_ids(office, await supplement_of(office, issued["id"]))


async def issue_with_a_reply_slip_and_a_file(office):
    draft = await office.draft(reply_slip="是否参加：参加/不参加")
    await office.secretary.post(f"{path_of(draft)}/documents?title=a.pdf", content=b"a", expect=201)
    return await office.act(await office.secretary.get(path_of(draft)), "/issue")


async def miss_two_members(office):
    """Issue a circular, and only then receive two earlier accessions, in two batches. Return it and these members.

    The register's clock stands still until it is advanced, so all accessions but the last predate the circular.
    """
    await office.add_member()
    first = office.register.accede()
    circular = await issue_with_a_reply_slip_and_a_file(office)
    await office.receive_changes()

    second, gone = office.register.accede(), office.register.accede()
    office.register.end(gone)  # not missed, because it has left
    office.register.now += timedelta(hours=1)
    office.register.accede()  # not missed, because it joined after the circular
    await office.receive_changes()
    return circular, [first, second]


async def assert_the_missed_members_are_reported_once_and_not_to_registrars(office, path, missed):
    assert await missed_ids(office, path) == missed
    assert await count_reports(office) == 1, "the second batch causes no second report"
    await office.app.as_("registrar", Role.REGISTRAR).get(path, expect=404)


async def assert_only_a_discarded_copy_can_be_drafted_again(office, path):
    """Return the second draft."""
    await office.act(await office.secretary.post(path, expect=201), "/discarding")
    copy = await office.secretary.post(path, expect=201)
    assert (await office.secretary.post(path, expect=409))["code"] == "nobody_missed"
    return copy


async def assert_the_copy_sends_the_same_content_to_the_missed_members(
    office, copy, circular, missed
):
    assert copy["audience"]["members"] == missed
    assert (copy["body"], copy["reply_slip"]) == (circular["body"], circular["reply_slip"])
    assert len((await office.secretary.get(f"{path_of(copy)}/documents"))["items"]) == 1
    await office.act(copy, "/issue")


async def test_the_secretary_is_told_of_missed_members_and_can_send_them_one_copy(office):
    circular, missed = await miss_two_members(office)
    path = await supplement_of(office, circular["id"])

    await assert_the_missed_members_are_reported_once_and_not_to_registrars(office, path, missed)
    copy = await assert_only_a_discarded_copy_can_be_drafted_again(office, path)
    await assert_the_copy_sends_the_same_content_to_the_missed_members(
        office, copy, circular, missed
    )


@pytest.mark.parametrize("is_in_sector", [True, False])
async def test_a_circular_to_a_sector_misses_only_its_members(office, is_in_sector):
    await office.add_member(SECTORS[0])
    office.register.accede(None, SECTORS[0 if is_in_sector else 1])
    await office.issue(audience=to_sector(SECTORS[0]))
    await office.receive_changes()
    assert await count_reports(office) == is_in_sector


async def test_a_published_result_can_be_sent_to_the_members_that_it_missed(office):
    await office.add_member()
    late = office.register.accede()
    await deliver(office, result := example_event(ResultPublished, late))
    await office.receive_changes()
    copy = await office.secretary.post(await supplement_of(office, result.aggregate_id), expect=201)
    assert copy["audience"]["members"] == [late]
    assert copy["body"]["zh"].endswith(f"/zh/case-results/{result.number}")


async def files_of(office, circular):
    return (await office.secretary.get(f"{path_of(circular)}/documents"))["items"]


async def withdraw(office, path):
    pending = await office.secretary.post(f"{path}/blocking", {"reasons": "误发。"}, expect=202)
    await office.app.as_("registrar", Role.REGISTRAR).approve(pending)


async def assert_each_recipient_is_told_of_the_file_and_of_the_text(office, recipients):
    """``recipients`` are pairs of a circular's id and a member's id."""
    query = "SELECT json_agg(CAST(body AS json) -> 'data') FROM outgoing_events WHERE type = :type"
    events = await office.scalar(query, type=CircularBlocked.type)
    told = sorted(
        (event["circular_id"], unit["member_id"]) for event in events for unit in event["members"]
    )
    assert told == sorted(recipients * 2)


async def issue_a_payroll_and_copy_it_for_a_missed_member(office):
    """Return the original, a discarded copy, the issued copy and the draft of that copy's correction."""
    draft = await office.draft(body={"zh": "工资表"})
    await office.secretary.post(f"{path_of(draft)}/documents?title=a.pdf", content=b"a", expect=201)
    original = await office.act(await office.secretary.get(path_of(draft)), "/issue")
    await office.receive_changes()

    path = await supplement_of(office, original["id"])
    discarded = await office.act(await office.secretary.post(path, expect=201), "/discarding")
    copy = await office.act(await office.secretary.post(path, expect=201), "/issue")
    return original, discarded, copy, await office.act(copy, "/correction", expect=201)


async def withdraw_the_file_and_the_text(office, circular):
    (file,) = await files_of(office, circular)
    await withdraw(office, f"{path_of(circular)}/documents/{file['id']}")
    await withdraw(office, path_of(circular))


@pytest.mark.parametrize(
    "withdraws_copy",
    [
        pytest.param(False, id="from the original"),
        pytest.param(True, id="from the copy", marks=pytest.mark.slow),
    ],
)
async def test_withdrawn_content_is_erased_from_all_copies_and_their_recipients_are_told(
    office, withdraws_copy
):
    early, late = await office.add_member(), office.register.accede()
    original, discarded, copy, correction = await issue_a_payroll_and_copy_it_for_a_missed_member(
        office
    )

    await withdraw_the_file_and_the_text(office, copy if withdraws_copy else original)

    for circular in (original, copy, correction, discarded):
        assert await files_of(office, circular) == []
        assert "工资表" not in str(await office.secretary.get(path_of(circular)))
    await assert_each_recipient_is_told_of_the_file_and_of_the_text(
        office, [(original["id"], early), (copy["id"], late)]
    )


async def test_refusal_to_copy_a_withdrawn_text_has_its_checksum(office):
    await office.add_member()
    office.register.accede()
    circular = await office.issue()
    await office.receive_changes()
    await withdraw(office, path_of(circular))

    refusal = await office.secretary.post(await supplement_of(office, circular["id"]), expect=409)
    (block,) = (await office.secretary.get(path_of(circular)))["blocked"]
    assert refusal.get("sha256") == block["sha256"], refusal


@pytest.mark.slow
async def test_a_copy_of_one_circular_does_not_count_for_another_that_the_member_missed(office):
    await office.add_member()
    late = office.register.accede()
    copied, other = await office.issue(), await office.issue()
    await office.receive_changes()

    await office.secretary.post(await supplement_of(office, copied["id"]), expect=201)

    (missed,) = (await office.secretary.get(await supplement_of(office, other["id"])))["missed"]
    assert (missed["member_id"], missed["circular_id"]) == (late, None)
