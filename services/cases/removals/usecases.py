"""Blocks results and erases documents again after a restore."""

from collections.abc import Sequence

from services.cases.docket.store.documents import erase_document
from services.cases.removals import store
from services.cases.results.domain.editions import blocked_text_notice
from services.cases.results.store import replace_texts
from shared.db.transaction import Transaction
from shared.kernel.text import Text
from shared.stores.removals import REASON, Removal, RemovalKind, Repeated


async def block_results(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    by_edition = {(removal.id, removal.published_at): removal for removal in listed}

    blocked = []
    for row in await store.unblocked_editions(tx, {removal.id for removal in listed}):
        if removal := by_edition.get((row.case_id, row.published_at)):
            await replace_texts(tx, row.number, [row.edition], blocked_text_notice(REASON))
            blocked.append(removal)
    return Repeated(blocked)


async def erase_documents(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    document_ids = await store.unerased_documents(tx, {removal.id for removal in listed})
    for document_id in document_ids:
        await erase_document(tx, document_id, REASON)
    return Repeated([removal for removal in listed if removal.id in document_ids])


REMOVAL_KINDS = (
    RemovalKind(
        name="result",
        title=Text("已撤回正文的案件通报", "Withdrawn texts of case results"),
        query=store.BLOCKED_RESULTS,
        repeat=block_results,
    ),
    RemovalKind(
        name="case_document",
        title=Text("已删除的案件材料", "Erased case documents"),
        query=store.ERASED_DOCUMENTS,
        repeat=erase_documents,
    ),
)
