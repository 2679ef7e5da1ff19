"""Writes the questions of a reply form in the API's text format: one per line, with its type after a colon.

That format has no escaping. A character that the API would read as syntax is replaced by one that looks like it, so
that nothing of a question is lost.
"""

import re
from collections.abc import Sequence

from services.portal.client.circulars import Question
from services.portal.web.i18n import _, pgettext

MARKERS = {"person": ("每人", "each person"), "comment": ("每条", "each comment")}
"""The lines that precede the repeated questions, by what they are repeated for."""

TYPES = {"number": ("数字", "人数", "number"), "file": ("文件", "附件", "file")}

_COLON = re.compile(r"：|:(?=\s|$)|(?<!\d):(?!//)")
_OPTION_SEPARATOR = re.compile("[/／□]")
_LOOKALIKES = str.maketrans({"/": "∕", "／": "∕", "□": "☐"})
_BLANKS = " \u3000_＿"


def slip_text(questions: Sequence[Question], repeated_for: str) -> str:
    lines = [_line(one) for one in questions if not one.repeated]
    if repeated := [_line(one) for one in questions if one.repeated]:
        lines += [MARKERS[repeated_for][0], *repeated]
    return "\n".join(lines)


def _line(question: Question) -> str:
    text = " ".join(question.text.splitlines()).rstrip(f"{_BLANKS}：:") or question.text
    if _marker_in(text):
        text += "？"
    if question.kind == "text":
        return _COLON.sub("﹕", text) if _has_type(text) else text
    options = "/".join(option.translate(_LOOKALIKES) for option in question.options)
    return f"{_COLON.sub('﹕', text)}：{options or TYPES[question.kind][0]}"


def _has_type(text: str) -> bool:
    """Whether the API could take what follows a colon for options or for a type."""
    _question, *rest = _COLON.split(text, maxsplit=1)
    after = "".join(rest).strip(_BLANKS).lower()
    return bool(_OPTION_SEPARATOR.search(after)) or any(after in names for names in TYPES.values())


def _marker_in(line: str) -> str | None:
    word = line.strip(f"{_BLANKS}：:").lower()
    return next((name for name, words in MARKERS.items() if word in words), None)


def repeated_for(slip: str | None) -> str:
    """Return the key in ``MARKERS`` that a reply form uses."""
    return next(filter(None, map(_marker_in, (slip or "").splitlines())), "person")


def options_in(text: str) -> list[str]:
    """Read one option per line. A single line may have several, as in 是/否."""
    lines = text.strip().splitlines()
    parts = re.split("[/／□、]", lines[0]) if len(lines) == 1 else lines
    return list(dict.fromkeys(filter(None, map(str.strip, parts))))


def meeting_questions() -> list[Question]:
    """The template for meetings."""
    options = [pgettext("reply", "Attending"), pgettext("reply", "Not attending")]
    per_person = (
        pgettext("reply", "Name"),
        pgettext("reply", "Job title"),
        pgettext("reply", "Mobile"),
    )
    return [
        Question(text=_("Will you attend?"), kind="choice", options=options, repeated=False),
        *(Question(text=text, kind="text", options=[], repeated=True) for text in per_person),
    ]
