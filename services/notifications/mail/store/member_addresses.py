"""Finds out whether an e-mail address belongs to a member."""

from services.notifications.endpoints.domain.endpoint import MAILTO
from shared.db.transaction import Transaction


async def is_address_of_a_member(tx: Transaction, address: str) -> bool:
    """Check whether an address is the contact address of a current or former member, or a representative's account."""
    is_known: bool = await tx.value(
        """
        SELECT EXISTS (SELECT FROM webhook_endpoints WHERE lower(url) = :url) OR EXISTS (
            SELECT FROM roster_mandates
            WHERE lower(split_part(subject, ' ', 2)) = :address
              AND coalesce(least(valid_until, removed_at), 'infinity') > :now
        )
        """,
        url=MAILTO + address.lower(),
        address=address.lower(),
    )
    return is_known
