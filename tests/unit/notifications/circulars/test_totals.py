"""Reply totals add up the groups of replies, and are broken down by the first answer."""

import pytest

from services.notifications.circulars.domain.totals import (
    AnswerCount,
    ReplyGroup,
    leading_choice,
    totals_by_first_answer,
    totals_of,
)
from services.notifications.notices.domain.reply_slip import parse_questions

QUESTIONS = parse_questions("Attending: yes/no/maybe\nRooms: number") or ()
GROUPS = [
    ReplyGroup(
        "no", 1, 0, 0, [AnswerCount("Attending", "no", 1, 0), AnswerCount("Rooms", None, 1, 4)]
    ),
    ReplyGroup(
        "yes", 2, 0, 0, [AnswerCount("Attending", "yes", 2, 0), AnswerCount("Rooms", None, 2, 3)]
    ),
]


def test_the_overall_totals_include_options_that_were_never_chosen() -> None:
    attending, rooms = totals_of(QUESTIONS, GROUPS).questions
    assert (attending.options, attending.sum) == ({"yes": 2, "no": 1, "maybe": 0}, None)
    assert (rooms.answered, rooms.sum) == (3, 7)


def test_the_breakdown_lists_the_chosen_options_in_the_order_of_the_form() -> None:
    found = totals_by_first_answer(QUESTIONS, GROUPS)
    assert [(option, one.questions[0].sum) for option, one in found.items()] == [
        ("yes", 3),
        ("no", 4),
    ]


@pytest.mark.parametrize("slip", ["", "Name\nAttending: yes/no", "each person\nAttending: yes/no"])
def test_only_a_first_question_that_is_answered_once_is_a_leading_choice(slip: str) -> None:
    assert leading_choice(parse_questions(slip) or ()) is None
