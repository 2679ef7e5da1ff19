"""Example values for the tests of notifications."""

from dataclasses import replace
from datetime import UTC, date, datetime, timedelta

from services.notifications.circulars.domain.circular import (
    Circular,
    CircularCategory,
    CircularContent,
)
from services.notifications.notices.domain.notice import (
    AudienceKind,
    Notice,
    NoticeAudience,
    RosterAtIssue,
    Wording,
)
from services.notifications.notices.domain.numbering import CIRCULARS, NoticeNumber
from shared.kernel.actor import Subject
from shared.kernel.rulebook import REFERENCE_RULEBOOK

NOW = datetime(2026, 3, 10, 4, 0, tzinfo=UTC)
TODAY = date(2026, 3, 10)
HOUR = timedelta(hours=1)
SECRETARY = Subject("https://issuer.example", "secretary")
CLERK = Subject("https://issuer.example", "clerk of a member")
HEAD = "a" * 64
ROSTER = RosterAtIssue(48, HEAD, latest_notice_version=40)
NUMBER = NoticeNumber(CIRCULARS, 2026, 31)

CONTENT = CircularContent(
    CircularCategory.REGULATION,
    title=Wording("关于用户信息保护的通知", "On the protection of users' information"),
    body=Wording("请各成员单位执行。", None),
    audience=NoticeAudience(AudienceKind.ALL),
    acknowledgement_required=True,
)
TO_NAMED = replace(
    CONTENT, audience=NoticeAudience(AudienceKind.MEMBERS, member_ids=("mem_1", "mem_2", "mem_3"))
)


def draft(content: CircularContent = CONTENT) -> Circular:
    """Return a draft circular."""
    return Circular("cir_1", content, created_at=NOW - HOUR, updated_at=NOW - HOUR)


def scheduled(content: CircularContent = CONTENT) -> Circular:
    """Return a circular that is scheduled for issue in an hour."""
    circular = draft(content)
    circular.schedule(NOW + HOUR, SECRETARY, NOW)
    return circular


def issue(
    circular: Circular, roster: RosterAtIssue = ROSTER, number: NoticeNumber = NUMBER
) -> Notice:
    """Issue the circular now."""
    return circular.issue(
        "ntc_1",
        number,
        SECRETARY,
        roster=roster,
        rulebook=REFERENCE_RULEBOOK,
        now=NOW,
        today=TODAY,
    )


def issued(content: CircularContent = CONTENT) -> Circular:
    """Return an issued circular."""
    circular = draft(content)
    issue(circular)
    return circular


def discarded() -> Circular:
    """Return a discarded draft circular."""
    circular = draft()
    circular.discard(NOW)
    return circular
