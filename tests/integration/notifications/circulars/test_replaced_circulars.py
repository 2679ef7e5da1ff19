"""Circulars that a correction has replaced are marked in lists of notices, and need no acknowledgement."""

import pytest

from tests.support.notifications.office import NotificationsOffice


async def test_a_notice_is_marked_once_the_correction_is_issued(
    office: NotificationsOffice,
) -> None:
    member = await office.add_member()
    original = await office.issue()
    correction = await office.act(original, "/correction", {}, expect=201)
    (notice,) = await office.inbox(member)  # also fills the cache of headings
    assert not notice["is_corrected"]

    await office.act(correction, "/issue")

    for listed in (await office.inbox(member), await office.secretary.list_all("/v1/notices")):
        assert [heading["id"] for heading in listed if heading["is_corrected"]] == [notice["id"]]
    assert (await office.as_member(member).get(f"/v1/inbox/{notice['id']}"))["is_corrected"]


@pytest.mark.slow
async def test_only_the_correction_of_a_circular_awaits_acknowledgement(
    office: NotificationsOffice,
) -> None:
    member = await office.add_member()
    original = await office.issue(acknowledgement_required=True)
    draft = await office.act(original, "/correction", {}, expect=201)

    correction = await office.act(draft, "/issue")

    assert await office.numbers_in(member, "?unacknowledged=true") == [correction["number"]]
