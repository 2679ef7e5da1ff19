"""A model of a text as paragraphs by position, for random tests of merging."""

from random import Random

Paragraphs = dict[tuple[str, int], str]
"""The text of each paragraph, by its article's id and its index."""


def random_words(random: Random) -> str:
    return "".join(chr(random.randrange(0x7000, 0x9000)) for _ in range(12))


def articles_of(paragraphs: Paragraphs) -> dict[str, str]:
    """Return the text of each article, by id."""
    lines: dict[str, list[str]] = {}
    for (article, _), text in sorted(paragraphs.items()):
        lines.setdefault(article, []).append(text)
    return {article: "\n".join(texts) for article, texts in lines.items()}
