"""The notices of expiring mandates."""

from services.membership.mandates import store
from services.membership.mandates.domain.expiry import expiry_of
from services.membership.mandates.usecases.representatives import (
    mandate_of,
)
from services.membership.register.domain.particulars import (
    particulars_row_on,
)
from services.membership.register.store import members
from services.membership.register.usecases import publish_if_holder_left
from shared.contracts.membership import (
    MandateExpiring,
    MandateExpiryReported,
)
from shared.db.transaction import Transaction


async def publish_expiries(tx: Transaction) -> int:
    """Publish events for mandates that will expire soon or have just expired, and return the number of mandates
    checked.
    """
    due = await store.claim_due_expiries(tx)
    members_by_id = await members.get_members(tx, [row.member_id for row in due]) if due else {}

    for row in due:
        member = members_by_id[row.member_id]
        mandate = mandate_of(member, row.id)
        if expiry := expiry_of(member, mandate, tx.now):
            names = particulars_row_on(tx.today, member.particulars).particulars
            event = MandateExpiring(
                representative_id=mandate.id,
                member_id=member.id,
                name=mandate.name,
                legal_name_zh=names.legal_name_zh,
                legal_name_en=names.legal_name_en,
                valid_until=expiry.at,
                is_over=expiry.is_over,
                leaves_nobody=expiry.leaves_nobody,
            )
            # The first event notifies the unit and the representative, and the second the registrars.
            await tx.publish(event, MandateExpiryReported(**dict(event)))
        if mandate.has_expired_by(tx.now):
            await publish_if_holder_left(tx, member, mandate)
    return len(due)
