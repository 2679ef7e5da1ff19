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
    mine = _edits(old, ours.split("\n"))
    others = _edits(old, theirs.split("\n"))
    if any(place % 2 for place in mine.keys() & others.keys()):
        return None
    if set(ours.split("\n")) & set(theirs.split("\n")) - set(old):
        return None
    paragraphs: list[str] = []
    for place in range(2 * len(old) + 1):
        if place in mine or place in others:
            paragraphs += mine.get(place, []) + others.get(place, [])
        elif place % 2:
            paragraphs.append(old[place // 2])
    return "\n".join(paragraphs) or None


def _edits(old: list[str], new: list[str]) -> Edits:
    edits: Edits = defaultdict(list)
    for kind, a, b, c, d in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        if kind == "insert":
            edits[2 * a] = new[c:d]
        elif kind != "equal":
            edits.update({2 * n + 1: [] for n in range(a, b)})
            for n, paragraph in zip(_match_paragraphs(old[a:b], new[c:d]), new[c:d], strict=True):
                edits[2 * (a + n) + 1].append(paragraph)
    return edits


def _match_paragraphs(old: list[str], new: list[str]) -> list[int]:
    """Return, for each paragraph in ``new``, the index of the paragraph in ``old`` that it replaces.

    Paragraphs are matched by similarity or, if none are similar, by position.
    """
    places = []
    at = 0
    found = False
    for paragraph in new:
        if similar := get_close_matches(paragraph, old[at : at + MATCH_WINDOW], 1):
            at = old.index(similar[0], at)
            found = True
        places.append(at)
    return places if found else [min(n, len(old) - 1) for n in range(len(new))]
