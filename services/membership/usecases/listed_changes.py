"""Change the particulars of many members, as a list says that came back."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Any, cast

from sqlalchemy import Row

from services.membership.domain.change_list import (
    VERSION_MARK,
    ListedChange,
    ListedUnit,
    changes_of,
    unchangeable,
)
from services.membership.domain.errors import NothingChanged, ParticularsNotValid
from services.membership.domain.facts import ParticularsChanged
from services.membership.domain.member import Member
from services.membership.domain.particulars import changed, differences, row_of
from services.membership.domain.period import Moment
from services.membership.store import members
from services.membership.store.imports import RowReport
from services.membership.usecases.member_news import news_for_unit
from services.membership.usecases.register import Entry, LockedRegister, next_moment
from shared.contracts.base import Event
from shared.contracts.membership import RecordChange
from shared.db.work import Work
from shared.kernel.actor import Actor, Role
from shared.kernel.errors import Refusal

OUTDATED = "changed since the list was made"


async def change_listed(
    work: Work,
    job: Row[Any],
    units: Sequence[ListedUnit],
    register: LockedRegister | None = None,
) -> list[RowReport]:
    """Enter the changes of ``units``, from today on, except for those with problems. Each unit gets a notice.

    Without ``register``, only look for problems.
    """
    known = await members.get_members(work, [unit.id for unit in units])
    known |= await members.find_members(work, [unit.identifier for unit in units if not unit.id])
    by = Actor(job.requested_by, frozenset({Role.REGISTRAR}))
    reports: list[RowReport] = []
    made: list[Entry] = []
    news: list[Event] = []
    at = next_moment(work, register)
    for unit in units:
        member = known.get(unit.unit)
        report, what = _change(unit, member, at)
        reports.append(report)
        if register is not None and member is not None and what:
            (row,) = (r for r in member.particulars if r.entered_version == at.register_version)
            made.append((member, [ParticularsChanged(row)]))
            news += news_for_unit(work, member, by, what, work.today)
            at = replace(at, register_version=at.register_version + 1)
    if register is not None:
        await work.announce(*news)
        await register.enter(*made)
    return reports


def _change(
    unit: ListedUnit, member: Member | None, at: Moment
) -> tuple[RowReport, list[RecordChange]]:
    """Change ``member`` as the row says. Returns the result of the row, and what the unit is told."""
    problems = [str(problem) for problem in unit.problems]
    if member is None:
        return RowReport(unit.line, problems or ["no such member"]), []
    problems += map(str, unchangeable(unit, member))
    before = row_of(at.today, member.particulars).particulars
    found: list[ListedChange] = changes_of(before, unit.values)
    if found and not problems:
        try:
            member.running(at.now)
            if unit.version not in ("", f"{VERSION_MARK}{member.version}"):
                return RowReport(unit.line, [OUTDATED], member.id), []
            if unit.found and unit.found != tuple(found):
                return RowReport(unit.line, [OUTDATED], member.id), []
            member.particulars = changed(
                member.particulars,
                {change.column: unit.values[change.column] for change in found},
                valid_from=at.today,
                today=at.today,
                register_version=at.register_version,
            )
        except NothingChanged:
            found = []  # the list writes the same in another way
        except Refusal as refusal:
            problems = list(_problems(refusal))
    if problems or not found:
        is_unchanged = not problems
        return RowReport(unit.line, problems, member.id, is_unchanged=is_unchanged), []
    member.version += 1
    after = row_of(at.today, member.particulars).particulars
    report = RowReport(unit.line, (), member.id, changes=tuple(found))
    return report, cast("list[RecordChange]", differences(before, after))


def _problems(refusal: Refusal) -> Iterator[str]:
    if isinstance(refusal, ParticularsNotValid):
        yield from map(str, refusal.problems)
    else:
        yield refusal.code
