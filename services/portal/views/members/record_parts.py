"""The tables of a member's record. Its page and its spreadsheet show the same rows."""

from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date, datetime
from typing import NamedTuple, TypeVar

from services.portal.client.endpoints import path_of
from services.portal.client.member_record import Due, MatterKind
from services.portal.client.models import Subject, Text
from services.portal.views.members.member_context import ENDING_KINDS
from services.portal.views.members.operations import operation_label
from services.portal.views.members.record_sources import Sources
from services.portal.web.i18n import _, _l, _lp, current_language, localized
from shared.kernel.agenda import WAITING
from shared.kernel.ids import short_id
from shared.kernel.rule_names import RULE_NAMES

T = TypeVar("T")

OPEN_STATUSES: dict[MatterKind, dict[str, str]] = {
    "disputes": {
        "consultation": _lp("record", "In consultation"),
        "mediation": _lp("record", "In mediation"),
    },
    "reports": {
        "open": _lp("record", "In progress"),
        "received": _lp("record", "Received"),
        "opened": _lp("record", "Case opened"),
        "joined": _lp("record", "Joined to a case"),
        "contested": _lp("record", "Objection raised"),
    },
    "violation-cases": {
        "investigation": _lp("record", "Under investigation"),
        "hearing": _lp("record", "Awaiting a decision"),
        "decided": _lp("record", "Decided"),
        "reconsideration": _lp("record", "Under appeal"),
    },
    "assessments": {
        "answered": _lp("record", "Submitted"),
        "returned": _lp("record", "Returned for more information"),
    },
}
"""The statuses in which a matter is not over."""

MATTER_KINDS = {
    "disputes": _lp("record", "Dispute"),
    "reports": _lp("record", "Complaint"),
    "violation-cases": _lp("record", "Violation case"),
    "assessments": _lp("record", "Self-assessment"),
}
PETITION_STATUSES = {"submitted": _l("Awaiting an answer"), "forwarded": _l("Passed on")}
CHOICES = {
    "for": _lp("record", "For"),
    "against": _lp("record", "Against"),
    "abstain": _lp("record", "Abstain"),
    None: _lp("record", "Did not vote"),
}
MEASURES = {
    "circular": _lp("record", "Reprimand circulated to members"),
    "cancellation": ENDING_KINDS["cancelled"],
}
DEADLINES = {
    "circular.reply": _lp("record", "Reply form"),
    "ending.objection_term": _lp("record", "Time to object"),
    "proposal.objection_term": _lp("record", "Time to object"),
    "particulars": _lp("record", "Change of details"),
    "watched_day": _lp("record", "Agreed or ordered step"),
}
"""The names of deadlines, where ``RULE_NAMES`` has none that fits."""

_MATTER_PATHS = (*MATTER_KINDS, "inspections")


class Line(NamedTuple):
    """A row of a table. Its first cell links to ``path``."""

    cells: Sequence[str]
    path: str = ""


class Part(NamedTuple):
    """A table. ``note`` prevents wrong conclusions, above all from a table that is empty.

    ``remark`` is the part of the note that does not say whether the table is complete.
    """

    key: str
    lines: list[Line]
    is_complete: bool
    note: str
    remark: str = ""


@dataclass(frozen=True)
class Tables:
    """Builds the tables from ``sources``. ``day`` and ``moment`` format dates and times.

    ``with_accounts`` adds each person's account to their name.
    """

    sources: Sources
    day: Callable[[date], str]
    moment: Callable[[datetime], str]
    with_accounts: bool = False

    def parts(self) -> list[Part]:
        """Return all tables, starting with what is still open."""
        s = self.sources
        has_left = s.is_own and s.member.status == "ceased"
        # Only the member can read its deadlines, and some services refuse them to a former member.
        open_lists = [*s.matters.values(), *s.petitions, *([] if has_left else s.deadlines)]
        earlier_circulars = _(
            "A former member sees only the circulars that it received, not those from before it joined or after "
            "it left. Ask the secretariat for earlier ones."
        )
        votes = _("Until a ballot is counted, only the member itself sees its vote.")
        acts = _(
            "Votes are listed above, and steps in disputes and cases are in their own histories. "
            "Reading messages and confirming receipt are not listed."
        )
        return [
            _part("open", self._open(), open_lists),
            _part("periods", self._periods(), []),
            _part("names", self._names(), []),
            _part("votes", self._votes(), [s.votes], votes),
            _part("results", self._results(), [s.results]),
            _part("circulars", self._circulars(), [s.circulars], earlier_circulars * has_left),
            _part("certificates", self._certificates(), [s.certificates, s.clearances]),
            _part("acts", self._acts(), s.audit_logs, acts),
        ]

    def _open(self) -> Iterator[Line]:
        """A matter with several deadlines shows the earliest in its own line."""
        deadlines = sorted(_joined(self.sources.deadlines), key=lambda one: one.ends_at)
        for line in self._matters():
            due = next((one for one in deadlines if path_of(one.url) == line.path), None)
            if due is None:
                yield line
                continue
            deadlines.remove(due)
            title, kind, status, _no_date = line.cells
            when = f"{self._due_on(due)} {_name_of(due)}".strip()
            yield Line((title, kind, _overdue(due) or status, when), line.path)
        for due in deadlines:
            path = path_of(due.url)
            title = localized(Text(zh=due.title_zh, en=due.title_en))
            reference = short_id(path) if path.startswith(_MATTER_PATHS) else ""
            title = f"{title} {reference}".strip() or _name_of(due)
            yield Line((title, _name_of(due), _overdue(due), self._due_on(due)), path)

    def _due_on(self, due: Due) -> str:
        return "" if due.then == "second_officer" else self.day(due.due_on)

    def _matters(self) -> Iterator[Line]:
        s = self.sources
        for ending in s.member.details.announced_endings if s.member.details else ():
            title = str(ENDING_KINDS.get(ending.kind, ending.kind))
            yield Line((title, _("End of membership"), "", self.day(ending.effective_on)))
        for kind, statuses in OPEN_STATUSES.items():
            for one in s.matters[kind] or ():
                if one.status in statuses:
                    # The title that staff see can come from an entry that the member may not read.
                    title = f"{one.title or '' if s.is_own else ''} {short_id(one.id)}".strip()
                    cells = title, str(MATTER_KINDS[kind]), str(statuses[one.status]), ""
                    yield Line(cells, path_of(one.url))
        for petition in _joined(s.petitions):
            if petition.member_id == s.member.id:
                status = str(PETITION_STATUSES.get(petition.status, ""))
                cells = petition.title, _("Question or request"), status, ""
                yield Line(cells, path_of(petition.url))

    def _periods(self) -> Iterator[Line]:
        """There is a third column if the visitor may see how a membership ended."""
        details = self.sources.member.details
        endings = (
            ["mistake" if one.entered_by_mistake else one.ending for one in details.periods]
            if details
            else []
        )
        for position, period in enumerate(self.sources.history.periods):
            cells = [
                self.day(period.opened_on),
                self.day(period.ended_on) if period.ended_on else "",
            ]
            if any(endings):
                cells.append(str(ENDING_KINDS.get(endings[position] or "", "")))
            yield Line(cells)

    def _names(self) -> Iterator[Line]:
        """The history also has an entry for each change of sectors, which this leaves out."""
        before = None
        for one in self.sources.history.names:
            if one.name != before:
                yield Line((self.day(one.valid_from), one.name.zh or "", one.name.en or ""))
            before = one.name

    def _votes(self) -> Iterator[Line]:
        for one in self.sources.votes or ():
            title = localized(Text(zh=one.title_zh, en=one.title_en))
            choice = str(CHOICES.get(one.choice, one.choice))
            cells = title, self._time(one.acted_at), choice, self._person(one.subject)
            yield Line(cells, path_of(one.url) if self.sources.reads_proposals else "")

    def _results(self) -> Iterator[Line]:
        for one in self.sources.results or ():
            measure = str(MEASURES.get(one.measure or "", ""))
            summary = localized(Text(zh=one.summary_zh, en=one.summary_en))
            cells = str(one.number), self._time(one.published_at), measure, summary
            yield Line(cells, path_of(one.url))

    def _circulars(self) -> Iterator[Line]:
        for one in self.sources.circulars or ():
            marks = (
                _("Partly withdrawn") if one.blocked else "",
                _("Corrected later") if one.corrected_by else "",
                _("Corrects an earlier circular") if one.corrects else "",
            )
            remark = _(", ").join(filter(None, marks))
            cells = localized(one.title), one.number or "", self._time(one.issued_at), remark
            yield Line(cells, path_of(one.url))

    def _certificates(self) -> Iterator[Line]:
        present = _("Certificate of membership")
        past = _("Certificate of past membership")
        issued = [
            *(
                (c.issued_at, past if c.ended_on else present, c.url)
                for c in self.sources.certificates or ()
            ),
            *(
                (c.issued_at, _("No-violation certificate"), c.url)
                for c in self.sources.clearances or ()
            ),
        ]
        for issued_at, title, url in sorted(issued, reverse=True):
            yield Line((title, self._time(issued_at)), path_of(url))

    def _acts(self) -> Iterator[Line]:
        for one in sorted(_joined(self.sources.audit_logs), key=lambda act: act.id, reverse=True):
            label = operation_label(one.operation)
            yield Line((label, self._time(one.at), self._person(one.subject)))

    def _person(self, subject: Subject | None) -> str:
        if subject is None:
            return ""
        people = reversed(self.sources.representatives or ())
        name = next((one.name for one in people if one.subject.sub == subject.sub), "")
        return f"{name} ({subject.sub})" if name and self.with_accounts else name or subject.sub

    def _time(self, instant: datetime | None) -> str:
        return self.moment(instant) if instant else ""


def _part(key: str, lines: Iterable[Line], lists: Sequence[object], note: str = "") -> Part:
    listed = list(lines)
    is_complete = all(one is not None for one in lists)
    if not is_complete:
        state = _("There may be more: you cannot see all of this, or it could not be loaded.")
    else:
        state = "" if listed else _("There are none.")
    separator = " " if current_language.get() == "en" else ""
    return Part(
        key=key,
        lines=listed,
        is_complete=is_complete,
        note=separator.join(filter(None, (state, note))),
        remark=note,
    )


def _joined(lists: Iterable[list[T] | None]) -> list[T]:
    return [item for items in lists for item in items or ()]


def _name_of(due: Due) -> str:
    if name := DEADLINES.get(due.rule):
        return str(name)
    rule = RULE_NAMES.get(due.rule)
    return localized(Text(zh=rule.zh, en=rule.en)) if rule else _("Deadline")


def _overdue(due: Due) -> str:
    return _("Overdue") if due.then == WAITING else ""
