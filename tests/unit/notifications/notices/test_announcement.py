"""Notices made from events: their register version, and when they have to wait for the roster."""

from dataclasses import replace

import pytest

from services.notifications.notices.domain.announcement import Announcement, notice_of_announcement
from services.notifications.notices.domain.notice import (
    EVERY_MEMBER,
    Notice,
    NoticeCategory,
    RosterAtIssue,
    Wording,
)
from services.notifications.notices.errors import RosterBehind
from shared.kernel.text import Text
from tests.unit.notifications.examples import HEAD, NOW

RESULT = Announcement(
    kind="amendments.ballot.determined.v1",
    about_id="bal_1",
    category=NoticeCategory.BALLOT,
    series="R",
    number=None,
    title=Text("表决结果认定", "Result determined"),
    body=Text("依解释认定。", "By an interpretation."),
    link="/v1/ballots/bal_1",
    audience=EVERY_MEMBER,
    waits_for=0,
)


def notice_at(
    version: int, announcement: Announcement = RESULT, latest_notice_version: int = 0
) -> Notice:
    roster = RosterAtIssue(version, HEAD, latest_notice_version=latest_notice_version)
    return notice_of_announcement(
        "ntc_1", announcement, event_id="evt_1", number="R-2026-001", roster=roster, now=NOW
    )


def test_notice_goes_to_the_members_at_its_issue() -> None:
    notice = notice_at(48)
    assert (notice.kind, notice.about_id, notice.link) == (
        RESULT.kind,
        RESULT.about_id,
        RESULT.link,
    )
    assert notice.title == Wording("表决结果认定", "Result determined")
    assert (notice.register_version, notice.register_head) == (48, HEAD)
    assert (notice.number, notice.issued_at, notice.acknowledge_by) == ("R-2026-001", NOW, None)


def test_notice_waits_for_the_register_version_of_its_event() -> None:
    waiting = replace(RESULT, waits_for=49)
    with pytest.raises(RosterBehind):
        notice_at(48, waiting)
    assert notice_at(49, waiting)


def test_notice_waits_while_the_roster_is_rebuilt() -> None:
    with pytest.raises(RosterBehind):
        notice_at(47, latest_notice_version=48)


def test_notice_numbered_by_this_service_waits_for_the_first_member() -> None:
    """Notices without such a number do not wait: a convention can be imported before there is a member."""
    with pytest.raises(RosterBehind):
        notice_at(0)
    assert notice_at(0, replace(RESULT, series=""))
