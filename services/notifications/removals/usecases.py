"""Blocks texts and files, hides petitions, and stops webhooks, again after a restore.

Each issued edition of a circular has its own line in the removal list, so a block extends only to unissued ones.
"""

from collections.abc import Sequence

from services.notifications.circulars.domain.blocking import blocked_text_placeholder
from services.notifications.circulars.domain.circular import Circular
from services.notifications.circulars.store import circulars
from services.notifications.circulars.store.blocking import lock_editions
from services.notifications.circulars.usecases.blocking import erase_copies, erase_texts
from services.notifications.endpoints import store as endpoints
from services.notifications.endpoints.domain.endpoint import LISTENING
from services.notifications.petitions.domain import PetitionStatus, PetitionStep, StepKind
from services.notifications.petitions.store import lock_petitions, save_petitions
from services.notifications.removals import store
from shared.db.transaction import Transaction
from shared.kernel.text import Text
from shared.stores.removals import REASON, RESTORE, Removal, RemovalKind, Repeated


async def block_texts(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    """Erase the text of each listed circular. One that is scheduled in the backup is then not issued."""
    blocked = []
    for removal in listed:
        editions = await lock_editions(tx, removal.id)
        circular = next((edition for edition in editions if edition.id == removal.id), None)
        if circular is None or not _has_blocked_text(circular, removal):
            continue

        affected = [
            edition
            for edition in _with_unissued(circular.id, editions)
            if edition.content.body == circular.content.body
        ]
        await erase_texts(tx, editions, affected, REASON)
        for edition in affected:
            await circulars.save_circular(tx, edition)
        blocked.append(removal)
    return Repeated(blocked)


def _has_blocked_text(circular: Circular, removal: Removal) -> bool:
    """Check whether a circular still has the text that was blocked. A draft may have got another after a restore."""
    if circular.is_text_blocked or circular.content.body.zh == blocked_text_placeholder(REASON).zh:
        return False
    return (circular.issued_at or circular.updated_at) <= removal.at


def _with_unissued(circular_id: str, editions: Sequence[Circular]) -> list[Circular]:
    return [edition for edition in editions if edition.id == circular_id or not edition.issued_at]


async def block_files(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    circular_ids = await store.circulars_of_files(tx, {removal.id for removal in listed})

    for document_id, circular_id in circular_ids.items():
        editions = _with_unissued(circular_id, await lock_editions(tx, circular_id))
        for document in await circulars.documents_of(tx, circular_id):
            if document.id == document_id:
                for edition in await erase_copies(tx, editions, document.sha256, REASON):
                    await circulars.save_circular(tx, edition)
    return Repeated([removal for removal in listed if removal.id in circular_ids])


async def mark_petitions(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    """Mark each listed petition as entered in error. It may be another member's request."""
    locked = await lock_petitions(tx, [removal.id for removal in listed])
    mark = PetitionStep(kind=StepKind.ERROR_MARK, at=tx.now, by=RESTORE, text=REASON)

    marked = []
    for removal in listed:
        petition = locked.get(removal.id)
        if petition and petition.status is not PetitionStatus.IN_ERROR:
            petition.add_step(mark)
            await save_petitions(tx, petition)
            marked.append(removal)
    return Repeated(marked)


async def stop_webhooks(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    """Stop each listed endpoint, unless it was enabled again before the backup."""
    locked = await endpoints.lock_endpoints(tx, {removal.id for removal in listed})

    stopped = []
    for removal in listed:
        endpoint = locked.get(removal.id)
        if endpoint and endpoint.status in LISTENING and endpoint.updated_at <= removal.at:
            endpoint.stop(tx.now)
            await endpoints.save_endpoint(tx, endpoint)
            stopped.append(removal)
    return Repeated(stopped)


REMOVAL_KINDS = (
    RemovalKind(
        name="circular_text",
        title=Text("已撤回正文的通知", "Withdrawn texts of circulars"),
        query=store.BLOCKED_TEXTS,
        repeat=block_texts,
    ),
    RemovalKind(
        name="circular_file",
        title=Text("已撤回的通知附件", "Withdrawn attachments of circulars"),
        query=store.BLOCKED_FILES,
        repeat=block_files,
    ),
    RemovalKind(
        name="petition",
        title=Text("误登记的意见和咨询", "Requests that were entered in error"),
        query=store.PETITIONS_IN_ERROR,
        repeat=mark_petitions,
    ),
    RemovalKind(
        name="webhook",
        title=Text(
            "已停用或删除的 Webhook 和群机器人", "Stopped or deleted webhooks and group robots"
        ),
        query=store.STOPPED_WEBHOOKS,
        repeat=stop_webhooks,
    ),
)
