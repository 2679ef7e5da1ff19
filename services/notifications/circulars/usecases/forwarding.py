"""Use cases that record that the replies to a circular were sent to a department (Art. 19)."""

from dataclasses import replace
from typing import Any

from services.notifications.circulars.domain.circular import Circular
from services.notifications.circulars.domain.forwarding import ForwardingErrorMark, ReplyForwarding
from services.notifications.circulars.domain.lifecycle import CircularAction
from services.notifications.circulars.errors import NoRepliesToForward
from services.notifications.circulars.store.blocking import lock_correction_chain
from services.notifications.circulars.store.circulars import lock_circular, save_circular
from services.notifications.circulars.store.replies import members_that_replied
from services.notifications.circulars.usecases.blocking import MAX_UNITS_PER_EVENT
from shared.contracts.base import batch_units
from shared.contracts.notifications import ForwardingMarkedInError, RepliesForwarded
from shared.db.transaction import Transaction
from shared.kernel.errors import NotFound
from shared.kernel.time_limits import civil_day


async def forward_replies(
    tx: Transaction, circular_id: str, forwarding: ReplyForwarding
) -> Circular:
    """Record a forwarding, and notify the members that have replied.

    A correction continues its original, so the day and the earlier records are checked against the whole chain.
    """
    chain = await lock_correction_chain(tx, circular_id)
    circular = next((edition for edition in chain if edition.id == circular_id), None)
    if circular is None:
        raise NotFound

    circular.check_allows(CircularAction.FORWARDING)
    first_issued_at = min(edition.issued_at for edition in chain if edition.issued_at)
    forwarding.check_day(civil_day(first_issued_at, tx.zone), tx.today)
    forwarding.check_is_new(earlier for edition in chain for earlier in edition.forwardings)
    member_ids = await members_that_replied(tx, circular_id)
    if not member_ids:
        raise NoRepliesToForward

    circular.add_forwarding(replace(forwarding, member_ids=member_ids))
    await save_circular(tx, circular)

    for batch in batch_units(member_ids, MAX_UNITS_PER_EVENT):
        await tx.publish(RepliesForwarded(**_event_fields(circular, forwarding), members=batch))
    return circular


async def mark_in_error(
    tx: Transaction, circular_id: str, number: int, mark: ForwardingErrorMark
) -> Circular:
    """Mark a forwarding as entered in error, and notify the members that were told of it."""
    circular = await lock_circular(tx, circular_id)
    forwarding = circular.mark_forwarding(number, mark)
    await save_circular(tx, circular)

    fields = _event_fields(circular, forwarding)
    for batch in batch_units(forwarding.member_ids, MAX_UNITS_PER_EVENT):
        await tx.publish(ForwardingMarkedInError(**fields, reason=mark.reason, members=batch))
    return circular


def _event_fields(circular: Circular, forwarding: ReplyForwarding) -> dict[str, Any]:
    title = circular.content.title
    return {
        "circular_id": circular.id,
        "title_zh": title.zh,
        "title_en": title.en or title.zh,
        "department": forwarding.department,
        "sent_on": forwarding.sent_on,
    }
