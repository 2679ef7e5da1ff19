"""Response models for the totals of the replies to a circular."""

from collections.abc import Sequence
from typing import Annotated, Any, Self

from pydantic import Field

from services.notifications.circulars.domain.totals import (
    QuestionTotal,
    ReplyGroup,
    ReplySlipTotals,
    totals_by_first_answer,
    totals_of,
)
from shared.http.responses.views import View, response_example
from shared.slips.lines import AnswerKind

UnansweredCount = Annotated[
    int,
    Field(
        description="How many of the `outstanding` addressees have no reply on file. The others replied before a correction, and must confirm it or answer again."
    ),
]
AnswerAgainCount = Annotated[
    int,
    Field(
        description="How many of the `outstanding` addressees replied before a correction, and must answer again."
    ),
]


class OptionCountOut(View):
    """The number of times that an option was chosen."""

    option: str
    count: int


class QuestionTotalOut(View):
    """The totals for one question of a reply slip."""

    text: str
    kind: AnswerKind
    repeated: bool
    multiple: bool
    answered: Annotated[
        int, Field(description="The number of answers. A repeated question has one per row.")
    ]
    sum: Annotated[
        int | None,
        Field(
            description="The sum of the answers. Null unless the question has the kind `number`.",
            json_schema_extra={"format": "int64"},
        ),
    ]
    options: Annotated[
        list[OptionCountOut],
        Field(
            description="Empty unless the question is a choice. With `multiple`, the counts can add up to more than `answered`."
        ),
    ]
    decimal_sum: Annotated[
        str | None,
        Field(
            description="The exact sum of the answers, such as `321.8`. Null unless the question has the kind `decimal`."
        ),
    ]

    @classmethod
    def of(cls, total: QuestionTotal) -> Self:
        options = [
            OptionCountOut(option=option, count=count) for option, count in total.options.items()
        ]
        return cls.from_row(
            total.question,
            answered=total.answered,
            sum=total.sum,
            options=options,
            decimal_sum=None if total.decimal_sum is None else f"{total.decimal_sum:f}",
        )


class _TotalsOut(View):
    replied: Annotated[int, Field(description="The number of replies.")]
    people: Annotated[
        int,
        Field(
            description="The number of people or comments listed: the rows that answer at least one repeated question."
        ),
    ]
    files: Annotated[int, Field(description="The number of files attached to the replies.")]
    questions: list[QuestionTotalOut]

    @classmethod
    def from_totals(cls, totals: ReplySlipTotals, **more: Any) -> Self:
        questions = [QuestionTotalOut.of(total) for total in totals.questions]
        return cls.from_row(totals, questions=questions, **more)


class OptionTotalsOut(_TotalsOut):
    """The totals of the replies that chose `option` in the first question. `questions` omits that question."""

    option: str


_ATTENDANCE = {
    "text": "是否参加",
    "kind": "choice",
    "repeated": False,
    "multiple": False,
    "answered": 12,
    "sum": None,
    "decimal_sum": None,
    "options": [{"option": "参加", "count": 12}, {"option": "不参加", "count": 0}],
}
_NAMES = _ATTENDANCE | {
    "text": "姓名",
    "kind": "text",
    "repeated": True,
    "answered": 19,
    "options": [],
}
_COUNTS = {"replied": 12, "people": 19, "files": 0}


class ReplyTotalsOut(_TotalsOut):
    """The totals of all replies to a circular, including those of members that have since left."""

    model_config = response_example(
        {
            **_COUNTS,
            "questions": [_ATTENDANCE, _NAMES],
            "addressed": 60,
            "outstanding": 48,
            "unanswered": 48,
            "answer_again": 0,
            "by_first_answer": [{**_COUNTS, "questions": [_NAMES], "option": "参加"}],
        }
    )

    addressed: Annotated[int, Field(description="The number of addressees.")]
    outstanding: Annotated[
        int, Field(description="The number of addressees that still get reminders.")
    ]
    by_first_answer: Annotated[
        list[OptionTotalsOut],
        Field(
            description="The totals for each option of the first question that was chosen at least once. Empty unless the first question is a choice, and is neither `repeated` nor `multiple`."
        ),
    ]
    unanswered: UnansweredCount
    answer_again: AnswerAgainCount

    @classmethod
    def of(cls, notice: Any, groups: Sequence[ReplyGroup]) -> Self:
        """Build the response from a notice's row, with its addressee counts, and the counts of its replies."""
        questions = notice.questions or ()
        return cls.from_totals(
            totals_of(questions, groups),
            addressed=notice.addressed,
            outstanding=notice.outstanding,
            unanswered=notice.outstanding - notice.outstanding_replies,
            answer_again=notice.answer_again,
            by_first_answer=[
                OptionTotalsOut.from_totals(totals, option=option)
                for option, totals in totals_by_first_answer(questions, groups).items()
            ],
        )
