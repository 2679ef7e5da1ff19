"""Checks the public log."""

import json
from base64 import b64decode
from dataclasses import dataclass, field

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey

from tests.e2e.analyst.notation import Get, H, check


@dataclass
class Kept:
    """What the program remembers: keys by their name and id, and roots by their size."""

    keys: dict[tuple[str, str], bytes] = field(default_factory=dict)
    roots: dict[int, bytes] = field(default_factory=dict)


def read(get: Get, kept: Kept) -> dict[str, str]:
    """The hashes in the log by their names."""
    # 1. Read GET /v1/log. Store each verifier in keys that does not belong to a witness, and trust only these keys from
    # then on. Split a verifier at its first two plus signs into a name, a hexadecimal id, and the base64 encoding of
    # the byte 1 followed by an Ed25519 key.
    log = json.loads(get("/v1/log"))
    if not kept.keys:
        own = [key["verifier"].split("+", 2) for key in log["keys"] if not key["is_witness"]]
        kept.keys = {(name, id): b64decode(key)[1:] for name, id, key in own}
    # 2. An empty line divides checkpoint into a text, which ends with a line feed, and signatures. The lines of the
    # text are the name, the size, and the root in base64.
    text, signatures = log["checkpoint"].split("\n\n")
    name, size, signed_root = text.split("\n")
    # 3. The last word of a signature line is the base64 encoding of a 4-byte key id followed by the signature. Check
    # that one line has the name and id of a stored key, and a valid signature of the text.
    signed = [b64decode(line.split()[-1]) for line in signatures.splitlines()]
    keyed = [(kept.keys.get((name, one[:4].hex())), one[4:]) for one in signed]
    check(3, any(key and is_signed(key, signature, f"{text}\n") for key, signature in keyed))
    # 4. Read the entries, 256 at a time: {url}/tile/entries/000, 001 and so on; 1234 is x001/234. If the last tile has
    # only n entries, add .p/{n}.
    entries = []
    for number, first in enumerate(range(0, int(size), 256)):
        n = int(size) - first
        path = f"{number:03}" if number < 1000 else f"x{number // 1000:03}/{number % 1000:03}"
        tile = get(f"{log['url']}/tile/entries/{path}" + (f".p/{n}" if n < 256 else ""))
        # 5. In a tile, each entry is prefixed with its length as a big-endian 16-bit integer. An entry is a name, a
        # space, and a hash in hexadecimal.
        while tile:
            end = 2 + tile[0] * 256 + tile[1]
            entries.append(tile[2:end])
            tile = tile[end:]
    hashes = dict(entry.decode().split(" ") for entry in entries)

    # 6. The root of one entry is H(0x00 + entry). The root of several entries is H(0x01 + root(left) + root(right)),
    # where the size of left is the largest power of two below the number of entries.
    def root(part: list[bytes]) -> bytes:
        if len(part) == 1:
            return H(b"\x00" + part[0])
        left = 1
        while left * 2 < len(part):
            left *= 2
        return H(b"\x01" + root(part[:left]) + root(part[left:]))

    # 7. Check that the root of all entries equals the checkpoint's root, and that no name occurs twice.
    check(7, root(entries) == b64decode(signed_root) and len(hashes) == len(entries))
    # 8. Store the size and the root. Every later version of the log must have at least that many entries, and its
    # prefix of that size must have this root.
    for earlier, its_root in kept.roots.items():
        check(8, len(entries) >= earlier and root(entries[:earlier]) == its_root)
    kept.roots[len(entries)] = b64decode(signed_root)
    return hashes


def is_signed(key: bytes, signature: bytes, text: str) -> bool:
    try:
        Ed25519PublicKey.from_public_bytes(key).verify(signature, text.encode())
    except InvalidSignature:
        return False
    return True
