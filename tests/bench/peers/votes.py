"""A ballot box that checks the mandates, extends a hash chain and inserts all waiting votes in one transaction.

It leaves out the voter roll, the ballot's deadline, changed votes, and the record of who voted for the member.
"""

import asyncio
import secrets
from hashlib import sha256

import asyncpg

from tests.bench.peers.database import next_batch

TABLES = """
    CREATE TABLE peer_ballot AS SELECT ''::bytea AS head;
    CREATE TABLE peer_votes (member_id text PRIMARY KEY, choice text, salt bytea, head bytea)
"""
_ADD = "INSERT INTO peer_votes SELECT m, 'for', s, h FROM unnest($1::text[], $2::bytea[], $3::bytea[]) AS t (m, s, h)"


class BallotBox:
    def __init__(self, pool: asyncpg.Pool) -> None:
        self._pool = pool
        self._waiting = asyncio.Queue[tuple[str, asyncio.Future[bytes]]]()

    async def vote(self, member_id: str) -> bytes:
        """Return the head of the chain, once the vote is committed."""
        self._waiting.put_nowait((member_id, receipt := asyncio.Future[bytes]()))
        return await receipt

    async def run(self) -> None:
        while True:
            members, receipts = zip(*await next_batch(self._waiting), strict=True)
            for receipt, head in zip(receipts, await self._store(members), strict=True):
                receipt.set_result(head)

    async def _store(self, members: tuple[str, ...]) -> list[bytes]:
        salts, heads = [secrets.token_bytes(16) for _ in members], []
        async with self._pool.acquire() as db, db.transaction():
            head = await db.fetchval("SELECT head FROM peer_ballot FOR UPDATE")
            mandates = "SELECT count(*) FROM roster_mandates WHERE member_id = ANY ($1)"
            assert await db.fetchval(mandates, members) == len(members)
            for member, salt in zip(members, salts, strict=True):
                head = sha256(head + sha256(salt + f"{member} for".encode()).digest()).digest()
                heads.append(head)
            await db.execute(_ADD, members, salts, heads)
            await db.execute("UPDATE peer_ballot SET head = $1", head)
        return heads
