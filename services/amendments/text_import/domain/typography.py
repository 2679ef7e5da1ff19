"""Measuring printed lines, and undoing what a PDF file does to Chinese text."""

import re
from collections.abc import Mapping
from unicodedata import east_asian_width, normalize

from services.amendments.convention.domain.labels import CHINESE, HAN, parse_labels

_WIDE = rf"[{HAN}\u3001-\u303f\uff01-\uff60]"
_SPACE_AT_WIDE = re.compile(rf"(?<={_WIDE}) | (?={_WIDE})")
_SPACE_AT_ONE_WIDE = re.compile(rf"(?<={_WIDE}) (?=[0-9A-Za-z])|(?<=[0-9A-Za-z%]) (?={_WIDE})")
_DASH = "[-–—－―~·]{1,2}"
_PAGE_NUMBER = re.compile(
    rf"(?i){_DASH}\d{{1,3}}{_DASH}|(?:共\d+页\W?)?第\d+[页頁](?:\W?共\d+[页頁])?|page\d+(?:(?:of|/)\d+)?"
)
_OPEN_END = re.compile(r"[^。；：！？….;:!?”’」』）】\"')][”’」』）】\"')]*$")
_NOTE = re.compile(r"[。；！？.;!?]\s*[（(【][^（(【]*$")

_RADICALS: Mapping[int, str] = {
    **{code: normalize("NFKC", chr(code)) for code in range(0x2F00, 0x2FD6)},
    **dict(
        zip(
            map(ord, "⺎⺟⺠⻁⻄⻅⻆⻉⻋⻑⻓⻔⻘⻙⻚⻛⻜⻝⻢⻣⻤⻥⻦⻧⻨⻩⻪⻬⻮⻰⻳"),
            "兀母民虎西见角贝车長长门青韦页风飞食马骨鬼鱼鸟卤麦黄黾齐齿龙龟",
            strict=True,
        )
    ),
}


def without_radicals(text: str) -> str:
    """Replace dictionary radicals with the characters that look the same, such as U+2F00 with 一.

    Fonts use one glyph for both, and many PDF files record the radical.
    """
    is_traditional = "條" in text or "為" in text
    door = "戶" if is_traditional else "户"
    return text.translate({**_RADICALS, 0x2F3E: door})


def printed_width(text: str) -> int:
    """Return the width of a line in half characters, without the spaces that copying adds to Chinese text."""
    if not CHINESE.search(text):
        return len(text)
    unspaced = _SPACE_AT_WIDE.sub("", text[:400])
    return sum(2 if east_asian_width(char) in "WFA" else 1 for char in unspaced)


def is_page_number(text: str) -> bool:
    """Check whether a line can only be a page number, such as ``— 1 —`` or ``Page 1 of 3``."""
    return len(text) < 30 and _PAGE_NUMBER.fullmatch("".join(text.split())) is not None


def ends_mid_sentence(text: str) -> bool:
    """Check whether a line lacks final punctuation. A closing quotation mark or bracket alone does not end a sentence,
    unless it closes a note after the sentence.
    """
    is_note = text.endswith(("）", ")", "】")) and _NOTE.search(text[-100:])
    return not is_note and _OPEN_END.search(text[-10:]) is not None


def joined(above: str, below: str) -> str:
    """Join two parts of a wrapped sentence, with a space unless they are Chinese."""
    is_chinese = CHINESE.search(below) or re.search(_WIDE, above[-1:] + below[:1])
    return above + below if is_chinese else f"{above} {below}"


def without_added_spaces(text: str, *, everywhere: bool = False) -> str:
    """Remove the spaces between Chinese characters and digits or letters, except after the provision's number.

    With ``everywhere``, single spaces between Chinese characters are removed too.
    """
    added_space = _SPACE_AT_WIDE if everywhere else _SPACE_AT_ONE_WIDE
    unspaced = added_space.sub("", text)
    label = next(parse_labels(text), None) or next(parse_labels(unspaced), None)
    if label is None or label.printed.endswith(("）", "、")):
        return unspaced

    # Restore the space after the number (group 1) if it was removed.
    number_characters = "".join(label.printed.split())
    number = re.compile(r"\s*".join(map(re.escape, number_characters)) + r"(\s?)")
    in_original = number.match(text)
    in_unspaced = number.match(unspaced)
    if in_original and in_unspaced and in_original[1] and not in_unspaced[1]:
        return f"{in_unspaced[0]} {unspaced[in_unspaced.end() :]}"
    return unspaced
