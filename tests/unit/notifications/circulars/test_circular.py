"""Drafting, scheduling, issuing and correcting circulars (Art. 19)."""

from collections.abc import Callable
from copy import deepcopy
from dataclasses import replace
from datetime import date, datetime

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.notifications.circulars.domain.circular import Circular, CircularCategory
from services.notifications.circulars.domain.lifecycle import (
    CIRCULAR,
    CircularAction,
    CircularStatus,
)
from services.notifications.circulars.errors import (
    AlreadyCorrected,
    AudienceKindFixed,
    CorrectionOpen,
    IssueTimeNotAhead,
    NamedUnitsNotMembers,
    RosterNotReady,
)
from services.notifications.notices.domain.notice import (
    CIRCULAR_ISSUED,
    AudienceKind,
    NoticeAudience,
    Wording,
)
from shared.kernel.errors import Refusal
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Basis
from tests.support.postgres import ZONE
from tests.unit.notifications.examples import (
    CONTENT,
    HEAD,
    HOUR,
    NOW,
    NUMBER,
    ROSTER,
    SECRETARY,
    TO_NAMED,
    TODAY,
    discarded,
    draft,
    issue,
    issued,
    scheduled,
)

STAGES: dict[CircularStatus, Callable[[], Circular]] = {
    CircularStatus.DRAFT: draft,
    CircularStatus.SCHEDULED: scheduled,
    CircularStatus.ISSUED: issued,
    CircularStatus.DISCARDED: discarded,
}
ACTIONS: dict[CircularAction, Callable[[Circular], object]] = {
    CircularAction.DRAFT: lambda c: c.edit(TO_NAMED, NOW),
    CircularAction.SCHEDULING: lambda c: c.schedule(NOW + 2 * HOUR, SECRETARY, NOW),
    CircularAction.UNSCHEDULING: lambda c: c.unschedule(NOW),
    CircularAction.ISSUE: issue,
    CircularAction.CORRECTION: lambda c: c.open_correction("cir_2", NOW, ZONE),
    CircularAction.REMINDER: lambda c: c.remind(NOW),
    CircularAction.BLOCKING: lambda c: c.begin_blocking(NOW),
    CircularAction.DISCARDING: lambda c: c.discard(NOW),
}
"""The actions that need no replies. ``test_forwarding.py`` has the others."""


def test_allowed_actions_of_each_status() -> None:
    assert {status.value: CIRCULAR.allowed(status) for status in CircularStatus} == {
        "draft": ["draft", "scheduling", "issue", "discarding"],
        "scheduled": ["scheduling", "unscheduling", "issue"],
        "issued": [
            "correction",
            "reminder",
            "blocking",
            "forwarding",
            "forwarding-in-error",
            "copy",
        ],
        "discarded": [],
    }


@pytest.mark.parametrize("action", ACTIONS)
@pytest.mark.parametrize("status", CircularStatus)
def test_action_follows_the_lifecycle_or_changes_nothing(
    status: CircularStatus, action: CircularAction
) -> None:
    circular = STAGES[status]()
    before = deepcopy(circular)
    if action in CIRCULAR.allowed(status):
        ACTIONS[action](circular)
        assert circular.status is CIRCULAR.after(status, action)
        assert circular.version == before.version + 1
        assert circular.updated_at == NOW
    else:
        with pytest.raises(NotAllowedNow):
            ACTIONS[action](circular)
        assert circular == before


@given(st.lists(st.sampled_from(list(ACTIONS)), max_size=12), st.booleans())
def test_action_is_either_refused_without_a_change_or_allowed_and_makes_one_new_version(
    actions: list[CircularAction], roster_is_ready: bool
) -> None:
    circular = draft()
    roster = ROSTER if roster_is_ready else replace(ROSTER, register_version=0)
    perform = dict(ACTIONS)
    perform[CircularAction.ISSUE] = lambda c: issue(c, roster)

    for action in actions:
        before = deepcopy(circular)
        try:
            perform[action](circular)
        except Refusal:
            assert circular == before
        else:
            assert action.value in before.allowed_actions({"secretary"})
            assert circular.version == before.version + 1


def test_issue_sets_number_and_register_version() -> None:
    circular = draft()

    issue(circular)

    assert circular.number == "C-2026-031"
    assert circular.issued_at == NOW
    assert circular.register_version == 48


def test_issue_returns_a_notice_that_matches_the_circular() -> None:
    circular = draft()

    notice = issue(circular)

    assert notice.kind == CIRCULAR_ISSUED
    assert notice.about_id == circular.id
    assert notice.number == "C-2026-031"
    assert (notice.register_version, notice.register_head) == (48, HEAD)
    assert notice.audience == CONTENT.audience
    assert notice.link == "/v1/circulars/cir_1"
    assert (notice.title, notice.body) == (CONTENT.title, CONTENT.body)


def test_acknowledgement_deadline_names_its_rule() -> None:
    """The time limit is 10 days, not counting the day of issue."""
    deadline = issue(draft()).acknowledge_by
    assert deadline is not None
    assert deadline.on == date(2026, 3, 20)
    assert deadline.basis == Basis("circular.acknowledgement_term", "19", 1)


def test_no_deadline_without_required_acknowledgement() -> None:
    assert issue(draft(replace(CONTENT, acknowledgement_required=False))).acknowledge_by is None


@pytest.mark.parametrize("category", CircularCategory)
def test_circulars_cannot_be_muted(category: CircularCategory) -> None:
    notice = issue(draft(replace(CONTENT, category=category)))
    assert notice.category.value == category.value
    assert notice.category.is_mandatory


def test_circular_cannot_be_issued_with_an_empty_roster() -> None:
    with pytest.raises(RosterNotReady):
        issue(draft(), replace(ROSTER, register_version=0, latest_notice_version=0))


def test_circular_cannot_be_issued_while_the_roster_is_behind_an_earlier_notice() -> None:
    """A roster that is being rebuilt is missing members, and an issued circular cannot be recalled."""
    with pytest.raises(RosterNotReady):
        issue(draft(), replace(ROSTER, register_version=39, latest_notice_version=40))
    assert issue(draft(), replace(ROSTER, register_version=40, latest_notice_version=40))


def test_error_has_pointers_to_named_units_that_are_not_members() -> None:
    circular = draft(TO_NAMED)
    with pytest.raises(NamedUnitsNotMembers) as refused:
        issue(circular, replace(ROSTER, absent=(0, 2)))
    assert [error["pointer"] for error in refused.value.errors] == [
        "/audience/members/0",
        "/audience/members/2",
    ]
    assert circular.status is CircularStatus.DRAFT


@pytest.mark.parametrize("late", [NOW, NOW - HOUR])
def test_issue_time_must_be_in_the_future(late: datetime) -> None:
    with pytest.raises(IssueTimeNotAhead):
        draft().schedule(late, SECRETARY, NOW)


def test_scheduling_records_the_user_until_it_is_cancelled() -> None:
    circular = scheduled()
    assert (circular.issue_at, circular.ordered_by) == (NOW + HOUR, SECRETARY)
    circular.unschedule(NOW)
    assert (circular.issue_at, circular.ordered_by) == (None, None)


def test_failed_scheduled_issue_leaves_a_draft_with_the_error_code() -> None:
    circular = scheduled(TO_NAMED)
    circular.unschedule(NOW, refused="named_units_not_members")
    assert circular.status is CircularStatus.DRAFT
    assert circular.scheduling_refused == "named_units_not_members"
    circular.schedule(NOW + HOUR, SECRETARY, NOW)
    assert circular.scheduling_refused is None


def test_preview_matches_the_notice() -> None:
    preview = draft().preview(
        register_version=48, reach=7, rulebook=REFERENCE_RULEBOOK, today=TODAY
    )
    notice = issue(draft())
    assert (preview.title, preview.body, preview.acknowledge_by) == (
        notice.title,
        notice.body,
        notice.acknowledge_by,
    )
    assert preview.reach == 7


def test_issued_circular_has_no_preview() -> None:
    with pytest.raises(NotAllowedNow):
        issued().preview(register_version=48, reach=7, rulebook=REFERENCE_RULEBOOK, today=TODAY)


def test_title_of_a_correction_has_the_date_of_the_corrected_circular() -> None:
    circular = issued()
    correction = circular.open_correction("cir_2", NOW, ZONE)
    assert (correction.corrects, correction.status) == ("cir_1", CircularStatus.DRAFT)
    assert correction.content == circular.content
    notice = issue(correction, number=NUMBER.next())
    assert notice.number == "C-2026-032"
    assert notice.title == Wording(
        "更正2026年3月10日的通知：关于用户信息保护的通知",
        "Correction of the circular of 10 March 2026: On the protection of users' information",
    )


def test_title_of_a_correction_has_the_document_number_and_a_replaced_title() -> None:
    original = replace(issued(replace(CONTENT, title=Wording("旧", "Old"))), document_number="A/1")
    correction = original.open_correction("cir_2", NOW, ZONE)
    correction.content = replace(CONTENT, title=Wording("新", "New"))
    assert correction.notice_title(original) == Wording(
        "更正A/1《旧》：新", "Correction of circular A/1 “Old”: New"
    )


def test_correction_of_an_untranslated_title_is_untranslated() -> None:
    circular = issued(replace(CONTENT, title=Wording("通知", None)))
    assert circular.open_correction("cir_2", NOW, ZONE).notice_title(circular) == Wording(
        "更正2026年3月10日的通知：通知", None
    )


def test_blocking_the_text_of_a_scheduled_circular_reverts_it_to_a_draft() -> None:
    circular = scheduled()
    circular.block_text("误发。", NOW)
    assert circular.status is CircularStatus.DRAFT
    assert circular.scheduling_refused == "content_blocked"


def test_second_open_correction_is_refused() -> None:
    circular = issued()
    circular.open_correction("cir_2", NOW, ZONE)
    assert circular.allowed_actions({"secretary"}) == ["reminder", "blocking", "copy"]
    with pytest.raises(CorrectionOpen) as refused:
        circular.open_correction("cir_3", NOW, ZONE)
    assert refused.value.facts == {"correction_id": "cir_2"}


def test_another_correction_is_possible_after_discarding_one() -> None:
    circular = issued()
    circular.open_correction("cir_2", NOW, ZONE)
    circular.record_correction_discarded(NOW)
    assert circular.open_correction("cir_3", NOW, ZONE).corrects == "cir_1"


def test_corrected_circular_cannot_be_corrected_again() -> None:
    circular = issued()
    circular.open_correction("cir_2", NOW, ZONE)
    successors = [circular.corrected_by]
    circular.record_correction_issued(NOW)
    successors.append(circular.corrected_by)
    assert successors == [None, "cir_2"]
    with pytest.raises(AlreadyCorrected):
        circular.open_correction("cir_3", NOW, ZONE)


def test_correction_cannot_change_the_kind_of_audience() -> None:
    correction = issued().open_correction("cir_2", NOW, ZONE)
    sector = replace(CONTENT, audience=NoticeAudience(AudienceKind.SECTOR, sector="venue_operator"))
    with pytest.raises(AudienceKindFixed):
        correction.edit(sector, NOW)
    correction.edit(replace(CONTENT, body=Wording("已更正。", None)), NOW)
    assert correction.content.body == Wording("已更正。", None)


def test_correction_can_change_the_sector() -> None:
    """This corrects a circular that went to the wrong sector."""
    sector = replace(CONTENT, audience=NoticeAudience(AudienceKind.SECTOR, sector="venue_operator"))
    correction = issued(sector).open_correction("cir_2", NOW, ZONE)
    other = replace(CONTENT, audience=NoticeAudience(AudienceKind.SECTOR, sector="product_maker"))
    correction.edit(other, NOW)
    assert correction.content.audience.sector == "product_maker"
