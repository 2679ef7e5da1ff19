"""Change the particulars of many members, as a list says that came back."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, cast

from sqlalchemy import Row

from services.membership.domain.change_list import (
    CHANGEABLE,
    VERSION_MARK,
    ListedChange,
    ListedUnit,
    behind,
    changes_of,
    overruled,
    unchangeable,
)
from services.membership.domain.errors import NothingChanged, ParticularsNotValid
from services.membership.domain.extras import OF_UNIT, Extra
from services.membership.domain.facts import ParticularsChanged
from services.membership.domain.member import Member
from services.membership.domain.particulars import changed, differences, row_of
from services.membership.domain.period import Moment
from services.membership.store import members
from services.membership.store.extras import find_extras, save_extras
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
    extras = await find_extras(work, [member.id for member in known.values()])
    texts: dict[str, dict[str, str]] = {}
    for unit in units:
        member = known.get(unit.unit)
        noted = extras[member.id] if member else {}
        report, what = _change(unit, member, noted, at, with_extras=job.with_extras)
        reports.append(report)
        if register is not None and member is not None and report.changes and not report.problems:
            rows = [r for r in member.particulars if r.entered_version == at.register_version]
            made.append((member, [ParticularsChanged(row) for row in rows]))
            texts[member.id] = {
                c.column: c.new for c in report.changes if c.column not in CHANGEABLE
            }
            news += news_for_unit(work, member, by, what, work.today)
            at = replace(at, register_version=at.register_version + len(rows))
    if register is not None:
        await work.announce(*news)
        await register.enter(*made)
        await save_extras(work, texts)
    return reports


def _change(
    unit: ListedUnit,
    member: Member | None,
    extras: Mapping[str, Extra],
    at: Moment,
    *,
    with_extras: bool,
) -> tuple[RowReport, list[RecordChange]]:
    """Change ``member`` as the row says. Returns the result of the row, and what the unit is told."""
    problems = [str(problem) for problem in unit.problems]
    if member is None:
        return RowReport(unit.line, problems or ["no such member"]), []
    problems += map(str, unchangeable(unit, member))
    before = row_of(at.today, member.particulars).particulars
    found: list[ListedChange] = changes_of(before, unit.values, extras)
    newer = behind(unit, before, member.particulars) if with_extras else ()
    if kept := [str(problem) for problem in (*overruled(unit, extras), *newer)]:
        return RowReport(unit.line, problems + kept, member.id, changes=tuple(found)), []
    if found and not problems:
        try:
            member.running(at.now)
            if unit.version not in ("", f"{VERSION_MARK}{member.version}"):
                return RowReport(unit.line, [OUTDATED], member.id), []
            if unit.found and unit.found != tuple(found):
                return RowReport(unit.line, [OUTDATED], member.id), []
            member.particulars = changed(
                member.particulars,
                {c.column: unit.values[c.column] for c in found if c.column in CHANGEABLE},
                valid_from=at.today,
                today=at.today,
                register_version=at.register_version,
            )
        except NothingChanged:  # at most, the list writes the same particulars in another way
            found = [change for change in found if change.column not in CHANGEABLE]
        except Refusal as refusal:
            problems = list(_problems(refusal))
    if problems or not found:
        is_unchanged = not problems
        return RowReport(unit.line, problems, member.id, is_unchanged=is_unchanged), []
    member.version += 1
    after = row_of(at.today, member.particulars).particulars
    report = RowReport(unit.line, (), member.id, changes=tuple(found))
    what = differences(before, after)
    if "contact" not in what and any(change.column in OF_UNIT for change in found):
        what.append("contact")
    return report, cast("list[RecordChange]", what)


def _problems(refusal: Refusal) -> Iterator[str]:
    if isinstance(refusal, ParticularsNotValid):
        yield from map(str, refusal.problems)
    else:
        yield refusal.code
