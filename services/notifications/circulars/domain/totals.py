"""Totals of the replies to a circular, overall and for each option of its first question."""

from collections import Counter, defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from decimal import Decimal

from shared.slips.lines import CHOICE_SEPARATOR, AnswerKind, ReplySlipQuestion


@dataclass(frozen=True, slots=True)
class AnswerCount:
    """The number of answers to a question, or of equal answers to a choice.

    ``option`` is that answer, which can join several options. ``sum`` is 0 unless the answers are numbers.
    """

    question: str
    option: str | None
    count: int
    sum: Decimal


@dataclass(frozen=True, slots=True)
class ReplyGroup:
    """The counts for all replies that gave the same answer to the ``leading_choice``."""

    first_answer: str | None
    replied: int
    people: int
    files: int
    answers: Sequence[AnswerCount]


@dataclass(frozen=True, slots=True)
class QuestionTotal:
    """The totals for one question. ``options`` maps each option of a choice to the number of times it was chosen."""

    question: ReplySlipQuestion
    answered: int
    sum: int | None
    decimal_sum: Decimal | None
    options: dict[str, int]


@dataclass(frozen=True, slots=True)
class ReplySlipTotals:
    """The totals of a set of replies. ``people`` counts the rows that answer a repeated question."""

    replied: int
    people: int
    files: int
    questions: list[QuestionTotal]


def leading_choice(questions: Sequence[ReplySlipQuestion]) -> ReplySlipQuestion | None:
    """Return the first question if each member chooses exactly one of its options, such as whether it will attend."""
    first = next(iter(questions), None)
    if first and first.kind is AnswerKind.CHOICE and not (first.repeated or first.multiple):
        return first
    return None


def totals_of(
    questions: Sequence[ReplySlipQuestion], groups: Sequence[ReplyGroup]
) -> ReplySlipTotals:
    """Add up the counts of ``groups`` of replies to a circular. Unanswered questions and options get a count of 0."""
    answered = Counter[str]()
    sums = defaultdict[str, Decimal](Decimal)
    chosen = Counter[tuple[str, str]]()
    for group in groups:
        for answer in group.answers:
            answered[answer.question] += answer.count
            sums[answer.question] += answer.sum
            # An answer to a multiple-choice question holds all its chosen options in one string.
            for option in (answer.option or "").split(CHOICE_SEPARATOR):
                chosen[answer.question, option] += answer.count

    return ReplySlipTotals(
        replied=sum(group.replied for group in groups),
        people=sum(group.people for group in groups),
        files=sum(group.files for group in groups),
        questions=[
            QuestionTotal(
                question,
                answered=answered[question.text],
                sum=int(sums[question.text]) if question.kind is AnswerKind.NUMBER else None,
                decimal_sum=sums[question.text] if question.kind is AnswerKind.DECIMAL else None,
                options={option: chosen[question.text, option] for option in question.options},
            )
            for question in questions
        ],
    )


def totals_by_first_answer(
    questions: Sequence[ReplySlipQuestion], groups: Sequence[ReplyGroup]
) -> dict[str, ReplySlipTotals]:
    """Return the other questions' totals for each answer given to the first question, if that is single-choice.

    A member that declines an invitation may leave names in the form, so the overall totals can overstate attendance.
    """
    choice = leading_choice(questions)
    if choice is None:
        return {}

    by_option = {group.first_answer: group for group in groups}
    return {
        option: totals_of(questions[1:], [by_option[option]])
        for option in choice.options
        if option in by_option
    }
