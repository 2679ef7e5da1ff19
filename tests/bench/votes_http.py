"""Voting over HTTP."""

import asyncio
import tempfile
from collections.abc import Iterator, Sequence
from itertools import count
from pathlib import Path

from sqlalchemy import text

from services.amendments.service import amendments
from shared.db.database import Database
from tests.bench.apps import issuer, load, running_app
from tests.bench.goal import REPETITIONS, Count, Figure, Measured, interleaved, size
from tests.bench.servers import Servers, open_database
from tests.bench.votes import open_poll
from tests.support.suite import SUITE

CONNECTIONS, SECONDS = 256, size(2, 1)
UNITS = size(8_000, 4_000)
"""Units per repetition. There are more than can vote in the time, so each vote uses a new token and is its unit's
first.
"""

_WRK_SCRIPT = """
local tokens, sent, receipts = {}, 0, nil

function init(arguments)
  for line in io.lines(arguments[1]) do tokens[#tokens + 1] = line end
  receipts = io.open(arguments[2], "w")
end

function request()
  local place = sent % #tokens
  local choice = math.floor(sent / #tokens) % 2 == 0 and "for" or "against"
  sent = sent + 1
  local member, token = tokens[place + 1]:match("(%S+) (%S+)")
  local headers = {
    ["Gongyue-Member"] = member,
    ["Authorization"] = "Bearer " .. token,
    ["Content-Type"] = "application/json"
  }
  return wrk.format("PUT", nil, headers, '{"choice":"' .. choice .. '"}')
end

function response(status, _, body)
  if status == 200 then receipts:write(body:match('"leaf":"(%x+)"'), "\\n") end
end
"""


async def measure(servers: Servers) -> Measured:
    """Votes per second of one app process, which verifies the tokens and returns a receipt after the commit."""
    url = await servers.migrated("amendments", amendments(suite=SUITE).migrations)
    database = open_database(url)
    ballot_id = await open_poll(database, UNITS * REPETITIONS)
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        folder = Path(name)
        crowd = Crowd(folder, ballot_id)
        await asyncio.to_thread(_sign, folder)
        async with running_app("amendments", folder, AMENDMENTS_DATABASE_URL=url) as app:
            (rates,) = await interleaved(lambda: crowd.rate(app))
    counts = [*crowd.counts(), *await _found(database, crowd.receipts)]
    await database.close()
    figure = Figure(f"votes over HTTP, {CONNECTIONS} connections", "/s", rates)
    return Measured(counts=counts, figures=[figure])


class Crowd:
    """The voters at one server. Collects their receipts over all repetitions."""

    def __init__(self, folder: Path, ballot_id: str) -> None:
        self._folder = folder
        self._path = f"/v1/proposals/{ballot_id}/vote"
        self._tokens = count()
        self._requests = 0
        self.receipts: list[str] = []

    def counts(self) -> Iterator[Count]:
        """The number of requests and of receipts, which must be equal."""
        yield Count("answers with a receipt", self._requests, len(self.receipts))

    async def rate(self, address: str) -> float:
        """Vote for some seconds. Returns votes per second."""
        script, receipts = self._folder / "vote.lua", self._folder / "receipts"
        script.write_text(_WRK_SCRIPT)
        sent = await load(
            address + self._path,
            *(f"-c{CONNECTIONS}", f"-d{SECONDS}", "-s", str(script)),
            arguments=(str(_tokens(self._folder, next(self._tokens))), str(receipts)),
        )
        received = receipts.read_text().splitlines()
        self._requests += sent.requests
        self.receipts += received
        return len(received) / sent.seconds


async def _found(database: Database, leaves: Sequence[str]) -> list[Count]:
    """Check that every vote with a receipt counts, and that the hash chain is complete."""
    async with database.begin() as tx:
        standing = await tx.value(
            text("SELECT count(*) FROM votes WHERE counts AND leaf = ANY (:leaves)"),
            leaves=[bytes.fromhex(leaf) for leaf in leaves],
        )
        length = await tx.value(text("SELECT sequence FROM vote_chains"))
        entered = await tx.value(text("SELECT count(*) FROM votes"))
    return [
        Count("votes acknowledged over HTTP that count", len(leaves), standing),
        Count("votes in the chain", length or 0, entered),
    ]


def _tokens(folder: Path, repetition: int) -> Path:
    return folder / f"tokens-{repetition}"


def _sign(folder: Path) -> None:
    """Write one file per repetition. Each line has a unit and the token of its representative."""
    signer = issuer(folder)
    for repetition in range(REPETITIONS):
        numbers = range(repetition * UNITS + 1, (repetition + 1) * UNITS + 1)
        _tokens(folder, repetition).write_text(
            "".join(f"mem_{n:032} {signer.token(sub=f'rep {n}')}\n" for n in numbers)
        )
