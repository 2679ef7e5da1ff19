"""Offline verifier for inclusion proofs of the public log: ``gongyue verify proof.txt --key KEY``.

This module shares no code with the service that writes the log, so that it cannot share its bugs. It implements the
C2SP formats tlog-proof, tlog-checkpoint, signed-note and tlog-cosignature.
"""

import base64
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from hashlib import sha256
from typing import NamedTuple

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

FORMAT = "c2sp.org/tlog-proof@v1"
LOG = 1
WITNESS = 4
"""Signature types: a log key signs the checkpoint, and a witness key signs the checkpoint together with a timestamp."""

ID_BYTES = 4
TIME_BYTES = 8
HASH_BYTES = 32
KEY_BYTES = 32
_NUMBER = re.compile(r"0|[1-9][0-9]{0,17}")
_CONTROL = re.compile(r"[\0-\x09\x0b-\x1f\x7f]")
_ENTRY = re.compile(r"([a-z0-9_/]+) ([0-9a-f]{64})")
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


class VerificationError(Exception):
    """A proof or a public key is malformed or fails verification."""


class Signature(NamedTuple):
    """A signature line of a log checkpoint. ``name`` and ``key_id`` identify the signing key."""

    name: str
    key_id: bytes
    content: bytes


@dataclass(frozen=True, slots=True)
class Proof:
    """A parsed inclusion proof for one entry of the public log.

    ``text`` is the signed part of the checkpoint. ``path`` contains the Merkle tree hashes that lead from the entry to
    the root.
    """

    name: str
    digest: str
    index: int
    path: Sequence[bytes]
    text: str
    origin: str
    size: int
    root: bytes
    signatures: Sequence[Signature]


@dataclass(frozen=True, slots=True)
class TrustedKey:
    """The public key of a log or of a witness."""

    name: str
    kind: int
    public: bytes

    @property
    def id(self) -> bytes:
        """The four-byte key id that prefixes every signature made with this key."""
        named = f"{self.name}\n".encode() + bytes([self.kind]) + self.public
        return sha256(named).digest()[:ID_BYTES]

    def signed_at(self, proof: Proof) -> datetime | None:
        """Verify this key's signature on ``proof`` and return the signing time, or None if the key has not signed.

        A log's signature has no timestamp, so the Unix epoch is returned for it. Raise ``VerificationError`` if the
        signature is invalid.
        """
        matching = [
            signature.content
            for signature in proof.signatures
            if (signature.name, signature.key_id) == (self.name, self.id)
        ]
        if not matching:
            return None

        seconds = 0
        signature = matching[0]
        text = proof.text
        if self.kind == WITNESS:
            seconds = int.from_bytes(signature[:TIME_BYTES])
            signature = signature[TIME_BYTES:]
            text = f"cosignature/v1\ntime {seconds}\n{text}"

        try:
            Ed25519PublicKey.from_public_bytes(self.public).verify(signature, text.encode())
            return _EPOCH + timedelta(seconds=seconds)
        except InvalidSignature, OverflowError:
            raise VerificationError(f"the signature of {self.name} is wrong") from None


def parse_key(text: str) -> TrustedKey:
    """Parse a public key in the form ``name+id+key``. Raise ``VerificationError`` if it is malformed."""
    name, _, rest = text.strip().partition("+")
    key_id, _, encoded = rest.partition("+")
    content = _decode_base64(encoded, f"the public key {text!r}")
    if not name or len(content) != 1 + KEY_BYTES or content[0] not in (LOG, WITNESS):
        raise VerificationError(f"{text!r} is no Ed25519 key in the form name+id+key")

    key = TrustedKey(name, content[0], content[1:])
    if key.id.hex() != key_id:
        raise VerificationError(f"the public key {text!r} has a typing error: its parts differ")
    return key


def is_proof(content: bytes) -> bool:
    """Check whether a file starts with the header of a log proof, even in an encoding that ``read`` refuses."""
    start = content[: 4 * len(FORMAT)].decode("ascii", "ignore")
    return start.replace("\0", "").startswith(FORMAT)


def read(content: bytes) -> Proof:
    """Parse the content of a proof file. Raise ``VerificationError`` if it is malformed.

    Signatures are verified without the byte order mark and the line endings that Windows may have added.
    """
    try:
        text = content.decode("utf-8-sig").replace("\r\n", "\n")
    except UnicodeDecodeError:
        raise VerificationError("it is not in UTF-8. Save it again with this encoding") from None
    if control_character := _CONTROL.search(text):
        raise VerificationError(f"there is a control character at {control_character.start()}")

    head, _, note = text.partition("\n\n")
    signed, _, signatures = note.rpartition("\n\n")
    match head.split("\n"), signed.split("\n"):
        case [first, extra, index, *path], [origin, size, root, *_] if (
            first == FORMAT and extra.startswith("extra ") and index.startswith("index ") and origin
        ):
            pass
        case _:
            raise VerificationError("it is incomplete, or its lines are in another order")

    entry = _decode_base64(extra.removeprefix("extra "), "the entry").decode(errors="replace")
    if not (parts := _ENTRY.fullmatch(entry)):
        raise VerificationError("its entry is no name with a SHA-256")
    return Proof(
        name=parts[1],
        digest=parts[2],
        index=_number(index.removeprefix("index ")),
        path=[_hash(line) for line in path],
        text=f"{signed}\n",
        origin=origin,
        size=_number(size),
        root=_hash(root),
        signatures=[_signature(line) for line in signatures.rstrip("\n").split("\n")],
    )


def _number(text: str) -> int:
    if not _NUMBER.fullmatch(text):
        raise VerificationError(f"{text!r} is no number")
    return int(text)


def _decode_base64(text: str, description: str) -> bytes:
    try:
        return base64.b64decode(text, validate=True)
    except ValueError:
        raise VerificationError(f"{description} is not in base64") from None


def _hash(line: str) -> bytes:
    digest = _decode_base64(line, f"the line {line!r}")
    if len(digest) != HASH_BYTES:
        raise VerificationError(f"the line {line!r} is no SHA-256")
    return digest


def _signature(line: str) -> Signature:
    match line.split(" "):
        case ["—", name, encoded]:
            content = _decode_base64(encoded, f"the signature of {name}")
            return Signature(name, content[:ID_BYTES], content[ID_BYTES:])
    raise VerificationError(
        f"{line!r} is no signature. Save the proof with `curl -o`, which changes nothing"
    )


def compute_root(entry: bytes, index: int, size: int, path: Sequence[bytes]) -> bytes:
    """Compute the Merkle root of a log with ``size`` entries from one entry and its inclusion path (RFC 9162, 2.1.3.2).

    Raise ``VerificationError`` if ``index`` or the length of ``path`` does not fit ``size``.
    """
    if index >= size:
        raise VerificationError(f"entry {index} is not among the first {size}")

    node_hash = sha256(b"\0" + entry).digest()
    last_index = size - 1
    for sibling in path:
        if last_index == 0:
            raise VerificationError("it has too many hashes")
        if index % 2 or index == last_index:
            node_hash = sha256(b"\1" + sibling + node_hash).digest()
            while index and not index % 2:
                index = index // 2
                last_index = last_index // 2
        else:
            node_hash = sha256(b"\1" + node_hash + sibling).digest()
        index = index // 2
        last_index = last_index // 2

    if last_index:
        raise VerificationError("hashes are missing")
    return node_hash


def run(
    content: bytes, keys: Sequence[str], original: bytes | None = None, name: str | None = None
) -> tuple[bool, list[str]]:
    """Verify the content of a proof file. Return whether the entry is proved, and the lines of the report.

    ``keys`` are the trusted public keys. At least one must have signed. If both log keys and witness keys are given,
    one of each kind must have signed. ``original`` is the content of the file whose hash the entry must contain, and
    ``name`` is the expected name of the entry.
    """
    try:
        proof = read(content)
        trusted_keys = [parse_key(key) for key in keys]

        entry = f"{proof.name} {proof.digest}".encode()
        if compute_root(entry, proof.index, proof.size, proof.path) != proof.root:
            raise VerificationError("the entry is not in the log with this checkpoint")
        if original is not None and sha256(original).hexdigest() != proof.digest:
            raise VerificationError("the original is another file, or it was changed")
        if name not in (None, proof.name) and _hashed_name(name or "") != proof.name:
            raise VerificationError(f"it is not about {name}")
        signing_times = {
            key: signed_at for key in trusted_keys if (signed_at := _signed_at(key, proof))
        }
    except VerificationError as error:
        return False, [f"NOT VALID: {error}."]

    is_proved = bool(signing_times) and {key.kind for key in signing_times} == {
        key.kind for key in trusted_keys
    }
    lines = [f"{name or proof.name} {proof.digest}"]
    if is_proved:
        lines.append(f"This is entry {proof.index} of {proof.size} in the log {proof.origin}.")
    else:
        lines.append("NOTHING IS PROVED: a signature is missing. Anybody can write such a file.")
    lines += _describe_signers(proof, trusted_keys, signing_times)
    if original is not None:
        lines.append("The original is unchanged: its SHA-256 is the one in the entry.")
    lines += (
        f"Not checked: {gap}" for gap in _unchecked_items(proof, trusted_keys, original, name)
    )
    return is_proved, lines


def _signed_at(key: TrustedKey, proof: Proof) -> datetime | None:
    """Return the time at which ``key`` signed the proof, or None if it did not.

    A log key counts only for its own log, so its name must match the checkpoint's origin.
    """
    return None if key.kind == LOG and key.name != proof.origin else key.signed_at(proof)


def _hashed_name(name: str) -> str:
    """Return the SHA-256 hash that replaces the name of a non-public item in the log."""
    return sha256(name.encode()).hexdigest()


def _describe_signers(
    proof: Proof, trusted_keys: Sequence[TrustedKey], signing_times: dict[TrustedKey, datetime]
) -> Iterator[str]:
    for key in trusted_keys:
        if key not in signing_times:
            is_other = key.kind == LOG and key.name != proof.origin
            yield f"{key.name} has not signed{': it is another log' if is_other else ''}."
        elif key.kind == LOG:
            yield f"The log {key.name} has signed."
        else:
            yield f"The witness {key.name} has signed at {signing_times[key]:%Y-%m-%d %H:%M:%S} UTC."


def _unchecked_items(
    proof: Proof, trusted_keys: Sequence[TrustedKey], original: bytes | None, name: str | None
) -> Iterator[str]:
    """Yield a description of each thing that this verification did not check."""
    trusted_ids = {(key.name, key.id) for key in trusted_keys}
    other_signers = {
        signature.name
        for signature in proof.signatures
        if (signature.name, signature.key_id) not in trusted_ids
    }
    if other_signers:
        yield f"the signatures of {', '.join(sorted(other_signers))}. Pass their public keys with --key."

    kinds = {key.kind for key in trusted_keys}
    if trusted_keys and LOG not in kinds:
        yield f"whether {proof.origin} is the log of the association. Pass its public key with --key."
    if trusted_keys and WITNESS not in kinds:
        yield "whether others see the same log. Compare checkpoints, or pass the public key of a witness."

    if original is None:
        yield "the thing itself. Pass its file with --original."
        if name is None and "/" not in proof.name:
            yield "what the entry is about. Pass its name with --name, for example notice/ntc_…"
    yield "whether what was recorded is true."
