"""Text search on names and titles.

Text is normalized by the SQL function in ``searchable.sql``. Tables store the normalized form next to the original.
"""

import re
from typing import Any

from sqlalchemy import (
    ARRAY,
    Column,
    ColumnElement,
    Computed,
    Text,
    and_,
    bindparam,
    exists,
    func,
    null,
    or_,
    select,
)

from shared.kernel.names import normalize_pasted

NO_CODE = null()
MIN_CODE_FRAGMENT_LENGTH = 4
"""Minimum length of a search term that matches in the middle of an identifier. Shorter terms match too many."""

_typed = func.unnest(bindparam("words", type_=ARRAY(Text))).column_valued("typed")
_WORDS = select(func.array_agg(func.searchable(_typed))).scalar_subquery()
"""The normalized search terms, as a subquery that is evaluated once per query instead of once per row."""

_JOINED_WORDS = select(func.array_to_string(_WORDS, "")).scalar_subquery()
"""The normalized search terms joined together. Empty if the input was only punctuation, which matches nothing."""

_word = func.unnest(_WORDS, type_=Text).column_valued("word")


def split_search_terms(q: str | None) -> list[str]:
    """Split a search string into terms, for use as the ``words`` bind parameter."""
    return re.split(r"[\s,、;・‧]+", normalize_pasted(q)) if q else []


def search_column(name: str, *texts: str) -> Column[Any]:
    """Define a generated column that holds the normalized search text of the SQL expressions in ``texts``."""
    expression = " || ' ' || ".join(f"searchable(coalesce({text}, ''))" for text in texts)
    return Column(name, Text, Computed(expression, persisted=True))


def has_all_words(
    *texts: ColumnElement[Any], within: Any, code: Any = NO_CODE
) -> ColumnElement[bool]:
    """Return a SQL condition that is true if every search term occurs in one of ``texts`` or in the identifier
    ``code``.

    The terms come from the ``words`` bind parameter and can be in any order. Joined together, they also match a code
    that was typed with spaces. ``texts`` must be normalized, and ``within`` lists the tables of the enclosing query.
    """
    word_matches = or_(*(func.strpos(text, _word) > 0 for text in texts), _is_in_code(_word, code))
    missing_words = select(_word).where(~func.coalesce(word_matches, False)).correlate(*within)
    return and_(_JOINED_WORDS != "", or_(~exists(missing_words), _is_in_code(_JOINED_WORDS, code)))


def _is_in_code(term: Any, code: Any) -> ColumnElement[bool]:
    """Return a SQL condition that is true if ``code`` starts with ``term``, or contains it and the term is long enough."""
    position = func.strpos(func.lower(code), term)
    return and_(
        term != "",
        or_(position == 1, and_(position > 0, func.length(term) >= MIN_CODE_FRAGMENT_LENGTH)),
    )
