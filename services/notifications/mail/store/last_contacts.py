"""The contact addresses of units that have left."""

from collections.abc import Sequence

from sqlalchemy import any_, bindparam, select

from services.notifications.endpoints.domain.endpoint import MAILTO
from services.notifications.endpoints.domain.lifecycle import EndpointStatus
from services.notifications.endpoints.store import is_for_others
from services.notifications.endpoints.tables import webhook_endpoints
from services.notifications.notices.tables import notices
from shared.db.transaction import Reader
from shared.kernel.actor import Issuer


async def left_among(db: Reader, units: Sequence[str]) -> list[str]:
    """Those of ``units`` that were members, and are none now."""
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
    select(_endpoint.member_id, _endpoint.url, is_for_others(webhook_endpoints).label("is_barred"))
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
    """The last address of each of ``units`` that has one. None if the notice ``is_for_others`` than the person who reads it."""
    known_as = issuer and issuer.known_as
    rows = await db.rows(_ADDRESSES, notice_id=notice_id, units=list(units), issuer=known_as)
    return {row.member_id: None if row.is_barred else row.url.removeprefix(MAILTO) for row in rows}
