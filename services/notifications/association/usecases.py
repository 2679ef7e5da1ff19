"""Change the names, the office and the seal of the association."""

from dataclasses import replace
from hashlib import sha256

from services.notifications.association import store
from services.notifications.association.domain import check_seal
from shared.db.transaction import Transaction
from shared.kernel.association import Association


async def change(tx: Transaction, seal: bytes | None = None, **fields: str | None) -> Association:
    """Replace some fields from now on. ``seal``: the picture that ``seal_sha256`` names."""
    present = await store.lock_association(tx)
    changed = replace(present, **fields)
    if changed != present:
        await store.add_change(tx, changed, seal)
    return changed


async def set_seal(tx: Transaction, seal: bytes) -> Association:
    """Use this picture from now on. Raises SealRefused."""
    check_seal(seal)
    return await change(tx, seal, seal_sha256=sha256(seal).hexdigest())
