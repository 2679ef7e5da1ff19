"""What a change of the register's past makes false in a bulletin, and the erratum that says so."""

from dataclasses import replace
from datetime import date

import pytest

from services.membership.bulletins.domain.editions import Movement, MovementKind
from services.membership.bulletins.domain.errata import Misstatement, erratum_text, misstatements_in
from services.membership.endings.domain.expelling import annul, expel
from services.membership.register.domain.particulars import ParticularsRow
from services.membership.register.domain.period import AnnulmentOutcome, CancellationAnnulment
from tests.unit.membership.examples import (
    DAY,
    NOW,
    PARTICULARS,
    TODAY,
    cancellation,
    member,
    moment,
)

JOINED_ON = date(2026, 3, 1)
NAME = PARTICULARS.legal_name_en


def listed(kind, on):
    return Movement(1, kind, on, "mem_1", PARTICULARS.legal_name_zh, NAME)


EXPULSION = listed(MovementKind.CEASED, TODAY)


@pytest.fixture
def expelled():
    """A member that joined on 1 March, and was expelled on 10 March."""
    unit = member(NOW - 9 * DAY)
    unit.particulars = [ParticularsRow(JOINED_ON, None, PARTICULARS)]
    expel(unit, "end_1", cancellation(), moment(NOW, 2))
    return unit


def lift(unit, outcome, readmitted_from=None):
    annulment = CancellationAnnulment("cas_1", outcome, readmitted_from)
    annul(unit, annulment, "per_2", moment(NOW + 5 * DAY, 3))


def false_kinds(movement, unit, rejected_names=()):
    return [wrong.kind for wrong in misstatements_in(movement, unit, rejected_names)]


@pytest.mark.parametrize("movement", [listed(MovementKind.JOINED, JOINED_ON), EXPULSION])
def test_a_change_that_the_register_still_has_is_true(expelled, movement):
    assert false_kinds(movement, expelled) == []


def test_an_expulsion_that_is_lifted_from_the_start_is_false(expelled):
    lift(expelled, AnnulmentOutcome.NEVER_CEASED)

    assert false_kinds(EXPULSION, expelled) == ["leaving"]


def test_an_expulsion_stays_true_after_a_readmission(expelled):
    lift(expelled, AnnulmentOutcome.READMITTED, TODAY + 3 * DAY)

    assert false_kinds(EXPULSION, expelled) == []


def test_a_wrong_day_of_joining_comes_with_the_right_one(expelled):
    (wrong,) = misstatements_in(listed(MovementKind.JOINED, JOINED_ON + DAY), expelled, ())

    assert (wrong.kind, wrong.joined_on) == ("start", JOINED_ON)


@pytest.mark.parametrize(("rejected", "expected"), [({"Ministry"}, ["name"]), (set(), [])])
def test_a_name_that_the_register_lacks_is_false_only_if_it_was_rejected(
    expelled, rejected, expected
):
    renaming = replace(listed(MovementKind.RENAMED, TODAY), legal_name_en="Ministry")

    assert false_kinds(renaming, expelled, rejected) == expected


def test_the_erratum_to_a_lifted_expulsion_does_not_say_why_the_member_had_left(expelled):
    lift(expelled, AnnulmentOutcome.NEVER_CEASED)

    text = erratum_text(expelled, [], [Misstatement("leaving", EXPULSION)])

    assert text.en == f"{NAME} did not leave on 2026-03-10. It has been a member all along."


def test_what_was_false_before_a_change_gets_no_second_erratum(expelled):
    known = [Misstatement("leaving", EXPULSION)]

    assert erratum_text(expelled, known, known) is None


def test_a_day_of_joining_that_is_right_again_is_confirmed(expelled):
    joining = listed(MovementKind.JOINED, JOINED_ON)
    corrected = Misstatement("start", joining, joined_on=JOINED_ON - DAY)

    text = erratum_text(expelled, [corrected], [])

    assert text.en == f"{NAME} did join on 2026-03-01, as first published."
    assert "确为2026年3月1日" in text.zh


def test_the_erratum_to_a_rejected_name_says_that_it_was_never_the_members(expelled):
    names = replace(PARTICULARS, legal_name_en="Example Co., Ltd.")
    expelled.particulars = [ParticularsRow(JOINED_ON, None, names)]
    wrong = Misstatement("name", listed(MovementKind.RENAMED, TODAY), name="Ministry")

    text = erratum_text(expelled, [], [wrong])

    assert text.en == "“Ministry” was not accepted, and was never the name of Example Co., Ltd."
