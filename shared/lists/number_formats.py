"""Renders numbers and dates as a spreadsheet displays them, given a number format of ECMA-376 (section 18.8.31).

Scientific notation, fractions and numerals in words are not rendered, so such cells keep their stored value. The
available libraries drop leading zeros or units, or need a compiler to install.
"""

import operator
import re
from datetime import datetime
from decimal import ROUND_HALF_UP, Decimal
from functools import lru_cache

from shared.lists.dates import MONTHS

MAX_FORMAT_LENGTH = 255

CHINESE_DATE_FORMATS = {
    **dict.fromkeys((27, 36, 50, 52, 57), 'yyyy"年"m"月"'),
    **dict.fromkeys((28, 29, 51, 53, 54, 58), 'm"月"d"日"'),
    **dict.fromkeys((32, 34, 55), 'h"时"mm"分"'),
    **dict.fromkeys((33, 35, 56), 'h"时"mm"分"ss"秒"'),
    30: "m-d-yy",
    31: 'yyyy"年"m"月"d"日"',
}
"""The built-in formats of Excel and WPS in Chinese, by id. A workbook refers to them without defining them."""

_TOKEN = re.compile(
    r'"[^"]*"|\[[^\]]*\]|[\\!_*].|general|am/pm|a/p|e[+-]|y+|m+|d+|h+|s+|a{3,}|.',
    re.IGNORECASE | re.DOTALL,
)
_CONDITION = re.compile(r"\[([<>=]{1,2})(-?\d+(?:\.\d+)?)\]")
_COMPARISONS = {
    "<": operator.lt,
    "<=": operator.le,
    "=": operator.eq,
    ">": operator.gt,
    ">=": operator.ge,
    "<>": operator.ne,
}
_PLACEHOLDERS = ("0", "#", "?")


def number_text(number: float, code: str) -> str:
    """Return ``number`` as the format ``code`` displays it, or an empty string if the format is not supported."""
    tokens, is_signed = _section_for(number, _sections(code))
    if any(token.lower().startswith(("e+", "e-", "[dbnum")) for token in tokens) or _is_fraction(
        tokens
    ):
        return ""

    sign = "-" if is_signed and number < 0 else ""
    plain = f"{abs(number):.15g}"
    placeholders = [index for index, token in enumerate(tokens) if token in _PLACEHOLDERS]
    rendered = [plain if token.lower() in ("general", "@") else _literal(token) for token in tokens]
    if placeholders:
        _fill_digits(rendered, tokens, placeholders, Decimal(plain))
    return sign + "".join(rendered).strip()


def date_text(moment: datetime, code: str) -> str:
    """Return ``moment`` as the format ``code`` displays it, or an empty string if the ISO date is to be used.

    That is the case if the format shows a day without the full year, because the text alone would be ambiguous.
    """
    tokens = _sections(code)[0]
    parts = [token.lower() for token in tokens]
    is_unsupported = any(part.startswith(("[dbnum", "[$-f800", "[$-x-sys")) for part in parts)
    has_day = "d" in parts or "dd" in parts
    if is_unsupported or (has_day and "yyyy" not in parts):
        return ""

    fields = [index for index, part in enumerate(parts) if part[0] in "ymdhs"]
    rendered = [_literal(token) for token in tokens]
    for order, index in enumerate(fields):
        before = parts[fields[order - 1]][0] if order else ""
        after = parts[fields[order + 1]][0] if order + 1 < len(fields) else ""
        # In Excel, `m` means minutes after hours or before seconds, and otherwise the month.
        rendered[index] = _date_part(moment, parts[index], is_time=before == "h" or after == "s")

    # Weekdays are left out, and times use the 24-hour clock.
    shown = (
        text
        for text, part in zip(rendered, parts, strict=True)
        if not re.match("aaa|am/pm|a/p", part)
    )
    return "".join(shown).strip(" ,")


def _date_part(moment: datetime, token: str, *, is_time: bool) -> str:
    """Render one token of a date format, such as ``yyyy``. With ``is_time``, ``m`` is the minute and not the month."""
    letter = token[0]
    length = len(token)
    if letter == "y":
        return f"{moment.year}" if length > 2 else f"{moment.year % 100:02}"
    if length > 2 and letter in "md":
        name = MONTHS[moment.month - 1].title() if letter == "m" else ""
        return name[:3] if length == 3 else name

    month_or_minute = moment.minute if is_time else moment.month
    number = {"m": month_or_minute, "d": moment.day, "h": moment.hour, "s": moment.second}[letter]
    return str(number).zfill(min(length, 2))


@lru_cache(maxsize=256)
def _sections(code: str) -> list[list[str]]:
    """Split a format into its sections, which semicolons separate, and each section into tokens."""
    sections: list[list[str]] = [[]]
    for token in _TOKEN.findall(code[:MAX_FORMAT_LENGTH].replace("G/通用格式", "General")):
        if token == ";":  # noqa: S105 - not a password
            sections.append([])
        else:
            sections[-1].append(token)
    return sections


def _section_for(number: float, sections: list[list[str]]) -> tuple[list[str], bool]:
    """Return the section that applies to ``number``, and whether a minus sign must be added to it."""
    conditions = [
        next(filter(None, map(_CONDITION.fullmatch, section)), None) for section in sections
    ]
    if any(conditions):
        for section, condition in zip(sections, conditions, strict=True):
            compare = _COMPARISONS.get(condition[1]) if condition else None
            if not condition or (compare and compare(number, float(condition[2]))):
                return section, True
        return [], False

    # Without conditions, the sections are for positive numbers, negative numbers and zero.
    # A section with @ is for text.
    if number < 0 and len(sections) > 1 and "@" not in sections[1]:
        return sections[1], False
    if number == 0 and len(sections) > 2:
        return sections[2], True
    return sections[0], True


def _is_fraction(tokens: list[str]) -> bool:
    if "/" not in tokens:
        return False
    slash = tokens.index("/")
    return slash > 0 and tokens[slash - 1] in ("?", "#")


def _literal(token: str) -> str:
    """Return the text that a token displays literally. Colors, conditions and padding display nothing."""
    match token[0]:
        case '"':
            return token[1:-1]
        case "[":
            return token[2:-1].partition("-")[0] if token[1:2] == "$" else ""
        case "\\" | "!":
            return token[1:]
        case "_" | "*":
            return ""
    return token


def _fill_digits(
    rendered: list[str], tokens: list[str], placeholders: list[int], number: Decimal
) -> None:
    """Replace the digit placeholders in ``rendered``, which are at ``placeholders``, with the digits of ``number``."""
    point = tokens.index(".") if "." in tokens else len(tokens)
    integer_places = [index for index in placeholders if index < point]
    decimal_places = [index for index in placeholders if index > point]
    number *= 100 ** tokens.count("%")

    # A comma within the integer part groups the digits. Each later comma divides the number by a thousand.
    is_grouped = False
    for index, token in enumerate(tokens):
        if token == "," and index > placeholders[0]:  # noqa: S105
            rendered[index] = ""
            if integer_places and index < integer_places[-1]:
                is_grouped = True
            else:
                number /= 1000

    rounded = number.scaleb(len(decimal_places)).to_integral_value(ROUND_HALF_UP)
    digits = f"{rounded:f}".zfill(len(decimal_places) + 1)
    integer_digits = digits[: len(digits) - len(decimal_places)]
    decimal_digits = digits[len(digits) - len(decimal_places) :]

    # Only the placeholder 0 shows a trailing zero.
    for order, index in enumerate(decimal_places):
        rendered[index] = (
            decimal_digits[order]
            if tokens[index] == "0" or decimal_digits[order:].strip("0")
            else ""
        )
    if decimal_places and not any(rendered[index] for index in decimal_places):
        rendered[point] = ""

    min_digits = sum(1 for index in integer_places if tokens[index] == "0")
    integer_digits = integer_digits.lstrip("0").zfill(min_digits)
    if is_grouped and integer_digits:
        integer_digits = f"{int(integer_digits):,}"

    for index in reversed(integer_places[1:]):
        rendered[index] = integer_digits[-1:]
        integer_digits = integer_digits[:-1]
    if integer_places:  # the first placeholder takes all remaining digits
        rendered[integer_places[0]] = integer_digits
    else:
        rendered[point] = integer_digits + rendered[point]
