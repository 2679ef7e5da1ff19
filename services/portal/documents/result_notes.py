"""Where a published result stands today, as notes on its notice and as a label in lists."""

from collections.abc import Callable, Iterator, Sequence
from datetime import date

from services.portal.client.cases.results import Development, Result
from services.portal.documents.model import Annotations
from services.portal.documents.notes import Note, annotate
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, pgettext


def standing_label(developments: Sequence[Development], format_day: Callable[[date], str]) -> str:
    """Return a few words on the most important of a result's developments, or "" if it is simply in force."""
    if not developments:
        return ""

    day = format_day(developments[0].on)
    labels = {
        "set_aside": pgettext("result", "Set aside on %(date)s", date=day),
        "changed": pgettext("result", "Changed on %(date)s", date=day),
        "moot": pgettext("result", "The cancellation has no effect"),
        "took_effect": pgettext("result", "Took effect on %(date)s", date=day),
        "under_appeal": pgettext("result", "Under appeal"),
        "reopened": pgettext("result", "Reopened"),
        "on_hold": pgettext("result", "The cancellation is on hold"),
        "takes_effect": pgettext("result", "Takes effect on %(date)s", date=day),
    }
    return labels.get(developments[0].kind, "")


def result_annotations(
    formats: Formats, result: Result, editions: Sequence[Result], other_notes: Sequence[Note]
) -> Annotations:
    """Note what has happened since an edition was published. ``editions`` is sorted newest first.

    The notes come before the text if the result has a remark, such as "under appeal": the text alone would mislead.
    """
    later = [edition for edition in editions if edition.edition > result.edition]
    notes = [
        *_developments(result),
        *_conclusion(result),
        *_replacements(result, later),
        *other_notes,
    ]

    remark = standing_label(result.developments, formats.day)
    if later:
        remark = _("Replaced by a later edition")
    return annotate(formats, notes, remark=remark, are_above_body=bool(remark))


def _developments(result: Result) -> Iterator[Note]:
    is_under_appeal = any(development.kind == "under_appeal" for development in result.developments)
    texts = {
        "set_aside": _(
            "The decision has been set aside. No breach of the convention is established."
        ),
        "changed": _("The decision has been changed on review."),
        "moot": _("The cancellation has no effect, because the membership had already ended."),
        "took_effect": _("The cancellation of membership has taken effect after all."),
        "under_appeal": _("The decision has been appealed. The review is not finished."),
        "reopened": _("The association has reopened the case. The review is not finished."),
        "on_hold": _("The cancellation of membership is on hold during the appeal.")
        if is_under_appeal
        else _("The cancellation of membership is on hold."),
        "takes_effect": _("The cancellation of membership takes effect on this day."),
    }
    for development in result.developments:
        if development.kind in texts:
            yield Note(development.on, texts[development.kind])


def _conclusion(result: Result) -> Iterator[Note]:
    if result.upheld_on:
        yield Note(result.upheld_on, _("The decision has been upheld on review."))
    if result.ended_on:
        yield Note(result.ended_on, _("The membership ended on this day."))


def _replacements(result: Result, later: Sequence[Result]) -> Iterator[Note]:
    if later:
        following = later[-1]
        text = _("Edition %(number)s has replaced this one.", number=following.edition)
        yield Note(following.published_at, text)

    if result.is_hidden:
        clearing = (edition for edition in reversed(later) if edition.verdict != "breach")
        hidden_at = next((edition.published_at for edition in clearing), None)
        text = _("The member’s name and the text of this edition are not shown any more.")
        yield Note(hidden_at, text, is_correction=True)

    if result.blocked_at:
        text = _("The text was published by mistake, and has been withdrawn.")
        yield Note(result.blocked_at, text, is_correction=True)
