"""Word's automatic numbering (ECMA-376, part 1, 17.9). A file stores only the list and level of each paragraph."""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field

from services.amendments.convention.domain.numerals import roman, word
from shared.kernel.chinese_numerals import HIGHEST, chinese


def _one_of(symbols: Sequence[str]) -> Callable[[int], str]:
    return lambda number: symbols[number - 1] if number <= len(symbols) else str(number)


def _symbols_from(first: str, count: int) -> Callable[[int], str]:
    return _one_of([chr(ord(first) + offset) for offset in range(count)])


def _digits(symbols: str) -> Callable[[int], str]:
    return lambda number: "".join(symbols[int(digit)] for digit in str(number))


def _letters(number: int) -> str:
    """Write a number as a letter. Word continues with aa, bb and so on after z."""
    repeats, position = divmod(number - 1, 26)
    return chr(ord("a") + position) * (repeats + 1)


def _formal(symbols: str) -> Callable[[int], str]:
    """Return a function that writes formal Chinese numerals. ``symbols`` are those for 1 to 10, and 100."""

    def write(number: int) -> str:
        plain = re.sub("^十", "一十", chinese(number))
        return plain.translate(str.maketrans("一二三四五六七八九十百", symbols))

    return write


def _ordinal(number: int) -> str:
    last_digit = 0 if number % 100 in (11, 12, 13) else number % 10
    suffix = {1: "st", 2: "nd", 3: "rd"}.get(last_digit, "th")
    return f"{number}{suffix}"


FORMATS: Mapping[str, Callable[[int], str]] = {
    "decimal": str,
    "decimalHalfWidth": str,
    "decimalZero": "{:02}".format,
    "decimalFullWidth": _digits("０１２３４５６７８９"),
    "decimalFullWidth2": _digits("０１２３４５６７８９"),
    "decimalEnclosedCircle": _symbols_from("①", 20),
    "decimalEnclosedCircleChinese": _symbols_from("①", 10),
    "decimalEnclosedParen": _symbols_from("⑴", 20),
    "decimalEnclosedFullstop": _symbols_from("⒈", 20),
    "ideographEnclosedCircle": _symbols_from("㈠", 10),
    "ideographTraditional": _one_of("甲乙丙丁戊己庚辛壬癸"),
    "ideographZodiac": _one_of("子丑寅卯辰巳午未申酉戌亥"),
    "ideographDigital": _digits("〇一二三四五六七八九"),
    "taiwaneseDigital": _digits("〇一二三四五六七八九"),
    # These differ only above 99, where a legal text says 一百零一.
    "chineseCounting": chinese,
    "chineseCountingThousand": chinese,
    "japaneseCounting": chinese,
    "taiwaneseCounting": chinese,
    "taiwaneseCountingThousand": chinese,
    "chineseLegalSimplified": _formal("壹贰叁肆伍陆柒捌玖拾佰"),
    "ideographLegalTraditional": _formal("壹貳參肆伍陸柒捌玖拾佰"),
    "lowerLetter": _letters,
    "upperLetter": lambda number: _letters(number).upper(),
    "lowerRoman": lambda number: roman(number).lower(),
    "upperRoman": roman,
    "ordinal": _ordinal,
    "cardinalText": word,
    "none": lambda _: "",
    "bullet": lambda _: "",
}


@dataclass(frozen=True, slots=True)
class NumberingLevel:
    """One of the nine levels of a list.

    - ``pattern``: the text of the number, in which ``%1`` stands for the counter of the first level.
    - ``restart_after``: the level restarts after this many outer levels. None means after all of them.
    - ``is_legal``: whether all counters are shown as Arabic numerals, as in 1.1 below 第一章.
    - ``style``: the paragraph style that selects this level.
    """

    format: str = "decimal"
    pattern: str = ""
    start: int = 0
    restart_after: int | None = None
    is_legal: bool = False
    style: str = ""


@dataclass(slots=True)
class NumberedList:
    """A list. Lists that are based on the same definition share their ``counters``, and so continue each other.

    ``restarts`` holds the levels that start at a new value when this list first uses them.
    """

    levels: Mapping[int, NumberingLevel]
    counters: dict[int, int]
    restarts: dict[int, int] = field(default_factory=dict)

    def advance(self, depth: int) -> str:
        """Count a paragraph at this level, and return its number as Word displays it."""
        level = self.levels[depth]
        for outer in range(depth):  # a level that was skipped counts as used
            if outer in self.levels and outer not in self.counters:
                self.counters[outer] = self.restarts.pop(outer, self.levels[outer].start)

        next_number = self.counters[depth] + 1 if depth in self.counters else level.start
        # ``restarts`` holds explicit start values, each of which is used once.
        self.counters[depth] = self.restarts.pop(depth, next_number)

        # Reset the deeper levels. ``restart_after`` is how many of the outermost levels cause that; None means all.
        for inner, inner_level in self.levels.items():
            is_restarted = inner_level.restart_after is None or depth < inner_level.restart_after
            if inner > depth and is_restarted:
                self.counters.pop(inner, None)

        if level.format == "bullet":
            return "•" if level.pattern.strip() else ""
        # In a pattern such as "%1.%2", %1 stands for the counter of the outermost level.
        return re.sub(
            "%([1-9])",
            lambda placeholder: self._format_counter(int(placeholder[1]) - 1, level),
            level.pattern,
        )

    def _format_counter(self, depth: int, shown_at: NumberingLevel) -> str:
        """Format the counter of the level ``depth`` for the number of a paragraph at the level ``shown_at``."""
        level = self.levels.get(depth, NumberingLevel())
        number = self.counters.get(depth, level.start)
        is_arabic = shown_at.is_legal and level.format not in ("decimalZero", "none")
        is_in_range = 0 < number <= HIGHEST or level.format == "none"
        if is_arabic or not is_in_range:
            return str(number)
        return FORMATS.get(level.format, str)(number)
