"""A Merkle tree (RFC 6962), stored as tiles of up to 256 hashes (C2SP tlog-tiles)."""

import hashlib
from collections.abc import Iterable, Mapping

HASH_BYTES = 32
HEIGHT = 8
WIDTH = 1 << HEIGHT

TilePosition = tuple[int, int]
"""The position of a Merkle tree tile, as ``(level, number)``.

Level 0 holds the leaf hashes, level 1 holds one hash for each full tile of level 0, and so on.
"""

Tiles = Mapping[TilePosition, bytes]


def leaf_hash(entry: bytes) -> bytes:
    """Return the Merkle leaf hash of a log entry."""
    return hashlib.sha256(b"\0" + entry).digest()


def edge_of(size: int) -> list[TilePosition]:
    """Return the position of the last tile on each level of a Merkle tree with ``size`` entries.

    These tiles determine the root hash, and they are the only existing tiles that an append changes.
    """
    levels = range((size.bit_length() + HEIGHT - 1) // HEIGHT)
    return [(level, size >> HEIGHT * (level + 1)) for level in levels]


def tiles_for_proof(index: int, size: int) -> list[TilePosition]:
    """Return the positions of the tiles needed for an inclusion proof of the entry at ``index``."""
    edge = edge_of(size)
    above_entry = [(level, index >> HEIGHT * (level + 1)) for level, _ in edge]
    return sorted({*edge, *above_entry})


def append_to_tiles(edge: Tiles, size: int, entries: Iterable[bytes]) -> dict[TilePosition, bytes]:
    """Append ``entries`` to a Merkle tree of ``size`` entries, and return the updated and new tiles.

    ``edge`` holds the tree's last tile on each level.
    """
    tiles = {position: bytearray(hashes) for position, hashes in edge.items()}

    for index, entry in enumerate(entries, size):
        level = 0
        new_hash = leaf_hash(entry)
        while True:
            tile = tiles.setdefault((level, index >> HEIGHT * (level + 1)), bytearray())
            tile += new_hash
            if len(tile) < WIDTH * HASH_BYTES:
                break
            # The tile is full, so its root is appended to the next level.
            level += 1
            new_hash = _subtree_root(bytes(tile))

    return {position: bytes(hashes) for position, hashes in tiles.items()}


def root_of(tiles: Tiles, high: int, low: int = 0) -> bytes:
    """Return the Merkle root hash of the entries from ``low`` up to but not including ``high``.

    By default, this is the root of the whole tree with ``high`` entries.
    """
    count = high - low
    is_power_of_two = count & (count - 1) == 0
    if is_power_of_two:  # a complete subtree, whose hashes lie in a single tile
        level = (count.bit_length() - 1) // HEIGHT
        first = low >> HEIGHT * level
        last = high >> HEIGHT * level
        offset = first % WIDTH * HASH_BYTES
        hashes = tiles[level, first // WIDTH]
        return _subtree_root(hashes[offset : offset + (last - first) * HASH_BYTES])

    middle = _middle(low, high)
    return _node_hash(root_of(tiles, middle, low), root_of(tiles, high, middle))


def inclusion_proof(tiles: Tiles, index: int, high: int, low: int = 0) -> list[bytes]:
    """Return the Merkle inclusion proof for the entry at ``index`` in a tree with ``high`` entries.

    The hashes are ordered from the leaf's sibling to the root's child.
    """
    if high - low == 1:
        return []

    middle = _middle(low, high)
    if index < middle:
        return [*inclusion_proof(tiles, index, middle, low), root_of(tiles, high, middle)]
    return [*inclusion_proof(tiles, index, high, middle), root_of(tiles, middle, low)]


def consistency_proof(
    tiles: Tiles, old: int, high: int, low: int = 0, *, is_known: bool = True
) -> list[bytes]:
    """Return the Merkle consistency proof that the tree with ``old`` entries is a prefix of the one with ``high``
    entries.

    ``is_known`` is whether the verifier already has the hash of the entries up to ``old``.
    """
    if old == high:
        return [] if is_known else [root_of(tiles, high, low)]

    middle = _middle(low, high)
    if old <= middle:
        below = consistency_proof(tiles, old, middle, low, is_known=is_known)
        return [*below, root_of(tiles, high, middle)]
    below = consistency_proof(tiles, old, high, middle, is_known=False)
    return [*below, root_of(tiles, middle, low)]


def _middle(low: int, high: int) -> int:
    """Return where a range of entries splits into subtrees: after the largest power of two below its length."""
    return low + (1 << (high - low - 1).bit_length() - 1)


def _node_hash(left: bytes, right: bytes) -> bytes:
    return hashlib.sha256(b"\1" + left + right).digest()


def _subtree_root(hashes: bytes) -> bytes:
    """Return the Merkle root of concatenated hashes, whose number must be a power of two."""
    while len(hashes) > HASH_BYTES:
        pair_offsets = range(0, len(hashes), 2 * HASH_BYTES)
        hashes = b"".join(
            hashlib.sha256(b"\1" + hashes[offset : offset + 2 * HASH_BYTES]).digest()
            for offset in pair_offsets
        )
    return hashes
