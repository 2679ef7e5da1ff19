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
    if any(t.lower().startswith(("e+", "e-", "[dbnum")) for t in tokens) or _is_fraction(tokens):
        return ""
    sign = "-" if is_signed and number < 0 else ""
    plain = f"{abs(number):.15g}"
    places = [n for n, token in enumerate(tokens) if token in _PLACEHOLDERS]
    out = [plain if token.lower() in ("general", "@") else _literal(token) for token in tokens]
    if places:
        _fill_digits(out, tokens, places, Decimal(plain))
    return sign + "".join(out).strip()


def date_text(moment: datetime, code: str) -> str:
    """Return ``moment`` as the format ``code`` displays it, or an empty string if the ISO date is to be used.

    That is the case if the format shows a day without the full year, because the text alone would be ambiguous.
    """
    tokens = _sections(code)[0]
    parts = [token.lower() for token in tokens]
    if any(part.startswith(("[dbnum", "[$-f800", "[$-x-sys")) for part in parts) or (
        {"d", "dd"} & {*parts} and "yyyy" not in parts
    ):
        return ""
    fields = [n for n, part in enumerate(parts) if part[0] in "ymdhs"]
    out = [_literal(token) for token in tokens]
    for order, n in enumerate(fields):
        before = parts[fields[order - 1]][0] if order else ""
        after = parts[fields[order + 1]][0] if order + 1 < len(fields) else ""
        out[n] = _date_part(moment, parts[n], is_time=before == "h" or after == "s")
    # Weekdays are left out, and times use the 24-hour clock.
    shown = (t for t, part in zip(out, parts, strict=True) if not re.match("aaa|am/pm|a/p", part))
    return "".join(shown).strip(" ,")


def _date_part(moment: datetime, token: str, *, is_time: bool) -> str:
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
    sections: list[list[str]] = [[]]
    for token in _TOKEN.findall(code[:MAX_FORMAT_LENGTH].replace("G/通用格式", "General")):
        if token == ";":  # noqa: S105 - not a password
            sections.append([])
        else:
            sections[-1].append(token)
    return sections


def _section_for(number: float, sections: list[list[str]]) -> tuple[list[str], bool]:
    """Return the section that applies to ``number``, and whether a minus sign must be added to it."""
    conditions = [next(filter(None, map(_CONDITION.fullmatch, one)), None) for one in sections]
    if any(conditions):
        for section, condition in zip(sections, conditions, strict=True):
            compare = _COMPARISONS.get(condition[1]) if condition else None
            if not condition or (compare and compare(number, float(condition[2]))):
                return section, True
        return [], False
    if number < 0 and len(sections) > 1 and "@" not in sections[1]:
        return sections[1], False
    return sections[2 if number == 0 and len(sections) > 2 else 0], True


def _is_fraction(tokens: list[str]) -> bool:
    return "/" in tokens and bool({"?", "#"} & {*tokens[: tokens.index("/")][-1:]})


def _literal(token: str) -> str:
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


def _fill_digits(out: list[str], tokens: list[str], places: list[int], number: Decimal) -> None:
    """Replace the digit placeholders in ``out``, which are at ``places``, with the digits of ``number``."""
    point = tokens.index(".") if "." in tokens else len(tokens)
    whole = [n for n in places if n < point]
    decimals = [n for n in places if n > point]
    is_grouped = False
    number *= 100 ** tokens.count("%")
    for n, token in enumerate(tokens):
        if token == "," and n > places[0]:  # noqa: S105
            out[n] = ""
            if whole and n < whole[-1]:
                is_grouped = True
            else:
                number /= 1000
    rounded = number.scaleb(len(decimals)).to_integral_value(ROUND_HALF_UP)
    digits = f"{rounded:f}".zfill(len(decimals) + 1)
    left = digits[: len(digits) - len(decimals)]
    right = digits[len(digits) - len(decimals) :]
    for order, n in enumerate(decimals):
        out[n] = right[order] if tokens[n] == "0" or right[order:].strip("0") else ""
    if decimals and not any(out[n] for n in decimals):
        out[point] = ""
    left = left.lstrip("0").zfill(sum(tokens[n] == "0" for n in whole))
    if is_grouped and left:
        left = f"{int(left):,}"
    for n in reversed(whole[1:]):
        out[n] = left[-1:]
        left = left[:-1]
    first = whole[0] if whole else point
    out[first] = left if whole else left + out[point]
