"""A minimal C2SP tlog-witness that verifies the public log in tests. It shares no code with the log."""

import asyncio
import base64
import hashlib
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass, field

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from shared.serve import server
from tests.support.eventually import eventually
from tests.support.notifications.log_monitor import LogMonitor, node
from tests.support.ports import free_port


def is_consistent(old: int, size: int, roots: tuple[bytes, bytes], proof: list[bytes]) -> bool:
    """Verify a Merkle consistency proof between tree sizes ``old`` and ``size`` (RFC 9162, section 2.1.4.2)."""
    if old == size:
        return not proof and roots[0] == roots[1]
    parts = ([roots[0]] if old & (old - 1) == 0 else []) + proof
    if not parts:
        return False
    place, last = old - 1, size - 1
    while place & 1:
        place, last = place >> 1, last >> 1
    before = after = parts[0]
    for part in parts[1:]:
        if last == 0:
            return False
        if place & 1 or place == last:
            before, after = node(part, before), node(part, after)
            while place and not place & 1:
                place, last = place >> 1, last >> 1
        else:
            after = node(after, part)
        place, last = place >> 1, last >> 1
    return last == 0 and (before, after) == roots


@dataclass
class Witness:
    """A witness that cosigns a transparency log's checkpoints if they are consistent with the previous one.

    ``logs`` maps each log's origin to a monitor that has its public key. ``seen`` holds the latest tree size and root
    hash of each log.
    """

    logs: dict[str, LogMonitor]
    name: str = "witness.example"
    seen: dict[str, tuple[int, bytes]] = field(default_factory=dict)
    url: str = ""
    answers: list[int] = field(default_factory=list)
    _key: Ed25519PrivateKey = field(default_factory=Ed25519PrivateKey.generate)

    @property
    def verifier(self) -> str:
        """The witness's public key, in the signed-note verifier key format."""
        public = b"\4" + self._key.public_key().public_bytes_raw()
        return f"{self.name}+{self._id(public).hex()}+{base64.b64encode(public).decode()}"

    def _id(self, public: bytes) -> bytes:
        return hashlib.sha256(f"{self.name}\n".encode() + public).digest()[:4]

    async def answer(self, request: Request) -> Response:
        response = self._add_checkpoint((await request.body()).decode())
        self.answers.append(response.status_code)
        return response

    def _add_checkpoint(self, body: str) -> Response:
        head, _, checkpoint = body.partition("\n\n")
        first, *proof = head.split("\n")
        text = checkpoint.rpartition("\n\n")[0] + "\n"
        origin = text.split("\n", 1)[0]
        if origin not in self.logs:
            return Response(status_code=404)
        size, root = self.logs[origin].verify_checkpoint(checkpoint)
        known, before = self.seen.get(origin, (0, b""))
        if int(first.removeprefix("old ")) != known:
            return Response(f"{known}\n", 409, {"Content-Type": "text/x.tlog.size"})
        hashes = [base64.b64decode(line) for line in proof]
        if known and not is_consistent(known, size, (before, root), hashes):
            return Response(status_code=422)
        self.seen[origin] = size, root
        return Response(self._signature(text))

    def _signature(self, text: str) -> str:
        at = int(time.time())
        signed = self._key.sign(f"cosignature/v1\ntime {at}\n{text}".encode())
        public = b"\4" + self._key.public_key().public_bytes_raw()
        line = base64.b64encode(self._id(public) + at.to_bytes(8) + signed).decode()
        return f"— {self.name} {line}\n"


@asynccontextmanager
async def witness_server(witness: Witness) -> AsyncIterator[Witness]:
    """Serve ``witness`` over HTTP for the duration of the block, and set its ``url``."""
    port = free_port()
    running = server(
        Starlette(routes=[Route("/add-checkpoint", witness.answer, methods=["POST"])]), port=port
    )
    task = asyncio.create_task(running.serve())

    async def has_started() -> bool:
        return running.started

    await eventually(has_started)
    witness.url = f"http://127.0.0.1:{port}"
    try:
        yield witness
    finally:
        running.should_exit = True
        await task
