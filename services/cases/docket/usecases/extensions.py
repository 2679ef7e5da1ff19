"""More time in disputes and violation cases (Art. 21 to 23)."""

from dataclasses import replace

from services.cases.docket.domain.acts import Extension, ExtensionRequest
from services.cases.docket.domain.lifecycle import WAITING, Action
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.suspension import check_not_alone, goes_on
from services.cases.docket.domain.terms import latest_last_day, longest_extension
from services.cases.docket.errors import TooMuchTime
from services.cases.docket.store.matters import lock_matter
from services.cases.docket.usecases.docket import Content, act, rulebook_of
from shared.db.transaction import Work
from shared.kernel.actor import Actor


async def ask_for_more_time(
    work: Work, case_id: str, actor: Actor, content: Content[ExtensionRequest]
) -> Matter:
    """Move a term of the respondent to the day for which it asks. Raises TooMuchTime.

    The entry keeps the number of days that were left, for the case that the organ refuses.
    """
    matter = await lock_matter(work, case_id, actor)
    deadline = matter.deadlines.get(content.said.deadline)
    left = (deadline.due_on - goes_on(matter, work.today)).days if deadline else 0
    content = replace(content, said=replace(content.said, days_left=left))
    asked = await act(work, matter, Action.EXTENSION_REQUEST, actor, content)
    await _check_total(work, matter, content.said)
    return asked


async def extend(work: Work, matter_id: str, actor: Actor, content: Content[Extension]) -> Matter:
    """Extend a deadline, ask the other parties of a dispute to extend it, or let a case wait. Raises TooMuchTime, WaitsTooLong."""
    matter = await lock_matter(work, matter_id, actor)
    extended = await act(work, matter, Action.EXTENSION, actor, content)
    if content.said.deadline == WAITING:
        check_not_alone(matter, content.said.until, actor.subject, work.today, work.zone)
    else:
        await _check_total(work, matter, content.said)
    return extended


async def _check_total(work: Work, matter: Matter, asked: Extension | ExtensionRequest) -> None:
    rulebook = await rulebook_of(work, matter)
    latest_on = latest_last_day(matter, asked.deadline, rulebook, work.zone)
    if asked.until > latest_on:
        raise TooMuchTime(latest_on=latest_on.isoformat(), rule=longest_extension(asked.deadline))
