"""An independent monitor of the public transparency log.

The monitor knows only the log's URL and public key, and shares no code with the log.
"""

import base64
import hashlib
from dataclasses import dataclass, field

import httpx
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey


def node(left: bytes, right: bytes) -> bytes:
    return hashlib.sha256(b"\1" + left + right).digest()


def root(leaves: list[bytes]) -> bytes:
    """Return the Merkle tree root of these leaf hashes, as defined in RFC 6962."""
    if len(leaves) < 2:
        return leaves[0] if leaves else hashlib.sha256().digest()
    half = 1 << (len(leaves) - 1).bit_length() - 1
    return node(root(leaves[:half]), root(leaves[half:]))


def root_from_proof(leaf: bytes, index: int, size: int, path: list[bytes]) -> bytes:
    """Return the Merkle tree root computed from a leaf hash and its inclusion proof."""
    if size == 1:
        return leaf
    half, (*below, sibling) = 1 << (size - 1).bit_length() - 1, path
    if index < half:
        return node(root_from_proof(leaf, index, half, below), sibling)
    return node(sibling, root_from_proof(leaf, index - half, size - half, below))


class LogRewritten(Exception):
    """Raised when the log's entries contradict a checkpoint that it has published."""


@dataclass
class LogMonitor:
    """A monitor that verifies that the public log is append-only.

    ``kept`` maps the tree size of each checkpoint seen so far to its root hash.
    """

    http: httpx.AsyncClient
    url: str
    verifier: str
    kept: dict[int, bytes] = field(default_factory=dict)

    def verify_checkpoint(self, note: str) -> tuple[int, bytes]:
        """Verify the signature of the checkpoint ``note`` and return its tree size and root hash."""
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
        """Fetch the first ``size`` entries of the log."""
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

    async def fetch_and_verify(self) -> list[bytes]:
        """Fetch the whole log, verify it against all checkpoints seen so far, and return its entries."""
        answer = await self.http.get(f"{self.url}/checkpoint")
        size, head = self.verify_checkpoint(answer.raise_for_status().text)
        entries = await self.entries(size)
        leaves = [hashlib.sha256(b"\0" + entry).digest() for entry in entries]
        self.kept.setdefault(size, head)
        for seen, then in self.kept.items():
            if seen > size or root(leaves[:seen]) != then:
                raise LogRewritten(f"{seen} entries")
        return entries
