"""What an edition that clears a member withdraws, and which earlier editions it hides."""

from dataclasses import fields

import pytest

from services.cases.results.domain.editions import (
    ResultEdition,
    is_hidden_from_others,
    withdrawn_measure,
)
from tests.unit.cases.examples import C


def an_edition(**values):
    return ResultEdition(**{field.name: None for field in fields(ResultEdition)} | values)


EXPELS = an_edition(member_id=C, issued_measure="cancellation")
CRITICIZES = an_edition(member_id=C, issued_measure="circular")
ACCUSES = an_edition(member_id=C)
NAMES_NOBODY = an_edition()
CLEARS_BY_NAME = an_edition(cleared_member_id=C)


@pytest.mark.parametrize(
    ("newest_first", "withdrawn"),
    [
        ([], None),
        ([NAMES_NOBODY], None),
        ([EXPELS], "cancellation"),
        ([CRITICIZES, EXPELS], "circular"),
        ([NAMES_NOBODY, EXPELS], "cancellation"),
        ([ACCUSES], "none"),
    ],
)
def test_a_clearance_withdraws_the_last_sanction_that_was_published(newest_first, withdrawn):
    assert withdrawn_measure(newest_first) == withdrawn


@pytest.mark.parametrize(
    ("earlier", "latest", "is_hidden"),
    [
        (EXPELS, CRITICIZES, False),
        (EXPELS, NAMES_NOBODY, True),
        (EXPELS, CLEARS_BY_NAME, True),
        (CLEARS_BY_NAME, CLEARS_BY_NAME, False),
        (CLEARS_BY_NAME, NAMES_NOBODY, True),
        (NAMES_NOBODY, NAMES_NOBODY, False),
    ],
)
def test_an_edition_is_hidden_if_it_names_a_member_in_a_way_that_the_latest_does_not(
    earlier, latest, is_hidden
):
    assert is_hidden_from_others(earlier, latest) is is_hidden
