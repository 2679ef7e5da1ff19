"""Finds the words that could change the meaning of a date: negations, changes, open ranges and restrictions.

Each ``check_`` function raises ``Ambiguous`` for the first such word.
"""

import re
from collections.abc import Iterable
from itertools import pairwise

from services.amendments.days_off.domain import words
from services.amendments.days_off.domain.tokens import Ambiguous, Token

_WORD_OR_HAN = re.compile(rf"{words.HAN}|[a-z']+")
_HARMLESS_AFTER_RANGE = ("之间", "为止", "无")
"""无 stands in the column for working days of a table of holidays."""

MAX_SHORT_WORDS = 5
"""A clause with more words or Chinese characters is prose, in which a word such as 不 need not refer to a date."""


def of_kind(tokens: Iterable[Token], *kinds: str) -> list[Token]:
    return [token for token in tokens if token.kind in kinds]


def is_short(clause: list[Token]) -> bool:
    return sum(len(_WORD_OR_HAN.findall(token.text)) for token in clause) <= MAX_SHORT_WORDS


def find_word(
    pattern: re.Pattern[str], tokens: Iterable[Token]
) -> tuple[Token, re.Match[str]] | None:
    """Return the first unknown word that matches ``pattern`` outside the name of a holiday, and the match."""
    for token in of_kind(tokens, "word"):
        without_names = words.NAME.sub(lambda name: "_" * len(name[0]), token.text)
        if match := pattern.search(without_names):
            return token, match
    return None


def check_absent(
    pattern: re.Pattern[str], tokens: Iterable[Token], reason: words.AmbiguityReason
) -> None:
    """Reject an unknown word that matches ``pattern``."""
    if hit := find_word(pattern, tokens):
        token, match = hit
        raise Ambiguous(token, reason, match)


def check_reversing(tokens: list[Token]) -> None:
    """Reject a word such as 取消 or 半天, which can change a date from anywhere in its line."""
    for token in of_kind(tokens, "word"):
        for reason, pattern in words.REVERSING.items():
            if match := pattern.search(token.text):
                raise Ambiguous(token, reason, match)


def reject_date_qualifiers(tokens: list[Token]) -> None:
    """Reject anything that can change a date in the same clause: a negation, restriction, "ditto" or time of day."""
    check_reversing(tokens)

    dates = of_kind(tokens, "date")
    if dates and all(len(token.days) > 1 for token in dates):
        tokens = [token for token in tokens if token.text not in _HARMLESS_AFTER_RANGE]
    for reason, pattern in words.MODIFYING.items():
        check_absent(pattern, tokens, reason)
    if not of_kind(tokens, "status"):
        check_absent(words.SAME, tokens, "unclear")

    for token in of_kind(tokens, "time", "count"):
        if token.kind == "time" or "." in token.text:
            raise Ambiguous(token, "partial")


def check_range_ends(clause: list[Token]) -> None:
    """Raise ``Ambiguous`` for a date that is only one end of a period, as in "2月12日以后" (after 12 February) or
    "10月1日放假3天" (1 October, three days off).
    """
    significant = [
        token
        for token in clause
        if token.kind != "neutral" and (token.kind == "date" or not token.in_brackets)
    ]
    for first, second in pairwise(significant):
        if first.kind == "word" and second.kind == "date" and words.BEFORE_DATE.search(first.text):
            is_only_date = len(of_kind(clause, "date")) == 1
            # Harmless: "closed for Feb 12" and "由2月5日至12日放假".
            is_harmless = (first.text.endswith(("for", "of")) and is_only_date) or (
                first.text.endswith("由") and len(second.days) > 2
            )
            if not is_harmless:
                # These Chinese words suggest an exchange with another day, as in "补2月11日".
                raise Ambiguous(
                    first, "changed" if first.text[-1] in "补由与跟用" else "open_range"
                )

        is_single_day = first.kind == "date" and len(first.days) == 1
        if is_single_day and second.kind == "word" and words.AFTER_DATE.match(second.text):
            raise Ambiguous(second, "open_range")

    check_count(clause)


def check_count(tokens: list[Token]) -> None:
    """Reject single dates that are said to last longer, as in "10月1日放假3天" and "10月1日 10月7日 共7天"."""
    days = [day for token in tokens for day in token.days]
    if len(days) not in (1, 2) or any("周末" in token.text for token in tokens):
        return

    span = (days[-1] - days[0]).days + 1
    for count in of_kind(tokens, "count"):
        exceeds_single_date = len(days) == 1 and not re.match(r"[1一](?![\d十周])", count.text)
        counts_days_between = span > len(days) and re.match(rf"{span}\D", count.text)
        if exceeds_single_date or counts_days_between:
            raise Ambiguous(count, "open_range")


def check_start(clause: list[Token]) -> None:
    """Reject days off that have a first day but no last day, as in "2月5日起放假"."""
    if sum(len(token.days) for token in clause) > 1 or of_kind(clause, "count"):
        return
    for token in of_kind(clause, "word"):
        if (match := words.START.search(token.text)) and "起义" not in token.text:
            raise Ambiguous(token, "open_range", match)


def check_neighbors(status: Token, clause: list[Token]) -> None:
    """Reject an unknown word that is attached to ``status``. It could be a negation that the vocabulary lacks."""
    index = clause.index(status)
    for token in of_kind(clause[max(index - 1, 0) : index + 2], "word"):
        gap = max(token.start - status.end, status.start - token.end)
        is_english = token.text.isascii() and status.text.isascii()
        max_gap = 1 if is_english else 0
        is_attached = gap <= max_gap
        if is_attached and not words.HARMLESS.fullmatch(token.text):
            raise Ambiguous(token, "unclear")
