"""Splits the options of a reply slip question, as people write them on one line.

Options are separated by marks (``□``, ``○``, ``①``, ``A.``) or, without marks, by slashes. Separators are searched in a
*mask*: a copy of the text, of the same length, in which everything that must not be split is blanked out.
"""

import re
from collections import defaultdict
from collections.abc import Sequence
from itertools import accumulate, pairwise

SQUARES = "□☐▢◻⬜"
BOXES = f"{SQUARES}○◯"
"""The marks that are ticked on paper. Unlike ``①`` and ``A.``, they are not part of the option."""

ANY_MARK = re.compile(f"[{BOXES}②]|[BＢb][.．、)）]")
"""Matches a box or the second mark of an enumeration. A text without it has no marks."""

_HIDDEN = "\ufffc"
_SLASHES = ("/", "／")

_BRACKETS = {
    bracket: (opening, bracket in opening)
    # Full-width and half-width brackets are often mixed, and an interval can be written (0, 10].
    for opening, closing in (
        ("（([［", "）)]］"),
        ("【〔{｛", "】〕}｝"),
        ("《〈", "》〉"),
        ("“「『", "”」』"),
    )
    for bracket in opening + closing
}
_BRACKET = re.compile(f"(?!“/)[{re.escape(''.join(_BRACKETS))}]")
_NOT_A_MARK = re.compile(
    rf"[{BOXES}]{{2,}}|(?<!○)(?:二○|一九)[○一二三四五六七八九]{{2}}|请在[{BOXES}]|[{BOXES}][内中里][打划画填]"
)
_ENUMERATIONS = (
    ("①", re.compile("([①-⑳])")),
    *(
        (
            first,
            re.compile(rf"(?<![A-Za-z])[（(]?([{first}-{last}])(?:[.．](?![A-Za-z]\.)|[、)）])"),
        )
        for first, last in ("AZ", "ＡＺ", "az")
    ),
)

_PER = (
    r"(?:人次|人|位|晚|夜|间夜|间|天|日|周|月|季度|季|学期|年|小时|时|分钟|秒|次|场|期|届|份|个|件|套|张|本|册|台|辆|桌|餐"
    r"|家|户|床|页|吨|公斤|公里|平方米|平米|㎡|展位)(?=$|[\W\d]|起|含|不含|以[上下内]|左右|或)"
    r"|(?:night|person|head|room|day|week|month|year|hour|h|s|m2)\b"
)
_AMOUNT = (
    r"元|块|\d|[\d一二两三四五六七八九十百千万半] ?(?:万|人|次|个|件|份|天|小时|吨|公里|米|间|场)"
    r"|\d ?(?:yuan|rmb|cny|usd|eur|km|kg|[kmg]b)"
)
_UNSPLITTABLE = re.compile(
    rf"(?:{_AMOUNT})(?: ?[/／] ?(?:{_PER}))+"
    r"|(?<!\d)(?:19|20)\d\d/(?:1[0-2]|0?[1-9])(?:/(?:3[01]|[12]\d|0?[1-9]))?(?!\d)"
    r"|(?<![\d/])\d\d?/\d\d?/(?:19|20)\d\d(?!\d)"
    r"|(?<=\w)[和及与且][/／]或(?=\w)"
    r"|(?<![a-z0-9])(?:and/or|n/a|i/o|tcp/ip|km/h|24/7|a/b(?= ?(?:测试|test)))(?![a-z0-9])"
    r"|www\.[!-~]+",
    re.IGNORECASE,
)
"""Matches prices and rates, full dates, fixed expressions and web addresses."""

_PAIR = re.compile(
    r"(?<![\dA-Za-z.:：月<>≤≥~～—–-])(?<!\d[/至到])(\d\d?)/(\d{1,3})(?: ?[-~～—–至到] ?\d\d?/\d\d?)?(?![\d.:：]|/\d)"
)
"""Matches two numbers around a slash: a date, a fraction, or just two options."""

_DATE_QUESTION = re.compile(
    r"日期|生日|年月|哪一?天|(?:[到抵]达|报到|入住|离[会店开]|返程|出发|参会)时间|\bdate\b|which day",
    re.IGNORECASE,
)
_DATE_PARTS = frozenset(("年", "月", "日", "yy", "yyyy", "mm", "dd"))
_AFTER_DATE = re.compile(
    r" ?(?:[上中下]午|晚|全天|之?[前后]|起|截?止|周[一二三四五六日]|星期|\d\d?[:：]\d\d)"
)
_AFTER_NUMBER = re.compile(r" ?(?:[点时天人月]|(?<=1/2)晚|(?<=2/3)晚)")
_AFTER_FRACTION = re.compile(r"(?:天|小时|版|以[上下内])")
_BEFORE_FRACTION = ("超过", "不足", "于", "占", "约")


def mask(text: str) -> str:
    """Blank out the contents of brackets and quotation marks, and boxes that mark no option, as in 二○二六年.

    A bracket without a partner is ordinary text.
    """
    open_positions = defaultdict[str, list[int]](list)
    depth_changes = [0] * len(text)
    for bracket in _BRACKET.finditer(text):
        family, is_opening = _BRACKETS[bracket[0]]
        if is_opening:
            open_positions[family].append(bracket.end())
        elif open_positions[family]:
            depth_changes[open_positions[family].pop()] += 1
            depth_changes[bracket.start()] -= 1

    if open_positions:
        text = "".join(
            _HIDDEN if depth else char
            for char, depth in zip(text, accumulate(depth_changes), strict=True)
        )
    return _NOT_A_MARK.sub(_blank_out, text)


def _blank_out(match: re.Match[str]) -> str:
    return _HIDDEN * len(match[0])


def find_marks(text: str) -> list[int]:
    """Return the positions of the symbols that mark a question's options: □, or else ○, or else A, B or ①, ②."""
    if not ANY_MARK.search(text):
        return []

    masked = mask(text)
    squares = [match.start() for match in re.finditer(f"[{SQUARES}]", masked)]
    circles = [match.start() for match in re.finditer("[○◯]", masked)]
    if squares or len(circles) > 1:
        return squares or circles

    # Without boxes, look for an enumeration that counts up from its first symbol.
    for first_symbol, pattern in _ENUMERATIONS:
        marks: list[re.Match[str]] = []
        for match in pattern.finditer(text):
            if masked[match.start()] != _HIDDEN and ord(match[1]) == ord(first_symbol) + len(marks):
                marks.append(match)

        ends = [*(match.start() for match in marks), len(text)][1:]
        # In "A、B、C" and "①/②", the letters and numbers are the options themselves.
        if len(marks) > 1 and all(
            _trimmed(text[match.end() : end]) for match, end in zip(marks, ends, strict=True)
        ):
            return [match.start() for match in marks]
    return []


def split_options(text: str, question: str = "", *, is_list: bool = False) -> tuple[str, ...]:
    """Split ``text`` into its different options. The result is empty unless there are at least two.

    ``question`` helps to tell a date from two numbers. If the text is known to be a list (``is_list``), commas and
    spaces also separate options, as a last resort.
    """
    options = _distinct(_split_at_marks(text)) or _distinct(_split_at_slashes(text, question))
    words = {option.strip("_＿ ").lower() for option in options}
    if words and words <= _DATE_PARTS and _DATE_QUESTION.search(question):
        return ()  # as in "出生日期：年/月/日"

    if is_list:
        for separator in ("[、；;]", "，|,(?!\\d{3})", r"\s"):
            options = options or _distinct(_split(text, mask(text), separator))
    return options


def _distinct(parts: Sequence[str]) -> tuple[str, ...]:
    """Return the different non-blank parts, or nothing if there are fewer than two."""
    options = tuple(dict.fromkeys(filter(None, map(str.strip, parts))))
    return options if len(options) > 1 else ()


def _split(text: str, masked: str, separator: str) -> list[str]:
    cuts = [-1, *(match.start() for match in re.finditer(separator, masked)), len(text)]
    return [text[start + 1 : end] for start, end in pairwise(cuts)]


def _trimmed(option: str) -> str:
    return option.strip().strip("/／").rstrip("、，,；;").strip()


def _split_at_marks(text: str) -> list[str]:
    """Split ``text`` at the marks of its options. Boxes are removed, and letters and numbers stay."""
    marks = find_marks(text)
    if not marks or (marks[0] > 0 and text[marks[0]] not in BOXES):
        return []

    box_width = 1 if text[marks[0]] in BOXES else 0
    parts = [text[start + box_width : end] for start, end in pairwise([*marks, len(text)])]
    if len(parts) > 1 and all(part.rstrip().endswith(_SLASHES) for part in parts[:-1]):
        parts[-1:] = _split_at_slashes(parts[-1], "")  # as in "A.是/B.否/其他"
    return [_trimmed(part) for part in (text[: marks[0]], *parts)]


def _split_at_slashes(text: str, question: str) -> list[str]:
    """Split ``text`` into options at its slashes, except within dates, fractions, prices and web addresses.

    The wording of ``question`` helps to decide whether a pair of numbers, such as 3/15, is a date.
    """
    masked = mask(text)
    asks_date = bool(_DATE_QUESTION.search(question))
    if "://" in masked:
        return [text]

    masked = _UNSPLITTABLE.sub(_blank_out, masked)
    pair_count = len(_PAIR.findall(masked))
    has_other_separators = sum(map(masked.count, "/／、")) > 1

    def hide_single_value(pair: re.Match[str]) -> str:
        is_one_value = (
            pair_count > 1 or _is_date(pair, asks_date) or _is_fraction(pair, has_other_separators)
        )
        return _blank_out(pair) if is_one_value else pair[0]

    parts = _split(text, _PAIR.sub(hide_single_value, masked), "[/／]")
    if len(parts) == 1:
        # The slashes were all within dates, fractions or prices, as in "3/15、3/16".
        listed = _split(text, masked, "[、；;]")
        parts_with_slash = sum(1 for part in listed if any(slash in part for slash in _SLASHES))
        return listed if parts_with_slash > 1 else parts

    numbers = [part.strip() for part in parts if part.strip().isdecimal()]
    if len(set(numbers)) < len(numbers):
        return [text]  # as in "3/15/3/16"
    return [re.sub(r"^\s*□(?=\s*\S)", "", part) for part in parts]


def _is_date(pair: re.Match[str], asks_date: bool) -> bool:
    month, day = map(int, pair.groups())
    is_valid = 1 <= month <= 12 and 1 <= day <= 31
    is_range = pair[0].count("/") > 1
    if not is_range and _AFTER_NUMBER.match(pair.string, pair.end()):
        return False  # as in "到达时间：9/10点" and "住宿：1/2晚"
    return is_valid and bool(asks_date or is_range or _AFTER_DATE.match(pair.string, pair.end()))


def _is_fraction(pair: re.Match[str], has_other_separators: bool) -> bool:
    numerator, denominator = map(int, pair.groups())
    return 0 < numerator < denominator and (
        pair.string.endswith(_BEFORE_FRACTION, 0, pair.start())
        or (has_other_separators and bool(_AFTER_FRACTION.match(pair.string, pair.end())))
    )
