"""Parser for a circular's reply slip, a questionnaire that the secretary writes with one question per line.

``shared.slips.lines`` reads each line. Questions below a line 每人 (``each person``) or 每条 (``each comment``) can be
answered several times.
"""

from dataclasses import dataclass, replace

from shared.kernel.text import clean_text, normal_form
from shared.slips.lines import Question, read_line, split_lines


@dataclass(frozen=True, slots=True)
class IssuedSlip:
    """The text of an issued circular's reply slip, and the questions that members got."""

    reply_slip: str | None
    questions: tuple[Question, ...] | None


def parse_questions(
    slip: str | None, corrected: IssuedSlip | None = None
) -> tuple[Question, ...] | None:
    """Parse the text of a reply slip into questions, one per line. Return None if there are none.

    If the text is that of the ``corrected`` circular, return that circular's questions. An earlier release may have
    read the text differently, and the replies refer to its questions.
    """
    if corrected and corrected.questions and _cleaned(slip) == _cleaned(corrected.reply_slip):
        return corrected.questions
    found = dict[str, Question]()
    counts = dict[str, int]()
    repeated = False
    for question in map(read_line, split_lines(slip or "")):
        if isinstance(question, Question):
            text = question.text
            count = counts.get(question.text, 1)
            while text in found:
                count += 1
                text = f"{question.text} ({count})"
            counts[question.text] = count
            found[text] = replace(question, text=text, repeated=repeated)
        elif question:
            repeated = True
    return tuple(found.values()) or None


def _cleaned(slip: str | None) -> str:
    """Clean a stored text like new input. Earlier releases stored invisible characters."""
    return normal_form("NFC", clean_text(slip or "", keep_spaces=True)).strip()
