"""The agenda: what falls due next, whom it binds, and what the service does by itself when nobody acts."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import UTC, datetime

from shared.kernel.lifecycle import Withheld
from shared.kernel.rulebook import Basis

LONG_AGO = datetime.min.replace(tzinfo=UTC)

WAITING = "waiting"
"""In ``then``: the last day is over, and the duty stays until it is done."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Due:
    """A deadline that is running or will begin by itself.

    ``path``: of the object concerned, below ``/v1``. ``ends_at``: the end of the last day. ``binds``: the capacities or roles that
    must act, or can. ``is_mine``: they include the reader. ``then``: the action that the service takes at ``ends_at``, None if
    only the chance to act is over. ``reminders``: when the service reminds those who are bound. ``withheld``: what is due, but
    must be done by another person than the reader. ``waits_for``: who or what comes first, so that it is not the reader's turn.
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


@dataclass(frozen=True, slots=True)
class Span:
    """The part of an agenda that somebody asks for: what ends after ``after``, and not later than ``until``.

    ``mine``: only what binds the reader. ``limit``: the first so many are enough. Those that end together stay together.
    ``about``: only what concerns the object with this path. ``overdue``: also the duties that stay after their term, with
    ``WAITING``. They come first and can stay for ever, so they would push the running terms off the first page of other readers.
    """

    until: datetime
    limit: int
    after: datetime = LONG_AGO
    mine: bool = False
    about: str | None = None
    overdue: bool = False

    def first_of(self, found: Iterable[Due]) -> tuple[list[Due], datetime]:
        """What is asked for, the next first, and the instant until which this is complete."""
        wanted = sorted(filter(self._contains, found), key=lambda due: due.ends_at)
        if len(wanted) <= self.limit:
            return wanted, self.until
        complete_until = wanted[self.limit - 1].ends_at
        return [due for due in wanted if due.ends_at <= complete_until], complete_until

    def _contains(self, due: Due) -> bool:
        is_asked = (due.is_mine or not self.mine) and self.about in (None, due.path)
        return is_asked and self.after < due.ends_at <= self.until
