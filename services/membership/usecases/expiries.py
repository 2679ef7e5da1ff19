"""The holder, the unit and the registrars hear that a mandate will run out, and that it has."""

from services.membership.domain.expiry import expiry_of
from services.membership.domain.particulars import row_of
from services.membership.store import expiries, members
from services.membership.usecases.representatives import mandate_of
from shared.contracts.membership_mandates import MandateExpiring, MandateExpiryReported
from shared.db.work import Work


async def announce_expiries(work: Work) -> int:
    """Announce the ends of mandates that are near or have come. Returns the number of mandates that were looked at."""
    due = await expiries.take_due(work)
    known = await members.get_members(work, [row.member_id for row in due]) if due else {}
    for row in due:
        member = known[row.member_id]
        mandate = mandate_of(member, row.id)
        if expiry := expiry_of(member, mandate, work.now):
            names = row_of(work.today, member.particulars).particulars
            news = MandateExpiring(
                representative_id=mandate.id,
                member_id=member.id,
                name=mandate.name,
                legal_name_zh=names.legal_name_zh,
                legal_name_en=names.legal_name_en,
                valid_until=expiry.at,
                is_over=expiry.is_over,
                leaves_nobody=expiry.leaves_nobody,
            )
            await work.announce(news, MandateExpiryReported(**dict(news)))
    return len(due)
