"""Queries for the last contact addresses of former members."""

from collections.abc import Sequence

from sqlalchemy import any_, bindparam, select

from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.endpoints.domain.lifecycle import EndpointStatus
from services.notifications.endpoints.store import skips_contact_address
from services.notifications.endpoints.tables import webhook_endpoints
from services.notifications.notices.tables import notices
from shared.db.transaction import Reader
from shared.kernel.actor import Issuer


async def former_member_ids(db: Reader, units: Sequence[str]) -> list[str]:
    """Return the ids in ``units`` that belong to former members."""
    rows = await db.rows(
        """
        SELECT member_id FROM roster_periods WHERE member_id = ANY (:units)
        GROUP BY member_id HAVING every(left_version IS NOT NULL)
        """,
        units=list(units),
    )
    return [row.member_id for row in rows]


_endpoint = webhook_endpoints.c
_ADDRESSES = (
    select(
        _endpoint.member_id,
        _endpoint.url,
        skips_contact_address(webhook_endpoints).label("is_barred"),
    )
    .join(notices, notices.c.id == bindparam("notice_id"))
    .where(
        _endpoint.member_id == any_(bindparam("units")),
        _endpoint.url.startswith(MAILTO),
        _endpoint.status == EndpointStatus.RETIRED,
        _endpoint.url != MAILTO,
    )
    .order_by(_endpoint.member_id)
)


async def addresses_for(
    db: Reader, notice_id: str, units: Sequence[str], issuer: Issuer | None
) -> dict[str, str | None]:
    """Return the last contact address of each former member in ``units`` that has one, by member id.

    The value is None if the address must not get the notice: it belongs to a representative whose mandate does not
    cover the notice, and a colleague gets the notice instead (see ``skips_contact_address``).
    """
    issuer_name = issuer.known_as if issuer else None
    rows = await db.rows(_ADDRESSES, notice_id=notice_id, units=list(units), issuer=issuer_name)
    return {row.member_id: None if row.is_barred else row.url.removeprefix(MAILTO) for row in rows}
