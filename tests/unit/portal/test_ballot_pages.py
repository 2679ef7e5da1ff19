"""The picture of a ballot, and rules in words."""

import re

import pytest

from services.portal.client.lookups import Ratio, Term
from services.portal.views.proposals.squares import MAX_SQUARES, Grid
from services.portal.web.rules import describe_rule


def squares_in(path: str) -> int:
    return sum(map(int, re.findall(r"v(\d+)", path)))


@pytest.mark.parametrize("members", [1, 6, 60, 61, MAX_SQUARES])
def test_each_member_has_one_square(members: int) -> None:
    grid, half = Grid(members), members // 2
    assert squares_in(grid.path(0, half)) == half
    assert squares_in(grid.path(half, members)) == members - half
    assert grid.rows * grid.columns >= members


def test_a_square_stands_for_several_members_of_a_large_association() -> None:
    grid = Grid(10_000)
    assert (grid.per_square, squares_in(grid.path(0, 10_000))) == (4, 2500)


def test_the_line_has_a_step_if_the_threshold_is_inside_a_column() -> None:
    grid = Grid(60)
    assert (grid.line_after(45), grid.line_after(40)) == ("M15 -.4V3.4", "M14 -.4V1H13V3.4")


@pytest.mark.parametrize(
    ("key", "value", "words"),
    [
        ("amendment.adoption", (2, 3, True), "at least 2/3 of all members"),
        ("amendment.adoption", (1, 2, False), "more than 1/2 of all members"),
        ("annex.initiative", (0, 1, False), "one member is enough"),
        ("ballot.reminder_share", (1, 2, True), "after 1/2 of the period"),
        ("organ.four_eyes", (2, 2, True), "on"),
        ("organ.four_eyes", (1, 2, True), "off"),
        ("holidays.CN", (0, 0), "off"),
        ("keeping.contacts", (0, 0), "not set"),
        ("ballot.notice_term", (0, 0), "0 days"),
        ("ballot.voting_term", (1, 15), "1 month and 15 days"),
    ],
)
def test_a_rule_is_put_into_words(key: str, value: tuple[int, ...], words: str) -> None:
    model = Ratio if len(value) == 3 else Term
    assert describe_rule(key, model(**dict(zip(model.model_fields, value, strict=False)))) == words
