"""Parser for a circular's reply slip, a questionnaire that the secretary writes with one question per line.

The answer type follows a colon: choices separated by slashes, 数字 (``number``) or 文件 (``file``). The default is free
text. Questions below a line 每人 (``each person``) or 每条 (``each comment``) can be answered several times.
"""

import re
from dataclasses import dataclass, replace
from enum import StrEnum


class AnswerKind(StrEnum):
    """The type of answer that a reply slip question expects."""

    TEXT = "text"
    NUMBER = "number"
    CHOICE = "choice"
    FILE = "file"


REPEAT_MARKERS = ("每人", "每条", "each person", "each comment")
KINDS = {
    **dict.fromkeys(("数字", "人数", "number"), AnswerKind.NUMBER),
    **dict.fromkeys(("文件", "附件", "file"), AnswerKind.FILE),
}
_COLON = re.compile(r"：|:\s|(?<!\d):(?!//)")
"""Matches the colon between a question and its answer type, but not a colon in a time or URL."""


@dataclass(frozen=True, slots=True)
class Question:
    """A question on a circular's reply slip.

    ``options`` lists the choices of a multiple-choice question. A ``repeated`` question is answered once per person or
    comment.
    """

    text: str
    kind: AnswerKind = AnswerKind.TEXT
    options: tuple[str, ...] = ()
    repeated: bool = False


def parse_questions(slip: str | None) -> tuple[Question, ...] | None:
    """Parse the text of a reply slip into questions, one per line. Return None if there are none.

    Any text is accepted, so that authors do not have to learn a syntax.
    """
    found, counts, repeated = dict[str, Question](), dict[str, int](), False
    for line in (slip or "").splitlines():
        question = _parse_question(line.strip())
        if question.text.lower() in REPEAT_MARKERS:
            repeated = True
        elif question.text:
            text, count = question.text, counts.get(question.text, 1)
            while text in found:
                count += 1
                text = f"{question.text} ({count})"
            counts[question.text] = count
            found[text] = replace(question, text=text, repeated=repeated)
    return tuple(found.values()) or None


def _parse_question(line: str) -> Question:
    # Use curly quotes: the question is also a form field name, and browsers alter straight quotes in those.
    line = re.sub(r'"([^"]*)"', r"“\1”", line).replace('"', "”")
    text, answer, *_ = (part.strip(" \u3000_＿") for part in (*_COLON.split(line, maxsplit=1), ""))
    options = tuple(dict.fromkeys(filter(None, map(str.strip, re.split("[/／□]", answer)))))
    if text and len(options) > 1 and "://" not in answer:
        return Question(text, AnswerKind.CHOICE, options)
    if text and answer.lower() in KINDS:
        return Question(text, KINDS[answer.lower()])
    return Question(line if answer else text)
