"""Writes the questions of a reply form in the API's text format: one per line, with its type after a colon."""

from collections.abc import Sequence
from dataclasses import replace

from services.portal.client.notifications.circulars import ReplyFormQuestion
from services.portal.web.i18n import _, pgettext
from shared.slips.lines import REPEAT_MARKERS, clean_option, read_line, write_line
from shared.slips.options import split_options


def slip_text(
    questions: Sequence[ReplyFormQuestion], repeated_for: str, corrected: str | None = None
) -> str:
    """Return a text that the API reads as ``questions``. ``corrected`` is the text of the circular being corrected."""
    lines = [_line(question) for question in questions if not question.repeated]
    if repeated := [_line(question) for question in questions if question.repeated]:
        lines += [REPEAT_MARKERS[repeated_for][0], *repeated]
    return _force_reparsing("\n".join(lines), corrected)


def _force_reparsing(text: str, corrected: str | None) -> str:
    """Make a correction's reply form differ from the original's, by a line of underscores that the API skips.

    With the same text, the correction would keep the stored questions, which can differ from those that the text
    gives today.
    """
    return f"{text}\n____" if corrected and text == corrected else text


def _line(question: ReplyFormQuestion) -> str:
    return write_line(replace(question.as_slip_question(), repeated=False))


def repeated_for(slip: str | None) -> str:
    """Return the key in ``REPEAT_MARKERS`` that a reply form uses."""
    lines = map(read_line, (slip or "").splitlines())
    return next((line for line in lines if isinstance(line, str)), "person")


def options_in(text: str) -> list[str]:
    """Read one option per line. A single line may have several, as in 是/否."""
    lines = text.strip().splitlines()
    parts = split_options(lines[0], is_list="、" in text) if len(lines) == 1 else lines
    return list(dict.fromkeys(filter(None, map(clean_option, parts))))


def meeting_questions() -> list[ReplyFormQuestion]:
    """Return the questions of the attendance form for meetings."""
    options = [pgettext("reply", "Attending"), pgettext("reply", "Not attending")]
    per_person = (
        pgettext("reply", "Name"),
        pgettext("reply", "Job title"),
        pgettext("reply", "Mobile"),
    )
    return [
        ReplyFormQuestion(
            text=_("Will you attend?"), kind="choice", options=options, repeated=False
        ),
        *(
            ReplyFormQuestion(text=text, kind="text", options=[], repeated=True)
            for text in per_person
        ),
    ]
