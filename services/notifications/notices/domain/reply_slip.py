"""The reply slip of a circular: the secretary writes one question on each line.

After a colon stands how it is answered: choices with a slash between them, 数字 (``number``) or 文件 (``file``). Otherwise the
answer is a text. The questions below a line 每人 (``each person``) or 每条 (``each comment``) can be answered several times.
"""

import re
from dataclasses import dataclass, replace
from enum import StrEnum


class AnswerKind(StrEnum):
    """How a question is answered."""

    TEXT = "text"
    NUMBER = "number"
    CHOICE = "choice"
    FILE = "file"


REPEATED = ("每人", "每条", "each person", "each comment")
KINDS = {
    **dict.fromkeys(("数字", "人数", "number"), AnswerKind.NUMBER),
    **dict.fromkeys(("文件", "附件", "file"), AnswerKind.FILE),
}
_COLON = re.compile(r"：|:\s|(?<!\d):(?!//)")
"""Not that of a time or a web address."""


@dataclass(frozen=True, slots=True)
class Question:
    """A question. ``options``: the choices. ``repeated``: it is answered for each person or comment."""

    text: str
    kind: AnswerKind = AnswerKind.TEXT
    options: tuple[str, ...] = ()
    repeated: bool = False


def questions_of(slip: str | None) -> tuple[Question, ...] | None:
    """The questions in the lines of ``slip``, or None. Every text can be read, so nobody has to learn a syntax."""
    found, counts, repeated = dict[str, Question](), dict[str, int](), False
    for line in (slip or "").splitlines():
        question = _question(line.strip())
        if question.text.lower() in REPEATED:
            repeated = True
        elif question.text:
            text, count = question.text, counts.get(question.text, 1)
            while text in found:
                count += 1
                text = f"{question.text} ({count})"
            counts[question.text] = count
            found[text] = replace(question, text=text, repeated=repeated)
    return tuple(found.values()) or None


def _question(line: str) -> Question:
    # A question is also the name of a field, in which browsers change straight quotes.
    line = re.sub(r'"([^"]*)"', r"“\1”", line).replace('"', "”")
    text, answer, *_ = (part.strip(" \u3000_＿") for part in (*_COLON.split(line, maxsplit=1), ""))
    options = tuple(dict.fromkeys(filter(None, map(str.strip, re.split("[/／□]", answer)))))
    if text and len(options) > 1 and "://" not in answer:
        return Question(text, AnswerKind.CHOICE, options)
    if text and answer.lower() in KINDS:
        return Question(text, KINDS[answer.lower()])
    return Question(line if answer else text)
