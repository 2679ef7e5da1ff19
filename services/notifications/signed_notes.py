"""Signing and verification of the public log's checkpoints.

The formats are C2SP signed-note, tlog-checkpoint and tlog-cosignature.
"""

import base64
import hashlib
from collections.abc import Sequence
from dataclasses import dataclass

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey

ED25519 = b"\1"
COSIGNATURE = b"\4"
ID_BYTES = 4
TIME_BYTES = 8
KEY_BYTES = 32


class LogSigningKey:
    """An Ed25519 private key that signs checkpoints of the public log. ``origin`` is the name of the log."""

    def __init__(self, origin: str, seed: bytes) -> None:
        self._key = Ed25519PrivateKey.from_private_bytes(seed)
        self._origin = origin
        self._public = ED25519 + self._key.public_key().public_bytes_raw()
        self._id = _key_id(origin, self._public)

    @property
    def verifier(self) -> str:
        """The public key in the ``name+id+key`` format that transparency log tools accept."""
        return f"{self._origin}+{self._id.hex()}+{base64.b64encode(self._public).decode()}"

    def signature(self, text: str) -> str:
        """Sign ``text`` and return the signature line for a signed note."""
        signed = base64.b64encode(self._id + self._key.sign(text.encode())).decode()
        return f"— {self._origin} {signed}\n"


def checkpoint(origin: str, size: int, root: bytes, keys: Sequence[LogSigningKey]) -> str:
    """Return a signed checkpoint stating that the log has ``size`` entries and the root hash ``root``."""
    text = f"{origin}\n{size}\n{base64.b64encode(root).decode()}\n"
    return f"{text}\n{''.join(key.signature(text) for key in keys)}"


@dataclass(frozen=True, slots=True)
class NoteVerifier:
    """The public key of a transparency log or a witness. ``kind`` is the signature type: Ed25519 or cosignature."""

    name: str
    kind: bytes
    key: bytes

    @classmethod
    def parse(cls, text: str) -> NoteVerifier:
        """Parse a public key in the ``name+id+key`` format. Raise ``ValueError`` if it is invalid."""
        try:
            name, key_id, encoded = text.split("+", 2)
            public = base64.b64decode(encoded, validate=True)
        except ValueError:
            raise ValueError(f"{text} is no public key in the form name+id+key") from None

        kind = public[:1]
        key = public[1:]
        if kind not in (ED25519, COSIGNATURE) or len(key) != KEY_BYTES:
            raise ValueError(f"{text} is no Ed25519 key")
        if _key_id(name, public).hex() != key_id:
            raise ValueError(f"{text} has an error: its parts do not belong together")
        return cls(name, kind, key)

    def signature_in(self, note: str) -> str | None:
        """Return the line of a signed note that holds a valid signature by this key, or None if there is none."""
        text, _, signatures = note.rpartition("\n\n")
        for line in signatures.splitlines():
            if self._has_signed(f"{text}\n", line):
                return line
        return None

    def _has_signed(self, text: str, line: str) -> bool:
        """Check whether ``line`` is a valid signature of ``text`` by this key. A cosignature also signs its timestamp."""
        try:
            dash, name, encoded = line.split(" ")
            signed = base64.b64decode(encoded, validate=True)
        except ValueError:
            return False

        key_id = signed[:ID_BYTES]
        signature = signed[ID_BYTES:]
        if dash != "—" or name != self.name or key_id != _key_id(self.name, self.kind + self.key):
            return False

        if self.kind == COSIGNATURE:
            timestamp = signature[:TIME_BYTES]
            signature = signature[TIME_BYTES:]
            text = f"cosignature/v1\ntime {int.from_bytes(timestamp)}\n{text}"

        try:
            Ed25519PublicKey.from_public_bytes(self.key).verify(signature, text.encode())
        except InvalidSignature:
            return False
        return True


def _key_id(name: str, public: bytes) -> bytes:
    return hashlib.sha256(f"{name}\n".encode() + public).digest()[:ID_BYTES]
