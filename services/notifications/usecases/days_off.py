"""Last days that have become days off."""

from services.notifications.domain.circular import next_reminder
from services.notifications.store import circulars, queries
from services.notifications.store.days_off import circulars_ending_on, set_last_day
from services.notifications.usecases.circulars import ask_to_acknowledge
from shared.contracts.amendments_days import DaysEntered
from shared.contracts.notifications_pending import NotificationsActAdvanced
from shared.db.pending import move_pending
from shared.db.rulebooks import keep_days, rulebook_in_force
from shared.db.work import Work


async def follow_days(work: Work, event: DaysEntered) -> None:
    """Keep the days, and move running last days off them. Members that have not acknowledged a circular hear the new one."""
    moves = await keep_days(work, event)
    rulebook = await rulebook_in_force(work)
    for id in await circulars_ending_on(work, list(moves)):
        circular = await circulars.lock_circular(work, id)
        row = await queries.circular_with_reach(work, id)
        last_day = moves[row.acknowledge_by.on]
        await set_last_day(work, row.notice_id, last_day)
        if circular.remind_on is not None:  # else nobody is to be reminded, as of a blocked text
            circular.remind_on = next_reminder(last_day, work.today, rulebook)
            await circulars.save_circular(work, circular)
            await ask_to_acknowledge(work, circular, await queries.circular_with_reach(work, id))
    await move_pending(work, NotificationsActAdvanced, moves)
