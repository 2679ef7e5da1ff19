"""The versions of the convention and their dates (Art. 26, 31)."""

from dataclasses import replace
from datetime import date, timedelta

import pytest

from services.amendments.convention.domain.changes import (
    RepealProvision,
    ReplaceProvision,
    apply_text_changes,
)
from services.amendments.convention.domain.version import (
    Version,
    VersionHead,
    changed_in,
    check_import_dates,
    check_in_force_on,
    history,
)
from services.amendments.convention.errors import (
    BackDated,
    DatesOutOfOrder,
    InForceTooLate,
    NotYetInForce,
    ProvisionUnknown,
)
from tests.support.amendments.versions import version_in_force_on
from tests.unit.amendments.texts import a_text, wording

FIRST, TODAY = date(2002, 3, 26), date(2026, 3, 10)
ONE = Version(number=1, rulebook_version=1, text=a_text(), valid_on=FIRST, in_force_on=FIRST)


def test_version_in_force_is_the_latest_one_that_has_taken_effect() -> None:
    later = replace(ONE, number=2, in_force_on=TODAY + timedelta(days=10))
    waiting = replace(ONE, number=3, in_force_on=None)
    versions = [ONE, later, waiting]
    assert version_in_force_on(versions, TODAY + timedelta(days=9)).number == 1
    assert version_in_force_on(versions, TODAY + timedelta(days=10)).number == 2
    with pytest.raises(NotYetInForce):
        version_in_force_on(versions, FIRST - timedelta(days=1))


def test_a_version_comes_into_force_between_the_earliest_and_the_latest_day() -> None:
    check_in_force_on(TODAY, TODAY, TODAY)
    with pytest.raises(BackDated) as refusal:
        check_in_force_on(TODAY - timedelta(days=1), TODAY, TODAY)
    assert refusal.value.facts == {"earliest_on": TODAY.isoformat()}
    with pytest.raises(InForceTooLate):
        check_in_force_on(TODAY + timedelta(days=1), TODAY, TODAY)


def test_a_convention_cannot_come_into_force_before_it_is_valid() -> None:
    check_import_dates(FIRST, FIRST)
    check_import_dates(None, FIRST)
    with pytest.raises(DatesOutOfOrder):
        check_import_dates(FIRST, FIRST - timedelta(days=1))


def test_the_history_of_an_article_contains_only_versions_that_changed_it() -> None:
    two = replace(
        ONE,
        number=2,
        text=apply_text_changes(ONE.text, [ReplaceProvision("art_3", wording("新。"))]),
    )
    three = replace(two, number=3, text=apply_text_changes(two.text, [RepealProvision("art_2_2")]))
    versions = [ONE, two, three]
    assert [entry.version.number for entry in history(versions, "art_2")] == [1, 3]
    assert [entry.version.number for entry in history(versions, "art_3")] == [1, 2]
    with pytest.raises(ProvisionUnknown):
        history(versions, "art_9")


def test_a_provision_names_the_last_version_that_changed_it() -> None:
    heads = [
        VersionHead(number=1, rulebook_version=1, changed=("art_1", "art_2")),
        VersionHead(number=2, rulebook_version=1, changed=("art_2",)),
        VersionHead(number=3, rulebook_version=1, changed=("art_1", "art_3")),
    ]
    assert changed_in(heads, 2) == {"art_1": 1, "art_2": 2}
    assert changed_in(heads, 3) == {"art_1": 3, "art_2": 2, "art_3": 3}
