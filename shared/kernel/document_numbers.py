"""The office's own document numbers (文号), such as 云互协〔2027〕3号 or YIA/2027/003.

A number is free text with a serial number and, optionally, a year. The rest of the text is its prefix.
"""

import re
from dataclasses import dataclass
from enum import StrEnum
from unicodedata import normalize

from shared.kernel.chinese_numerals import with_arabic_digits
from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text

MAX_DOCUMENT_NUMBER_LENGTH = 60
POINTER = "/document_number"

_DIGITS = re.compile(r"[0-9]+")
_YEAR = re.compile(r"(?:19|20|21)[0-9]{2}")
_JOINED_YEAR = re.compile(r"(20[0-9]{2})[0-9]{2,}")
_POSSIBLE_YEAR = re.compile(
    r"""(?x) (?<![0-9]) (?:
        (?:20)? ([0-9]{2}) (?= [^0-9]+ [0-9] )  # before the serial number: 〔27〕17号
      | 20 ([0-9]{2})                           # joined to it: SX20271
      | ([0-9]{2}) [0-9]{2}                     # SX27015
      | (?<= [0-9][-/] ) ([0-9]{2}) $           # after it: 5/27
    )"""
)
_NEARBY_YEARS = 5
"""Two digits are taken for a year only if it is at most this far from the document's year."""
_MAX_SERIAL_DIGITS = 9
_CHINESE_FORM = re.compile(
    r"([^\x00-\x7f]+?) ?[\[(【〔] ?([0-9]{4}) ?[\])】〕] ?(第?) ?([0-9]+) ?号"
)


class Series(StrEnum):
    """A sequence of numbers with its own prefix.

    Published results do not share the series of cases, because members would see gaps for the confidential documents.
    """

    CIRCULARS = "circulars"
    CASES = "cases"
    RESULTS = "results"
    PROMULGATIONS = "promulgations"


class DocumentNumberIncomplete(Invalid):
    """The document number needs a serial number in digits, such as the 3 in YIA/2027/3."""

    zh = "文号须有用阿拉伯数字书写的顺序号，如“云互协〔2027〕3号”中的3。"
    title = Text("文号缺少顺序号", "The document number has no serial number")
    places = (POINTER,)


class DocumentNumberTaken(Conflict):
    """Another document already has this number. The next free number is ``next_number``."""

    zh = "该文号已被其他文件使用。下一个可用的文号是 ``next_number``。"
    title = Text("文号已被使用", "The document number is already in use")


@dataclass(frozen=True, slots=True)
class DocumentNumber:
    """A parsed number. Two numbers are the same if their ``prefix``, ``year`` and ``serial`` are.

    ``prefix`` has only letters and digits. ``year`` is 0 if the number has none.
    """

    text: str
    prefix: str
    year: int
    serial: int

    @classmethod
    def parse(cls, typed: str) -> DocumentNumber:
        """Parse a number as an officer typed it. Raise ``DocumentNumberIncomplete`` if it has no serial number."""
        text = _standard_form(typed)
        year, serial = _find_year_and_serial(text)
        rest = _replace_matches(text, [(serial, ""), (year, "")])
        prefix = "".join(
            char for char in rest.casefold() if char.isalnum() and char not in "年第号"
        )
        return cls(
            text=text, prefix=prefix, year=int(year[0]) if year else 0, serial=int(serial[0])
        )

    @property
    def named_year(self) -> int | None:
        """The year that the number names, even if it is joined to the serial number, as in SX2026015."""
        if self.year:
            return self.year
        joined = _JOINED_YEAR.fullmatch(str(self.serial))
        return int(joined[1]) if joined else None

    def can_continue_in(self, year: int) -> bool:
        """Check whether a number for ``year`` can be derived from this one.

        It cannot if this one may contain another year in a form that ``renumbered`` does not replace, as in 〔27〕17号.
        """
        if self.year:
            return True
        if self.named_year:
            return self.named_year == year

        for groups in _POSSIBLE_YEAR.findall(with_arabic_digits(self.text)):
            possible_year = 2000 + int("".join(groups))
            if abs(possible_year - year) <= _NEARBY_YEARS:
                return possible_year == year
        return True

    def renumbered(self, year: int, serial: int) -> str:
        """Return a number of the same form with another year and serial number. Leading zeros are preserved."""
        old_year, old_serial = _find_year_and_serial(self.text)
        width = len(old_serial[0]) if old_serial[0].startswith("0") else 0
        return _replace_matches(
            self.text, [(old_serial, f"{serial:0{width}}"), (old_year, str(year))]
        )


def _standard_form(typed: str) -> str:
    """Use plain digits and, in the usual Chinese form, the brackets 〔〕, which most keyboards lack."""
    text = " ".join(typed.split())
    if match := _CHINESE_FORM.fullmatch(normalize("NFKC", text)):
        return match.expand(r"\1〔\2〕\3\4号")
    return re.sub("[０-９]", lambda digit: normalize("NFKC", digit[0]), text)


def _find_year_and_serial(text: str) -> tuple[re.Match[str] | None, re.Match[str]]:
    """Find the year and the serial number, which is the last other group of digits."""
    groups = list(_DIGITS.finditer(text))
    year = next((group for group in groups if _YEAR.fullmatch(group[0])), None)
    others = [group for group in groups if group is not year]
    if not others or len(others[-1][0]) > _MAX_SERIAL_DIGITS:
        raise DocumentNumberIncomplete
    return year, others[-1]


def _replace_matches(text: str, changes: list[tuple[re.Match[str] | None, str]]) -> str:
    spans = [(*match.span(), replacement) for match, replacement in changes if match]
    for start, end, replacement in sorted(spans, reverse=True):
        text = text[:start] + replacement + text[end:]
    return text
