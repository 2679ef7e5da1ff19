"""Three-way merge of two changes to the same provision's text.

The unit of merging is the paragraph, because two individually correct word changes can combine into a wrong sentence.
"""

from collections import defaultdict
from difflib import SequenceMatcher, get_close_matches

MATCH_WINDOW = 10
"""Number of original paragraphs to search when matching a rewritten paragraph to its original."""

Edits = dict[int, list[str]]
"""New paragraphs keyed by position.

``2 * n`` is the gap before paragraph ``n``, and ``2 * n + 1`` is that paragraph.
"""


def merge_paragraphs(origin: str | None, ours: str | None, theirs: str | None) -> str | None:
    """Merge the changes that ``ours`` and ``theirs`` make to ``origin``, paragraph by paragraph.

    If both insert paragraphs at the same position, ours come first. Returns None if a text is missing, if both sides
    change or add the same paragraph, or if no paragraph remains.
    """
    if origin is None or ours is None or theirs is None:
        return None

    old = origin.split("\n")
    our_paragraphs = ours.split("\n")
    their_paragraphs = theirs.split("\n")
    our_edits = _edits(old, our_paragraphs)
    their_edits = _edits(old, their_paragraphs)

    edited_by_both = our_edits.keys() & their_edits.keys()
    if any(_is_paragraph(position) for position in edited_by_both):
        return None
    added_by_both = (set(our_paragraphs) & set(their_paragraphs)) - set(old)
    if added_by_both:
        return None

    paragraphs: list[str] = []
    for position in range(_gap_before(len(old)) + 1):
        if position in our_edits or position in their_edits:
            paragraphs += our_edits.get(position, []) + their_edits.get(position, [])
        elif _is_paragraph(position):
            paragraphs.append(old[position // 2])
    return "\n".join(paragraphs) or None


def _gap_before(index: int) -> int:
    return 2 * index


def _paragraph_position(index: int) -> int:
    return 2 * index + 1


def _is_paragraph(position: int) -> bool:
    return position % 2 == 1


def _edits(old: list[str], new: list[str]) -> Edits:
    """Return the edits that turn the paragraphs ``old`` into ``new``. A deleted paragraph maps to an empty list."""
    edits: Edits = defaultdict(list)
    matcher = SequenceMatcher(None, old, new, autojunk=False)

    for kind, old_start, old_end, new_start, new_end in matcher.get_opcodes():
        new_paragraphs = new[new_start:new_end]
        if kind == "insert":
            edits[_gap_before(old_start)] = new_paragraphs
        elif kind != "equal":
            for index in range(old_start, old_end):
                edits[_paragraph_position(index)] = []
            offsets = _match_paragraphs(old[old_start:old_end], new_paragraphs)
            for offset, paragraph in zip(offsets, new_paragraphs, strict=True):
                edits[_paragraph_position(old_start + offset)].append(paragraph)

    return edits


def _match_paragraphs(old: list[str], new: list[str]) -> list[int]:
    """Return, for each paragraph in ``new``, the index of the paragraph in ``old`` that it replaces.

    Paragraphs are matched by similarity or, if none are similar, by position.
    """
    old_indexes = []
    old_index = 0
    has_match = False
    for paragraph in new:
        if similar := get_close_matches(paragraph, old[old_index : old_index + MATCH_WINDOW], 1):
            old_index = old.index(similar[0], old_index)
            has_match = True
        old_indexes.append(old_index)

    if has_match:
        return old_indexes
    return [min(index, len(old) - 1) for index in range(len(new))]
