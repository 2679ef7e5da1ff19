"""Use cases that update the association's profile: names, contact details and seal (logo)."""

from dataclasses import replace
from hashlib import sha256

from services.notifications.association import store
from services.notifications.association.domain import check_seal
from shared.db.transaction import Transaction
from shared.kernel.association import Association


async def update_association(
    tx: Transaction, seal: bytes | None = None, **fields: str | None
) -> Association:
    """Update the given fields of the association's profile and return the new profile.

    ``seal`` is the logo image whose hash is passed as ``seal_sha256``.
    """
    current = await store.lock_association(tx)
    changed = replace(current, **fields)
    if changed != current:
        await store.add_change(tx, changed, seal)
    return changed


async def set_seal(tx: Transaction, seal: bytes) -> Association:
    """Validate an image and make it the association's seal (logo). Raise ``SealRefused`` if it is invalid."""
    check_seal(seal)
    return await update_association(tx, seal, seal_sha256=sha256(seal).hexdigest())
