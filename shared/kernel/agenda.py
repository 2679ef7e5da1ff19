"""Types for the agenda, which lists upcoming deadlines, who must meet them, and what happens when they pass."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import UTC, datetime

from shared.kernel.lifecycle import Withheld
from shared.kernel.rulebook import Basis

LONG_AGO = datetime.min.replace(tzinfo=UTC)

WAITING = "waiting"
"""The value of ``UpcomingDeadline.then`` for an overdue task, which stays on the agenda until it is done."""


@dataclass(frozen=True, slots=True)
class NamedMember:
    member_id: str
    legal_name_zh: str
    legal_name_en: str


@dataclass(frozen=True, slots=True, kw_only=True)
class UpcomingDeadline:
    """An agenda item: a deadline that is running or will start automatically.

    - ``path``: the path of the related resource under ``/v1``.
    - ``ends_at``: the end of the deadline's last day.
    - ``binds``: the capacities (roles in a matter) or roles that must or may act.
    - ``is_mine``: True if the caller is among them.
    - ``then``: the action that the service takes at ``ends_at``, or None if the opportunity to act simply expires.
    - ``reminders``: the times at which the service sends reminders to the responsible parties.
    - ``withheld``: actions that are due, but must be taken by someone other than the caller.
    - ``waits_for``: the party or step that comes first, if it is not the caller's turn yet.
    - ``members``: the members that a matter is about, if the caller handles it.
    - ``submitted_at``: the time of the new submission that the item is about, if it is about one.
    """

    path: str
    title_zh: str | None
    title_en: str | None = None
    basis: Basis
    ends_at: datetime
    binds: tuple[str, ...]
    is_mine: bool
    then: str | None
    reminders: tuple[datetime, ...] = ()
    withheld: Withheld = field(default_factory=dict)
    waits_for: str | None = None
    members: tuple[NamedMember, ...] = ()
    submitted_at: datetime | None = None


@dataclass(frozen=True, slots=True)
class AgendaQuery:
    """The filter for an agenda query. It selects deadlines that end after ``after`` and no later than ``until``.

    - ``limit``: the number of items wanted. Items with the same end time are never split across pages.
    - ``mine``: select only the caller's own deadlines.
    - ``about``: select only the deadlines of the resource with this path.
    - ``overdue``: also select overdue tasks (``WAITING``). This is optional because they sort first and can stay
      indefinitely, so they would push running deadlines off the first page for other clients.
    """

    until: datetime
    limit: int
    after: datetime = LONG_AGO
    mine: bool = False
    about: str | None = None
    overdue: bool = False

    def first_page(
        self, deadlines: Iterable[UpcomingDeadline]
    ) -> tuple[list[UpcomingDeadline], datetime]:
        """Return the first page of matching deadlines, earliest first, and the time up to which it is complete."""
        matching = sorted(filter(self._contains, deadlines), key=lambda due: due.ends_at)
        if len(matching) <= self.limit:
            return matching, self.until

        complete_until = matching[self.limit - 1].ends_at
        return [due for due in matching if due.ends_at <= complete_until], complete_until

    def _contains(self, due: UpcomingDeadline) -> bool:
        matches_filters = (due.is_mine or not self.mine) and self.about in (None, due.path)
        return matches_filters and self.after < due.ends_at <= self.until
