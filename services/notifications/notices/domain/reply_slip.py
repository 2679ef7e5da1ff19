"""Parser for a circular's reply slip, a questionnaire that the secretary writes with one question per line.

``shared.slips.lines`` reads each line. Questions below a line 每人 (``each person``) or 每条 (``each comment``) can be
answered several times.
"""

from dataclasses import dataclass, replace
from datetime import date

from shared.kernel.text import clean_text, normal_form
from shared.slips.lines import ReplySlipQuestion, read_line, split_lines


@dataclass(frozen=True, slots=True)
class IssuedSlip:
    """The text of an issued circular's reply slip, and the questions that members got.

    ``due_on`` is its present deadline for replies or acknowledgements, if it has one.
    """

    reply_slip: str | None
    questions: tuple[ReplySlipQuestion, ...] | None
    due_on: date | None = None


def parse_questions(
    slip: str | None, corrected: IssuedSlip | None = None
) -> tuple[ReplySlipQuestion, ...] | None:
    """Parse the text of a reply slip into questions, one per line. Return None if there are none.

    If the text is that of the ``corrected`` circular, return that circular's questions. The replies refer to them, and
    today's grammar may read the text differently.
    """
    if corrected and corrected.questions and _cleaned(slip) == _cleaned(corrected.reply_slip):
        return corrected.questions

    questions = dict[str, ReplySlipQuestion]()
    last_counters = dict[str, int]()
    repeated = False
    for line in split_lines(slip or ""):
        parsed = read_line(line)
        if isinstance(parsed, ReplySlipQuestion):
            # Answers are keyed by the question's text, so a duplicate gets a counter: "Name (2)".
            text = parsed.text
            counter = last_counters.get(parsed.text, 1)
            while text in questions:
                counter += 1
                text = f"{parsed.text} ({counter})"
            last_counters[parsed.text] = counter

            # Only an option of the first question can make a later one required.
            first = next(iter(questions.values()), None)
            required_if = tuple(
                option for option in parsed.required_if if first and option in first.options
            )
            questions[text] = replace(parsed, text=text, repeated=repeated, required_if=required_if)
        elif parsed:  # a heading such as "each person"
            repeated = True

    return tuple(questions.values()) or None


def _cleaned(slip: str | None) -> str:
    """Clean a stored text like new input. An issued slip can contain invisible characters."""
    return normal_form("NFC", clean_text(slip or "", keep_spaces=True)).strip()
