"""What waits for somebody: one list from the agendas of all services and from objects that wait without a last day."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import Any

from services.portal.choices import reference_of, title_of
from shared.kernel.agenda import WAITING

Item = Mapping[str, Any]

YOU = ("you",)
MORE = "duty.more"
MOST_NEWS = 5

WAITS: Mapping[tuple[str, str], tuple[str, str]] = {
    ("application", "submitted"): ("duty.application", "registrar"),
    ("application", "returned"): ("duty.resubmission", "applicant"),
    ("assessment", "answered"): ("duty.assessment", "case_officer"),
    ("circular", "draft"): ("circular.issue", "secretary"),
    ("ending", "awaits_confirmation"): ("duty.ending", "second_registrar"),
    ("founding", "named"): ("duty.founding", "founders"),
    ("founding", "valid"): ("founding.publication_term", "secretary"),
    ("petition", "submitted"): ("duty.petition", "secretary"),
    ("petition", "forwarded"): ("duty.petition", "secretary"),
    ("report", "open"): ("duty.report", "case_officer"),
    ("report", "received"): ("violation.screening_term", "organ"),
}
"""The statuses in which an object waits, also if no agenda says so: the words for the next step, and who takes it."""

CALLS_TO_ACT = (
    "_due.v1",
    "_overdue.v1",
    ".waits.v1",
    ".submitted.v1",
    ".proposal.opened.v1",
    ".inspection.announced.v1",
)
"""How the kinds of notices end that only ask for an act. While that is open it is a duty, and afterwards it is no news."""


@dataclass(frozen=True, slots=True)
class Duty:
    """A step that is to be taken on the page ``path``. ``what``: its name in ``words.txt``. ``who``: must take it.

    ``source``: the entry of an agenda, or the object. ``unit``: the mandate under which the visitor takes the step.
    """

    path: str
    what: str
    title: tuple[str, str] = ("", "")
    who: tuple[str, ...] = YOU
    due_on: str | None = None
    is_overdue: bool = False
    source: Item = field(default_factory=dict)
    unit: Item | None = None


def path_of(url: str) -> str:
    """The page of an address of the API, without the language."""
    return url.partition("/v1/")[2]


def of_agenda(due: Item) -> Duty:
    """The duty in an entry of an agenda."""
    zh, reference = due["title_zh"] or "", reference_of(due["url"])
    who = YOU if due["is_mine"] else tuple(due["binds"]) or ("time",)
    return Duty(
        path_of(due["url"]),
        due["rule"],
        (f"{zh} {reference}".strip(), f"{due['title_en'] or zh} {reference}".strip()),
        (due["waits_for"],) if due.get("waits_for") else who,
        None if due["then"] == "second_officer" else due["due_on"],
        due["then"] == WAITING,
        due,
    )


def is_entry(due: Item) -> bool:
    """True for what waits for a second registrar. The object itself says better what that is."""
    return "second_registrar" in due["binds"]


def of_object(item: Item, what: str, who: tuple[str, ...] = YOU) -> Duty:
    """The duty to do ``what`` with an object."""
    return Duty(path_of(item["url"]), what, title_of(item), who, source=item)


def of_status(item: Item) -> Iterator[Duty]:
    """What an object waits for in its status, if anything."""
    what, who = WAITS.get((item.get("object", ""), item.get("status", "")), ("", ""))
    if item.get("object") == "founding" and what:
        mine = YOU if item["allowed_actions"] else (who,)
        yield Duty(
            "founding", what, who=mine, due_on=item["publish_by"], is_overdue=item["is_late"]
        )
    elif what:
        yield of_object(item, what, (who,))


def of_unit(agendas: Iterable[Item | None], unit: Item | None) -> Iterator[Duty]:
    """The duties in the own agendas of a person or of a ``unit``, without those in which it is somebody else's turn."""
    for agenda in filter(None, agendas):
        for duty in (of_agenda(due) for due in agenda["items"] if not is_entry(due)):
            is_personal = duty.path.startswith("applications/")  # the same under each mandate
            if duty.who == YOU:
                yield replace(duty, unit=None if is_personal else unit)
        if agenda["has_more"]:
            yield Duty("agenda?mine=true", MORE, unit=unit)


def _line_of(duty: Duty) -> object:
    """A matter can have several lines that begin with a day, and several documents to erase."""
    return duty.title if duty.what in ("watched_day", "erasure") else None


def in_order(duties: Iterable[Duty]) -> list[Duty]:
    """Each duty once: overdue ones, then by the last day, then those without one, and then what others must do."""
    once = {(d.path, d.what, _line_of(d), d.unit and d.unit["member_id"]): d for d in duties}
    return sorted(
        once.values(),
        key=lambda d: (
            d.what == MORE,
            not d.is_overdue,
            d.who != YOU,
            not d.due_on,
            d.due_on or "",
        ),
    )


def news_in(unread: Iterable[Item]) -> list[Item]:
    """The latest of the ``unread`` notices about each object or topic, without those that only ask for an act."""
    latest: dict[str, Item] = {}
    for notice in unread:
        if not notice["acknowledge_by"] and not notice["kind"].endswith(CALLS_TO_ACT):
            latest.setdefault(notice.get("topic") or notice["link"], notice)
    return list(latest.values())[:MOST_NEWS]
