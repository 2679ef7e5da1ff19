"""Conversion between Arabic and Chinese numerals."""

import re

HIGHEST = 999
_DIGITS = "零一二三四五六七八九"
_FORMAL = "〇壹贰貳叁參肆伍陆陸柒捌玖拾佰"
NUMERALS = f"{_DIGITS}十百{_FORMAL}"

_FORMAL_TO_PLAIN = str.maketrans(_FORMAL, "零一二二三三四五六六七八九十百")
_TO_ARABIC = str.maketrans(f"〇○{_DIGITS}", "000123456789")
_TENS = re.compile(r"(\d?)十(\d?)")


def chinese(number: int) -> str:
    """Format a number up to 999 in Chinese numerals: 九, 十一, 二十, 一百零一, 一百一十."""
    hundreds, rest = divmod(number, 100)
    tens, ones = divmod(rest, 10)

    numeral = f"{_DIGITS[hundreds]}百" if hundreds else ""
    if tens:
        numeral += "十" if tens == 1 and not hundreds else f"{_DIGITS[tens]}十"
    elif hundreds and ones:
        numeral += "零"
    return numeral + (_DIGITS[ones] if ones else "")


_FROM_CHINESE = {chinese(number): number for number in range(1, HIGHEST + 1)}


def from_chinese(written: str) -> int | None:
    """Parse Chinese numerals, including formal ones such as 壹. Return None unless they are a number from 1 to 999."""
    if written.startswith("壹拾"):  # formal numerals write 10 to 19 with a leading "one"
        written = written.replace("壹拾", "十", 1)
    return _FROM_CHINESE.get(written.translate(_FORMAL_TO_PLAIN))


def with_arabic_digits(text: str) -> str:
    """Replace single Chinese digits: 二〇二七 becomes 2027."""
    return text.translate(_TO_ARABIC)


def with_arabic_numerals(text: str) -> str:
    """Replace single Chinese digits and the numbers up to 99: 二〇二七年十月二十一日 becomes 2027年10月21日."""
    return _TENS.sub(lambda tens: f"{tens[1] or 1}{tens[2] or 0}", with_arabic_digits(text))
