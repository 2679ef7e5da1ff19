"""The names that a member has on documents."""

from dataclasses import replace
from datetime import UTC, datetime

from services.membership.members.domain.declared_names import DeclaredName, NameStatus
from services.membership.names.domain import (
    CorrectedDetail,
    RecordedName,
    corrected_details,
    names_for_documents,
)

FIRST, SECOND, THIRD = (datetime(2026, 10, day, tzinfo=UTC) for day in (1, 2, 3))
ORIGINAL = RecordedName("旧名", "Old", FIRST)


def declared(status, at, zh=None, en=None):
    return DeclaredName("nam_1", "mem_1", zh, en, at.date(), at, NameStatus(status))


def test_a_rejected_name_is_skipped_only_in_its_language():
    recorded = [ORIGINAL, RecordedName("新名", "Old", SECOND), RecordedName("新名", "New", THIRD)]
    checks = [declared("rejected", SECOND, zh="新名"), declared("unchecked", THIRD, en="New")]

    expected = RecordedName("旧名", "New", THIRD, NameStatus.UNCHECKED)
    assert names_for_documents(recorded, checks) == [ORIGINAL, expected]


def test_a_rejected_name_that_a_registrar_enters_later_counts_only_from_then():
    entered = RecordedName("新名", "Old", THIRD)
    recorded = [ORIGINAL, RecordedName("新名", "Old", SECOND), entered]
    checks = [declared("rejected", SECOND, zh="新名"), declared("confirmed", THIRD, zh="新名")]

    assert names_for_documents(recorded, checks) == [ORIGINAL, entered]


def test_the_documents_that_got_a_rejected_name_are_marked_from_the_rejection():
    recorded = [ORIGINAL, RecordedName("新名", "Old", SECOND), RecordedName("旧名", "Old", THIRD)]
    rejection = replace(declared("rejected", SECOND, zh="新名"), decided_at=THIRD)

    corrected = corrected_details(recorded, [rejection])

    assert corrected == [CorrectedDetail("legal_name_zh", SECOND, THIRD, THIRD)]


def test_an_accepted_change_of_name_corrects_no_document():
    recorded = [ORIGINAL, RecordedName("新名", "Old", SECOND)]

    assert corrected_details(recorded, [declared("confirmed", SECOND, zh="新名")]) == []


def test_the_documents_that_got_a_wrong_identifier_are_marked():
    wrong = replace(ORIGINAL, identifier="wrong")
    recorded = [
        wrong,
        replace(wrong, recorded_at=SECOND),
        replace(ORIGINAL, identifier="right", recorded_at=THIRD),
    ]

    assert corrected_details(recorded, []) == [CorrectedDetail("identifier", FIRST, THIRD, THIRD)]
