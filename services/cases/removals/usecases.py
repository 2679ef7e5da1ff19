"""Blocks results, erases documents and recuses officers again after a restore."""

import hashlib
from collections.abc import Collection, Sequence
from functools import partial

from services.cases.docket.store.documents import erase_document
from services.cases.docket.store.matters import lock_matter
from services.cases.docket.store.outsiders import matters_assigned_to
from services.cases.docket.usecases.docket import leave
from services.cases.officers.store import recuse_from_file, recuse_from_unit
from services.cases.officers.usecases import offer_left_mediations
from services.cases.removals import store
from services.cases.results.domain.editions import blocked_text_notice
from services.cases.results.store import replace_texts
from shared.db.transaction import Transaction
from shared.kernel.actor import Subject
from shared.kernel.text import Text
from shared.stores.removals import REASON, Removal, RemovalKind, Repeated, derived_id, origin_of

RECUSED_PERSON_UNKNOWN = Text(
    "有的回避未能重新执行，因为备份中没有该工作人员。请在其重新任职或首次登录后立即运行 gongyue repeat-deletions。",
    "Some recusals were not repeated, because the backup lacks the officer. Run gongyue repeat-deletions as soon as that"
    " person has been appointed again, or has first signed in.",
)


def removal_kinds(named_officers: Collection[Subject]) -> list[RemovalKind]:
    """Return the service's kinds of removal. ``named_officers`` are the people in ``GONGYUE_OFFICERS``."""
    return [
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
        RemovalKind(
            name="recusal",
            title=Text("工作人员的回避", "Recusals of officers"),
            query=store.RECUSALS,
            repeat=partial(recuse_officers, named=named_officers),
        ),
        RemovalKind(
            name="mediator",
            title=Text("当事人已要求更换调解员的争议", "Disputes whose mediator a party removed"),
            query=store.CHALLENGED_MEDIATORS,
            repeat=remove_mediators,
        ),
    ]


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


async def recuse_officers(
    tx: Transaction, listed: Sequence[Removal], named: Collection[Subject]
) -> Repeated:
    """Add the recusals that the database lacks, unless they are listed as lifted. No docket entry is written."""
    lifted_ids = [removal.id for removal in listed if removal.is_lifted]
    settled = {origin_of(id) for id in (*lifted_ids, *await store.recusal_ids(tx))}
    missing: dict[str, list[Removal]] = {}
    for removal in sorted(listed, key=lambda removal: removal.id):
        if origin_of(removal.id) not in settled:
            missing.setdefault(origin_of(removal.id), []).append(removal)
    if not missing:
        return Repeated([])

    staff = [*await store.known_staff(tx), *named]
    repeated, advice = [], []
    with tx.repeating():
        for recusal, *later_lines in missing.values():
            matter_ids = {id for line in (recusal, *later_lines) for id in line.matter_ids}
            file_ids = await store.case_files_among(tx, matter_ids)
            if not (recusal.member_id or file_ids):  # the whole file is newer than the backup
                continue

            if person := next((person for person in staff if _is_about(recusal, person)), None):
                await _recuse(tx, recusal, person, file_ids)
                repeated.append(recusal)
            else:
                advice = [RECUSED_PERSON_UNKNOWN]
    return Repeated(repeated, advice)


async def _recuse(
    tx: Transaction, recusal: Removal, person: Subject, file_ids: Sequence[str]
) -> None:
    """Recuse a person from the listed unit, or else from each part of a case file that the backup has apart."""
    await tx.read_clock()  # a withdrawal finds the matters that a recusal has ended by its time
    kinds = recusal.matter_kinds
    if recusal.member_id:
        await recuse_from_unit(tx, person, recusal.member_id, kinds, REASON, recusal_id=recusal.id)
        await offer_left_mediations(tx, person)

    for number, file_id in enumerate(file_ids):
        recusal_id = derived_id(recusal.id, number)
        await recuse_from_file(tx, person, file_id, kinds, REASON, recusal_id=recusal_id)
        if file_id in await matters_assigned_to(tx, person):
            await leave(tx, await lock_matter(tx, file_id), str(person))


async def remove_mediators(tx: Transaction, listed: Sequence[Removal]) -> Repeated:
    """Unassign each challenged mediator, who then sees no later entry, and offer the dispute to the others."""
    removed = []
    with tx.repeating():
        for removal in listed:
            mediator = await store.mediator_from_before(tx, removal.id, removal.at)
            if mediator and _is_about(removal, mediator):
                await leave(tx, await lock_matter(tx, removal.id), str(mediator))
                await offer_left_mediations(tx, mediator)
                removed.append(removal)
    return Repeated(removed)


def _is_about(removal: Removal, person: Subject) -> bool:
    return hashlib.sha256(f"{removal.id}{person}".encode()).hexdigest() == removal.person_digest
