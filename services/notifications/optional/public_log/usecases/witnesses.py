"""Cosigning of the public log by external witnesses, whose signatures are appended to the latest checkpoint.

A witness signs only if the log still contains all entries that it contained before. The signature therefore shows that
nothing was rewritten since the witness first saw the log.
"""

import base64
from collections.abc import Awaitable, Callable, Mapping
from functools import partial

from services.notifications.optional.public_log import store
from services.notifications.optional.public_log.domain.merkle import (
    consistency_proof,
    tiles_for_proof,
)
from services.notifications.optional.public_log.outbound import WitnessResponse, WitnessUnavailable
from services.notifications.optional.public_log.store import SignedLog
from services.notifications.signed_notes import NoteVerifier
from shared.db.database import Database
from shared.db.transaction import Reader
from shared.kernel.errors import NotFound
from shared.workers import part_failed

Send = Callable[[str, str], Awaitable[WitnessResponse]]
"""A function that sends a request body to the witness at a URL. It raises ``WitnessUnavailable``."""


class WitnessRefuses(Exception):
    """A witness refused to sign the public log, because the log is unknown to it or inconsistent with what it saw
    before.
    """


async def ask_witnesses(database: Database, send: Send, witnesses: Mapping[str, str]) -> None:
    """Have the public log's latest checkpoint signed by each witness (an external server) that has not signed it yet.

    ``witnesses`` maps public keys to URLs. An unavailable witness can sign later. If any witness refuses,
    ``WitnessRefuses`` is raised after all have been contacted.
    """
    refusals = []
    for key, url in witnesses.items():
        try:
            await _obtain_signature(database, partial(send, url), key)
        except WitnessUnavailable as error:
            part_failed(error)
        except WitnessRefuses as refusal:
            refusals.append(f"{url}: {refusal}")

    if refusals:
        raise WitnessRefuses("; ".join(refusals))


async def _obtain_signature(
    database: Database, send: Callable[[str], Awaitable[WitnessResponse]], key: str
) -> None:
    """Have the witness with the public ``key`` sign the latest checkpoint, and store its signature.

    Do nothing if there is no checkpoint or the witness has signed it. Raise ``WitnessRefuses`` if the response has no
    valid signature.
    """
    verifier = NoteVerifier.parse(key)
    async with database.read() as db:
        try:
            state = await store.get_state(db)
        except NotFound:
            return
        if verifier.signature_in(state.checkpoint):
            return

        signed_sizes = {row.verifier: row.witness_size for row in await store.keys_used(db)}
        last_signed_size = min(signed_sizes.get(key) or 0, state.size)
        request = await _build_request(db, state, last_signed_size)

    response = await send(request)
    if response.size is not None and response.size <= state.size:
        # The witness last signed another size than we assumed. Retry with a proof from that size.
        async with database.read() as db:
            request = await _build_request(db, state, response.size)
        response = await send(request)

    signature = verifier.signature_in(f"{state.checkpoint}{response.lines}")
    if signature is None:
        raise WitnessRefuses(f"status {response.status} for the log with {state.size} entries")

    async with database.begin() as tx:
        await store.add_signature(tx, state, f"{signature}\n")
        await store.record_key(tx, key, state.size)


async def _build_request(db: Reader, state: SignedLog, old: int) -> str:
    """Build a witness request: the latest checkpoint, with a consistency proof from the log size ``old``."""
    lines = [f"old {old}"]
    if old:
        positions = {*tiles_for_proof(old - 1, state.size), *tiles_for_proof(old, state.size)}
        tiles = await store.tiles_at(db, positions)
        lines += [
            base64.b64encode(node_hash).decode()
            for node_hash in consistency_proof(tiles, old, state.size)
        ]
    return "\n".join([*lines, "", state.checkpoint])
