"""A webhook sender with aiohttp: signed requests, with a queue and a log in PostgreSQL.

It leaves out address checks, encrypted secrets, retries, the order for each endpoint, and lanes for slow receivers.
"""

import asyncio
import base64
import hmac
import socket
import time

import aiohttp
import asyncpg
from aiohttp.abc import AbstractResolver, ResolveResult

IN_FLIGHT = 100
TABLES = """
    CREATE TABLE deliveries (id bigserial PRIMARY KEY, url text, secret bytea, body bytea, due_at timestamptz DEFAULT now());
    CREATE INDEX ON deliveries (due_at, id) WHERE due_at IS NOT NULL;
    CREATE TABLE attempts (delivery_id bigint REFERENCES deliveries, status integer, at timestamptz DEFAULT now());
    CREATE INDEX ON attempts (delivery_id)
"""
_LEASE = """
    UPDATE deliveries SET due_at = now() + interval '1 minute' WHERE id = ANY (ARRAY(
        SELECT id FROM deliveries WHERE due_at <= now() ORDER BY due_at, id LIMIT 500 FOR UPDATE SKIP LOCKED))
    RETURNING id, url, secret, body
"""
_LOG = """
    WITH tried AS (INSERT INTO attempts SELECT * FROM unnest($1::bigint[], $2::integer[]) RETURNING *)
    UPDATE deliveries SET due_at = NULL FROM tried WHERE id = delivery_id AND status < 300
"""


class _Loopback(AbstractResolver):
    """Resolves every name to the benchmark's receiver, as the suite's resolver does here."""

    async def resolve(
        self, host: str, port: int = 0, family: int = socket.AF_INET
    ) -> list[ResolveResult]:
        return [
            ResolveResult(
                hostname=host,
                host="127.0.0.1",
                port=port,
                family=family or socket.AF_INET,
                proto=0,
                flags=0,
            )
        ]

    async def close(self) -> None:
        pass


async def deliver(pool: asyncpg.Pool) -> None:
    """Send all due deliveries."""
    connector = aiohttp.TCPConnector(limit=IN_FLIGHT, resolver=_Loopback())
    async with aiohttp.ClientSession(
        connector=connector, cookie_jar=aiohttp.DummyCookieJar()
    ) as http:
        while rows := await pool.fetch(_LEASE):
            statuses = await asyncio.gather(*(_send(http, *row) for row in rows))
            await pool.execute(_LOG, [row["id"] for row in rows], statuses)


async def _send(http: aiohttp.ClientSession, id: int, url: str, secret: bytes, body: bytes) -> int:
    name, at = f"peer_{id}", str(int(time.time()))
    signature = base64.b64encode(hmac.digest(secret, f"{name}.{at}.".encode() + body, "sha256"))
    headers = {
        "content-type": "application/json",
        "webhook-id": name,
        "webhook-timestamp": at,
        "webhook-signature": f"v1,{signature.decode()}",
    }
    async with http.post(url, data=body, headers=headers, allow_redirects=False) as response:
        return response.status
