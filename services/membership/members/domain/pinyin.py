"""Sort keys that put Chinese names into pinyin order, as in a dictionary.

Importing pypinyin takes 60 MB that are never released, so only a subprocess calls ``sort_keys``.
"""

import json
from collections.abc import Mapping, Sequence

MAX_SORTED_CHARACTERS = 60
"""A key is part of a cursor, whose length is limited."""

_READINGS_IN_NAMES = {ord("长"): "cháng", ord("厦"): "xià", ord("曾"): "zēng"}
"""Outside a word that it knows, pypinyin takes the reading that is most frequent in prose. Names use these instead."""

_WORDS_IN_NAMES = {
    "朝阳": [["cháo"], ["yáng"]],
    "漯河": [["luò"], ["hé"]],
    "省长": [["shěng"], ["cháng"]],
    "市长": [["shì"], ["cháng"]],
    "州长": [["zhōu"], ["cháng"]],
    "县长": [["xiàn"], ["cháng"]],
    "镇长": [["zhèn"], ["cháng"]],
}
"""Words that pypinyin reads otherwise. In 深圳市长城, 市 ends the place and 长 begins the name, so there is no mayor.

Keys are cached, so a change of the readings needs a migration that empties ``name_keys``.
"""

_FIRST_IDEOGRAPH_IN_GB2312 = b"\xb0"


def spelling_for_sorting(name: str, searchable: Mapping[str, str]) -> str:
    """Return a name in simplified characters and lower case, without punctuation.

    ``searchable`` maps each character to its form for searches. A character of GB 2312 stays, because it has a reading
    of its own: 乾 (qián) is also a traditional form of 干 (gān).
    """
    return "".join(
        character if _is_simplified(character) else searchable[character] for character in name
    )


def _is_simplified(character: str) -> bool:
    return character.encode("gb2312", errors="ignore") >= _FIRST_IDEOGRAPH_IN_GB2312


def sort_keys(spellings: Sequence[str]) -> list[str]:
    """Return a key for each name. Compared by code points, the keys order by syllable, tone and character in turn.

    Digits, letters and characters without a known reading come first.
    """
    from pypinyin import (  # noqa: PLC0415 - see the module's docstring
        Style,
        lazy_pinyin,
        load_phrases_dict,
        load_single_dict,
    )

    load_single_dict(_READINGS_IN_NAMES)
    load_phrases_dict(_WORDS_IN_NAMES)

    keys = []
    for spelling in spellings:
        syllables = lazy_pinyin(
            spelling,
            style=Style.TONE3,
            neutral_tone_with_five=True,
            errors=lambda characters: [" "] * len(characters),
        )
        pairs = list(zip(syllables, spelling, strict=True))[:MAX_SORTED_CHARACTERS]
        keys.append("".join(syllable + character for syllable, character in pairs))
    return keys


def sort_keys_of_json(spellings: bytes) -> list[str]:
    """Return the keys for a JSON array of names, which is how a subprocess receives them."""
    return sort_keys(json.loads(spellings))
