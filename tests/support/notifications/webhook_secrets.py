"""Rotates an endpoint's secret, and checks how the secret is used and stored."""

import base64
from typing import Any

from sqlalchemy import text
from standardwebhooks import Webhook, WebhookVerificationError

from tests.support.notifications.endpoint_owners import Owners, path_of
from tests.support.notifications.office import NotificationsOffice
from tests.support.notifications.webhook_receiver import Received

TABLES = "SELECT tablename FROM pg_tables WHERE schemaname = 'public'"


def verifies(secret: str, request: Received) -> bool:
    """True if a receiver that knows only ``secret`` accepts the request."""
    try:
        Webhook(secret).verify(request.body, dict(request.headers))
    except WebhookVerificationError:
        return False
    return True


async def rotate_secret(
    owners: Owners, unit: str, made: dict[str, Any], *, compromised: bool = False
) -> dict[str, Any]:
    rotated: dict[str, Any] = await owners.of(unit).post(
        f"{path_of(made)}/secret-rotation", {"compromised": compromised}
    )
    return rotated


async def tables_with_plaintext(office: NotificationsOffice, secret: str) -> list[str]:
    """The tables that contain ``secret`` in any readable form."""
    written = secret.removeprefix("whsec_")
    key = base64.b64decode(written)
    forms = [written, key.hex(), base64.urlsafe_b64encode(key).decode(), repr(key)[2:-1]]
    found = []
    async with office.database.begin() as tx:
        for (table,) in await tx.rows(text(TABLES)):
            rows = await tx.rows(text(f'SELECT t::text FROM "{table}" t'))
            if any(form in row for (row,) in rows for form in forms):
                found.append(table)
    return found
