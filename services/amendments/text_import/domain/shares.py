"""The words for shares in a convention's text, so that the default majority does not contradict the text unnoticed."""

import re
from collections.abc import Iterable

from services.amendments.convention.domain.provision import ConventionText

_NUMERAL = r"[\d一二两三四五六七八九十百千]"
_SHARE = re.compile(
    rf"{_NUMERAL}分之{_NUMERAL}|半数|(?<![\d/])\d{{1,2}}[/／]\d{{1,2}}(?![\d/])|\bmajority\b|\bhalf of\b"
    r"|\d\s?[%％]|\bper ?cent\b"
    r"|\b(?:a|one|two|three|four|five|six|seven|eight|nine)[- ]"
    r"(?:half|third|quarter|fourth|fifth|sixth|eighth|tenth|twentieth)s?\b(?![- ]part)",
    re.IGNORECASE,
)
_DEFAULT_SHARE = re.compile(
    rf"(?<!{_NUMERAL})(?:三分之二|十分之一|2[/／]3|1[/／]10)(?!{_NUMERAL})"
    r"|(?<![\d.．])10\s?(?:[%％]|per ?cent\b)"
    r"|\b(?:majority of (?:at least )?)?two[- ]thirds(?: majority)?\b|\b(?:a|one)[- ]tenth\b",
    re.IGNORECASE,
)
"""The shares of the reference rulebook: two thirds adopt an amendment, and one tenth proposes it."""


def share_sentences(text: ConventionText) -> list[str]:
    """Return the sentences of the binding text that mention a share."""
    sentences = (
        sentence.strip()
        for provision in text.provisions
        for sentence in re.split(r"(?<=[。；;\n])", provision.texts.get(text.binding) or "")
    )
    return [sentence for sentence in sentences if _SHARE.search(sentence)]


def has_other_share(sentences: Iterable[str]) -> bool:
    """Check whether any of the sentences mentions a share other than the two defaults."""
    return any(_SHARE.search(_DEFAULT_SHARE.sub(" ", sentence)) for sentence in sentences)
