"""Conversion between integers and Roman numerals, letters and English words.

Numerals cover 1 to 999, letters 1 to 26, and words 1 to 99.
"""

from shared.kernel.chinese_numerals import HIGHEST

_ROMAN = (
    (900, "CM"),
    (500, "D"),
    (400, "CD"),
    (100, "C"),
    (90, "XC"),
    (50, "L"),
    (40, "XL"),
    (10, "X"),
    (9, "IX"),
    (5, "V"),
    (4, "IV"),
    (1, "I"),
)


def roman(number: int) -> str:
    """Format ``number`` in uppercase Roman numerals."""
    numeral = ""
    for value, letters in _ROMAN:
        count, number = divmod(number, value)
        numeral += letters * count
    return numeral


_ONES = [
    "One",
    "Two",
    "Three",
    "Four",
    "Five",
    "Six",
    "Seven",
    "Eight",
    "Nine",
    "Ten",
    "Eleven",
    "Twelve",
    "Thirteen",
    "Fourteen",
    "Fifteen",
    "Sixteen",
    "Seventeen",
    "Eighteen",
    "Nineteen",
]
_TENS = ["Twenty", "Thirty", "Forty", "Fifty", "Sixty", "Seventy", "Eighty", "Ninety"]
HIGHEST_WORD = 99
HIGHEST_LETTER = 26


def word(number: int) -> str:
    """Format ``number`` as an English word, such as Nine or Twenty-One. Numbers above 99 are formatted as digits."""
    if not 0 < number <= HIGHEST_WORD:
        return str(number)
    if number < 20:
        return _ONES[number - 1]

    tens, ones = divmod(number, 10)
    tens_word = _TENS[tens - 2]
    return f"{tens_word}-{_ONES[ones - 1]}" if ones else tens_word


def letter(number: int) -> str:
    """Format ``number`` as a lowercase letter (1 is "a"). Numbers above 26 are formatted as digits."""
    return chr(ord("a") + number - 1) if 0 < number <= HIGHEST_LETTER else str(number)


_FROM_ROMAN = {roman(number): number for number in range(1, HIGHEST + 1)}
_FROM_WORD = {word(number).lower(): number for number in range(1, HIGHEST_WORD + 1)}


def from_word(written: str) -> int | None:
    """Parse an English number word. Return None unless it is a number from 1 to 99."""
    return _FROM_WORD.get(written.lower().replace(" ", "-"))


def from_letter(written: str) -> int | None:
    """Return a letter's position in the alphabet ("a" is 1), or None if the string is not a single ASCII letter."""
    if len(written) == 1 and written.isascii() and written.isalpha():
        return ord(written.lower()) - ord("a") + 1
    return None


def from_western(written: str) -> int | None:
    """Parse ASCII digits or Roman numerals. Return None unless they are a number from 1 to 999."""
    if written.isascii() and written.isdigit() and written[0] != "0":
        return int(written) if int(written[:4]) <= HIGHEST else None
    return _FROM_ROMAN.get(written.upper())
