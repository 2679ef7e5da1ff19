"""The history on a member's page: joining, new names and sectors, mergers and terminations."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import pairwise

from services.portal.client.membership.members import (
    DatedNames,
    FullPeriod,
    History,
    Member,
    Period,
)
from services.portal.client.models import Text
from services.portal.views.members.member_context import ENDING_KINDS, OUTCOMES
from services.portal.web.i18n import _, _l, localized

BASES = {
    "application": _l("Joined by application"),
    "founding": _l("Joined as a founding member"),
    "reinstated": _l("Membership restored"),
    "readmitted": _l("Joined again"),
}
ENDINGS = {
    "withdrawn": _l("Withdrew from the convention"),
    "cancelled": _l("Was expelled"),
    "merged": _l("Merged into another member"),
    "dissolved": _l("Was dissolved"),
}


@dataclass(frozen=True)
class TimelineEvent:
    on: date
    title: str
    notes: Sequence[str] = ()
    is_scheduled: bool = False


def timeline(
    member: Member, history: History, sectors: Mapping[str, Text], names: Mapping[str, Text]
) -> list[TimelineEvent]:
    """Return the events, latest first. ``names`` holds the names of the members that it merged into."""
    periods = member.details.periods if member.details else history.periods
    events = [event for period in periods for event in _period_events(period, names)]
    events += _name_and_sector_events(member, history.names, sectors)
    for absorbed in history.took_over or ():
        events.append(
            TimelineEvent(absorbed.on, _("Absorbed %(name)s", name=localized(absorbed.name)))
        )

    called_off = member.details.settled_endings if member.details else ()
    for ending in called_off:
        if not ending.entered_by_mistake:
            title = _("%(kind)s called off", kind=ENDING_KINDS.get(ending.kind, ending.kind))
            notes = [
                OUTCOMES.get(ending.outcome, ""),
                _("The date shown is the one that had been set."),
            ]
            events.append(TimelineEvent(ending.effective_on, title, notes))

    # Unlike ``reverse=True``, this also reverses the events of the same day.
    return sorted(events, key=lambda event: event.on)[::-1]


def _period_events(period: Period, names: Mapping[str, Text]) -> Iterator[TimelineEvent]:
    """Yield the start and the end of a period of membership, with details if the visitor may see them."""
    if isinstance(period, FullPeriod) and period.entered_by_mistake:
        yield TimelineEvent(period.opened_on, _("Entered by mistake"), [period.evidence or ""])
        return

    joined = _("Joined the convention")
    left = _("Membership ended")
    notes = []
    if isinstance(period, FullPeriod):
        joined = BASES.get(period.basis, joined)
        left = ENDINGS.get(period.ending or "", left)
        if successor := names.get(period.successor_member_id or ""):
            notes.append(_("Surviving member: %(name)s", name=localized(successor)))
        if period.evidence:
            notes.append(_("Supporting document: %(text)s", text=period.evidence))

    yield TimelineEvent(period.opened_on, joined)
    if period.ended_on:
        yield TimelineEvent(period.ended_on, left, notes)


def _name_and_sector_events(
    member: Member, entries: Sequence[DatedNames], sectors: Mapping[str, Text]
) -> Iterator[TimelineEvent]:
    """Yield an event for each change of the member's name or sectors.

    Entries after the last one that matches the member's present details have not taken effect yet.
    """
    present = (member.name, member.sectors)
    matching = [
        position for position, entry in enumerate(entries) if (entry.name, entry.sectors) == present
    ]
    last_in_effect = max(matching, default=len(entries))

    for position, (old, new) in enumerate(pairwise(entries), start=1):
        is_scheduled = position > last_in_effect
        english_notes = _english_name_notes(old, new)
        if old.legal_name_zh != new.legal_name_zh:
            notes = [f"{old.legal_name_zh} → {new.legal_name_zh}", *english_notes]
            title = _("Name corrected") if new.is_name_correction else _("Name changed")
            yield TimelineEvent(new.valid_from, title, notes, is_scheduled)
        elif english_notes:
            title = _("English name changed")
            yield TimelineEvent(new.valid_from, title, english_notes, is_scheduled)

        sector_names = _(", ").join(
            localized(sectors[key]) for key in new.sectors if key in sectors
        )
        if sector_names and old.sectors != new.sectors:
            yield TimelineEvent(new.valid_from, _("Sectors changed"), [sector_names], is_scheduled)


def _english_name_notes(old: DatedNames, new: DatedNames) -> list[str]:
    """Describe a change of the English name. One that repeats the Chinese name is none."""
    before, after = (
        "" if names.legal_name_en == names.legal_name_zh else names.legal_name_en
        for names in (old, new)
    )
    if before == after:
        return []
    return [f"{before} → {after or '–'}" if before else str(after)]
