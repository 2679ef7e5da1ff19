"""Somebody who checks the public log from outside: it knows its address and its public key, and shares no code with it."""

import base64
import hashlib
from dataclasses import dataclass, field

import httpx
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey


def node(left: bytes, right: bytes) -> bytes:
    return hashlib.sha256(b"\1" + left + right).digest()


def root(leaves: list[bytes]) -> bytes:
    """The root over these leaf hashes, by the definition in RFC 6962."""
    if len(leaves) < 2:
        return leaves[0] if leaves else hashlib.sha256().digest()
    half = 1 << (len(leaves) - 1).bit_length() - 1
    return node(root(leaves[:half]), root(leaves[half:]))


def proved(leaf: bytes, index: int, size: int, path: list[bytes]) -> bytes:
    """The root that follows from a leaf hash and its proof."""
    if size == 1:
        return leaf
    half, (*below, sibling) = 1 << (size - 1).bit_length() - 1, path
    if index < half:
        return node(proved(leaf, index, half, below), sibling)
    return node(sibling, proved(leaf, index - half, size - half, below))


class Rewritten(Exception):
    """The log contradicts what it said before."""


@dataclass
class LogMonitor:
    """A monitor. ``kept``: sizes and roots of the checkpoints that it has seen."""

    http: httpx.AsyncClient
    url: str
    verifier: str
    kept: dict[int, bytes] = field(default_factory=dict)

    def opened(self, note: str) -> tuple[int, bytes]:
        """The size and the root in a checkpoint, whose signature is checked."""
        text, _, signatures = note.rpartition("\n\n")
        name, key_id, key = self.verifier.split("+", 2)
        signed = [base64.b64decode(line.split(" ")[2]) for line in signatures.splitlines()]
        public = Ed25519PublicKey.from_public_bytes(base64.b64decode(key)[1:])
        (signature,) = (s for s in signed if s[:4].hex() == key_id)
        public.verify(signature[4:], f"{text}\n".encode())
        origin, size, encoded = text.splitlines()
        assert origin == name
        return int(size), base64.b64decode(encoded)

    async def entries(self, size: int) -> list[bytes]:
        """The first ``size`` entries of the log."""
        found: list[bytes] = []
        for number in range(-(-size // 256)):
            width = min(256, size - number * 256)
            part = "" if width == 256 else f".p/{width}"
            answer = await self.http.get(f"{self.url}/tile/entries/{number:03}{part}")
            content = answer.raise_for_status().content
            while content:
                end = 2 + int.from_bytes(content[:2])
                found.append(content[2:end])
                content = content[end:]
        return found

    async def look(self) -> list[bytes]:
        """Read the whole log and compare it with all checkpoints seen so far. Returns its entries."""
        answer = await self.http.get(f"{self.url}/checkpoint")
        size, head = self.opened(answer.raise_for_status().text)
        entries = await self.entries(size)
        leaves = [hashlib.sha256(b"\0" + entry).digest() for entry in entries]
        self.kept.setdefault(size, head)
        for seen, then in self.kept.items():
            if seen > size or root(leaves[:seen]) != then:
                raise Rewritten(f"{seen} entries")
        return entries
