"""Reads and writes one line of a reply slip: a question, and after a colon its options or the type of its answer.

The notifications service reads these lines, and the portal's form builder writes them. A question that would be
misread in that form is written as a JSON object instead.
"""

import json
import re
from collections.abc import Iterator
from dataclasses import asdict, dataclass
from enum import StrEnum

from shared.kernel.text import clean_text, is_invisible, normal_form
from shared.slips.options import ANY_MARK, BOXES, find_marks, mask, split_options


class AnswerKind(StrEnum):
    """The type of answer that a reply slip question expects.

    A `number` is a whole number from 0 to 1,000,000,000. A `decimal` can be negative, has up to 15 digits, of which at
    most 4 follow the point, and is written as a string, such as `"-356.8"`.
    """

    TEXT = "text"
    NUMBER = "number"
    CHOICE = "choice"
    FILE = "file"
    DECIMAL = "decimal"


@dataclass(frozen=True, slots=True)
class ReplySlipQuestion:
    """A question on a circular's reply slip.

    A ``repeated`` question is answered once per person or comment. With ``multiple``, several ``options`` can be
    chosen. ``max_answers`` limits them, or lets a file question take that many files instead of one.

    The first question always needs an answer. Another does if it is ``required``, or if the first is answered with one
    of the options in ``required_if``.
    """

    text: str
    kind: AnswerKind = AnswerKind.TEXT
    options: tuple[str, ...] = ()
    repeated: bool = False
    multiple: bool = False
    required: bool = False
    required_if: tuple[str, ...] = ()
    max_answers: int | None = None


MAX_FILES_PER_ANSWER = 10
MAX_CHOSEN_OPTIONS = 999
"""The highest limit that a question can set. Without a limit, all options can be chosen."""

REPEAT_MARKERS = {"person": ("每人", "each person"), "comment": ("每条", "each comment")}
"""The lines that precede the repeated questions, by what the questions are repeated for."""

CHOICE_SEPARATOR = "\n"
"""Joins the chosen options, or the ids of several files, into one answer, which the API has as a string. No option can contain it."""

_KINDS = {
    **dict.fromkeys(("数字", "人数", "number"), AnswerKind.NUMBER),
    **dict.fromkeys(("小数", "decimal"), AnswerKind.DECIMAL),
    **dict.fromkeys(("文件", "附件", "file"), AnswerKind.FILE),
}
_BLANKS = " \u3000_＿"
_SYNTAX = re.compile(f"[:：]|{ANY_MARK.pattern}")
"""A line without a colon or marks can only ask for text."""

_COLON = re.compile(r"(?<!\d)[:：](?!//)|[:：](?!\d|//)")
_BETWEEN_DIGITS = re.compile(r"(?<=\d)[:：](?=\d)")
_TRAILING_COLON = re.compile(r"：|:\s|(?<!\d):(?!//)")
_SEVERAL_BLANKS = re.compile(r"\s*[_＿]{2}[^:：]*[:：]")
"""Matches the rest of a line such as 姓名：____ 职务/职称：____, which has no options."""

_TIME = re.compile(r"(?<![\d.])(?:[01]?\d|2[0-4])：[0-5]\d(?![\d人位个名元万岁年月天间次%])")
_BEFORE_TIME_OR_RATIO = re.compile(r"(?:[午晚早晨日比按照于]|晚上|早上|比例为?) ?\d+$")
_NUMBERING = re.compile(
    r"(?:问题|题目?|[议提]案|议题|(?:表决)?事项|第|Q|Question)? ?[\d一二三四五六七八九十]+ ?题?",
    re.IGNORECASE,
)
_INTRODUCTION = re.compile(
    r"(?:请|是否|关于|审议|您|贵单位|please ).{2,}|.*[:：?？]|[（(][^）)]*[）)]", re.IGNORECASE
)
_SEPARATOR = re.compile(f"[/／{BOXES}]")
_SECOND_QUESTION = re.compile(
    rf"[\s；;](?:[^\s/／:：{BOXES}]{{2,20}}[:：] ?[{BOXES}]|是否[^\s/／:：]{{1,20}}[:：])"
)
_ASKS_TO_CHOOSE = re.compile(r"是否|[议提]案|请勾?选|单选|[?？]")
_OPTIONS_BELOW = re.compile(
    rf"^(?P<question>[^\n{{{BOXES}]+)(?P<options>(?:\n[ \t\u3000]*[{BOXES}][^\n:：]+$)+)",
    re.MULTILINE,
)

_PLAINLY_MULTIPLE = (
    r"(?:可以?|允许)[多复]选|可选择?多[项个]|(?:select|choose|tick|check|mark) all that apply"
    r"|multiple (?:answers|choices|selections)(?: allowed| possible)?"
)
_MULTIPLE_IN_BRACKETS = r"[多复]选题?|多项选择题?|不定项|multiple(?: choice)?|multi-?select"
_MULTIPLE = re.compile(
    rf"(?<![不否])(?<!no )(?:{_PLAINLY_MULTIPLE})"
    rf"|(?:^|[（(【\[，,] ?)(?:{_MULTIPLE_IN_BRACKETS})(?= ?(?:$|[^\w\s/／]))"
    r"|(?<![更很许众较太诸最至不非能得可以止持要])多选(?![择手项民框/／])"
    r"|(?:[最至]多可?|[限可任请])选择?(?:[2-9两二三四五六七八九]|1\d|1[-~～至][2-9])[项个]"
    r"|至少选择?[\d一两二三][项个]"
    r"|(?:select|choose|tick|pick) (?:one or more|several|up to (?:[2-9]|two|three|four|five))",
    re.IGNORECASE,
)
_COUNTS = {
    **{str(count): count for count in range(2, MAX_CHOSEN_OPTIONS + 1)},
    **dict(zip("二三四五六七八九十", range(2, 11), strict=True)),
    "两": 2,
    "two": 2,
    "three": 3,
    "four": 4,
    "five": 5,
}
_MAXIMUM = re.compile(
    # 至少请选2项 is a minimum, and 各限选2项 or 每天最多选2项 limits only a part of the options.
    r"(?<![少各多可])(?<!每.)(?:(?:[最至]多|限)可?|[可任请]|(?=选择?1[-~至]))勾?选择? ?(?:1[-~至])?(\d+|\w) ?[项个人名位家]"
    r"(?!月|[及或]?(?:以上|更多))"
    r"|(?<!\w)(?:[最至]多|不超过|限) ?(\d+|\w) ?[项个人名位家](?!\w)"
    r"|(?:select|choose|tick|pick|[,(]) ?(?:up to|at most) (\w+)",
    re.IGNORECASE,
)
_FORBIDS_MULTIPLE = re.compile(
    r"(?:勿|禁|不准)[多复]选|[多复]选[^，,。；;）)]{0,8}(?:无效|作废|弃权)"
)
_ONLY_MULTIPLE = re.compile(
    rf"\W*(?:{_PLAINLY_MULTIPLE}|{_MULTIPLE_IN_BRACKETS})\W*", re.IGNORECASE
)
_NOTE = r"[（(【\[][^（(【\[\]】)）]{2,60}[\]】)）]"
_NOTES = (
    re.compile(rf"^(?:{_NOTE}|(?:{_PLAINLY_MULTIPLE})(?! ?[/／]))[\s，,：:]*", re.IGNORECASE),
    re.compile(
        rf"(?:{_NOTE}|(?<![/／\s{BOXES}])[\s，,；;]{{1,9}}(?:{_PLAINLY_MULTIPLE}))[。.]?$",
        re.IGNORECASE,
    ),
)
"""Match a note before the first option, and after the last."""


def allows_several(text: str) -> bool:
    """Check whether ``text`` says that several options can be chosen, as （可多选） does."""
    return _MULTIPLE.search(_FORBIDS_MULTIPLE.sub("", text)) is not None


def stated_maximum(text: str) -> int | None:
    """Return the most options that ``text`` allows, as 最多选2项 does, or None if it names no maximum."""
    match = _MAXIMUM.search(normal_form("NFKC", text))
    return _COUNTS.get("".join(match.groups("")).lower()) if match else None


def split_lines(slip: str) -> list[str]:
    """Split a reply slip into lines, joining a question with the checkboxes (□) on the lines below it.

    Boxes can also be bullets, or options without a question. They are joined only if the question allows several
    options, or if it asks for a choice and the next line has several boxes.
    """

    def joined(match: re.Match[str]) -> str:
        question = read_line(match["question"])
        lines = match["options"].strip().split("\n")
        if not isinstance(question, ReplySlipQuestion) or question.kind is not AnswerKind.TEXT:
            return match[0]

        line = f"{question.text}：{' '.join(map(str.strip, lines))}"
        is_choice = _ASKS_TO_CHOOSE.search(question.text) and len(find_marks(lines[0])) > 1
        are_options = is_choice or allows_several(question.text)
        return line if are_options and split_options(match["options"]) else match[0]

    return _OPTIONS_BELOW.sub(joined, "\n".join(slip.splitlines())).split("\n")


def read_line(line: str) -> ReplySlipQuestion | str | None:
    """Return the question on a reply slip's ``line``, or None if it is blank. For a heading such as "each person",
    which makes the following questions repeat, return its key in ``REPEAT_MARKERS``.

    Any text is accepted, so that authors do not have to learn a syntax. In doubt, the line asks for free text.
    """
    line = line.strip()
    if exact := _from_json(line):
        return exact

    line = _curly_quotes(line)
    if _SYNTAX.search(line):
        for text, answer in _candidate_splits(line):
            if question := _typed_question(text.strip(_BLANKS), answer.strip(_BLANKS)):
                return question

    # The line is a marker or asks for free text. A colon is dropped if only blanks follow it.
    parts = [part.strip(_BLANKS) for part in _TRAILING_COLON.split(line, maxsplit=1)]
    has_text_after_colon = len(parts) > 1 and parts[1]
    text = line if has_text_after_colon else parts[0]
    marker = next(
        (key for key, spellings in REPEAT_MARKERS.items() if text.lower() in spellings), None
    )
    if marker:
        return marker
    return ReplySlipQuestion(text) if text else None


def _curly_quotes(text: str) -> str:
    """Replace straight quotation marks with curly ones.

    A reply names each question by its text, which the API documents in this form.
    """
    return re.sub(r'"([^"]*)"', r"“\1”", text).replace('"', "”")


def _candidate_splits(line: str) -> Iterator[tuple[str, str]]:
    """Yield the ways to divide ``line`` into a question and its answer type, the most likely first."""
    # ``masked`` hides bracketed and quoted text. ``marks`` are the positions of option markers, such as □ or ①.
    masked = mask(line)
    marks = find_marks(line)
    colons = [match.start() for match in _COLON.finditer(masked)]
    first_colon = colons[0] if colons else len(line)

    # At the second colon, if the first only follows a number such as 问题1.
    is_numbered = len(colons) == 2 and _NUMBERING.fullmatch(line[:first_colon])
    if is_numbered and not split_options(line[first_colon + 1 : colons[1]]):
        yield line[: colons[1]], line[colons[1] + 1 :]

    # A line with several questions is not divided.
    if _SEVERAL_BLANKS.match(line, first_colon + 1) and not marks:
        return
    separator = _SEPARATOR.search(masked, first_colon)
    if separator and _SECOND_QUESTION.search(masked, separator.end()):
        return  # as in "是否住宿：是/否 是否用餐：是/否"

    # At the first colon, or at an earlier one between digits.
    if colons and not _is_within_options(line, first_colon, marks):
        yield line[:first_colon], line[first_colon + 1 :]
    colon_between_digits = re.search(r"(?<=\d)：(?=\d)", masked[:first_colon])
    if colon_between_digits and _ends_question(line, colon_between_digits.start(), marks):
        yield line[: colon_between_digits.start()], line[colon_between_digits.end() :]

    # Where the marked options begin.
    if len(marks) > 1 and marks[0] < first_colon:
        question = line[: marks[0]]
        if marks[-1] == len(line) - 1:  # each box follows its option
            question = re.sub(r"(?<=[\s?？])[^\s?？]+\s*$", "", question)
            if len(question) < marks[0]:
                yield question.strip(), line[len(question) :]
        elif _starts_options(line, marks[0]):
            yield question.strip(), line[marks[0] :]


def _starts_options(text: str, mark: int) -> bool:
    """Check that the mark is not just a reference within a sentence, as in 请就条款①和②提出意见."""
    return text[mark] in BOXES or bool(re.fullmatch(r"[\s?？。:：)）]", text[mark - 1 : mark]))


def _is_within_options(line: str, colon: int, marks: list[int]) -> bool:
    """Check whether the colon belongs to an option, as in 住宿 □单间：480元 □标间：260元."""
    if len(marks) < 2 or marks[0] > colon or line[marks[0]] not in BOXES:
        return False
    return line[colon + 1 :].lstrip()[:1] != line[marks[0]]


def _ends_question(line: str, colon: int, option_marks: list[int]) -> bool:
    """Check whether a colon between digits ends the question, as in 问题1：1人/2人, and is not in a time or ratio."""
    if not (options := split_options(line[colon + 1 :])):
        return False
    if _NUMBERING.fullmatch(line[:colon]) and not line[0].isdigit():
        return True

    is_time = any(_TIME.match(line, start) for start in range(max(colon - 2, 0), colon))
    # Boxes that precede their options follow the whole question, as in 1：2是否合适 □是 □否.
    has_leading_boxes = len(option_marks) > 1 and option_marks[-1] < len(line) - 1
    second_starts_with_digit = options[1][0].isdigit()
    if has_leading_boxes and (
        is_time or not second_starts_with_digit or line[option_marks[0] - 1].isspace()
    ):
        return False

    # In 场次1：9：00/10：00, the first option is a whole time, so the colon before it ends the question. In 时间9：00/10：00,
    # only the later option would keep its colon, so this one is part of a time.
    first_has_colon, *others_have_colon = (
        bool(_BETWEEN_DIGITS.search(option)) for option in options
    )
    if first_has_colon:
        return True
    return not (
        any(others_have_colon)
        or _BEFORE_TIME_OR_RATIO.search(line, max(colon - 8, 0), colon)
        or (is_time and not second_starts_with_digit)
    )


def _typed_question(text: str, answer: str) -> ReplySlipQuestion | None:
    """Build the question ``text`` if ``answer``, the rest of its line, names an answer type or lists options."""
    if not text:
        return None
    if answer.lower() in _KINDS:
        return ReplySlipQuestion(text, _KINDS[answer.lower()])

    # Take a note such as （可多选） out of the options.
    multiple = False
    for pattern in _NOTES:
        note = pattern.search(answer)
        # In "A卷（单选）/B卷（多选）", the note describes one option.
        if note and allows_several(note[0]) and "单选" not in answer.replace(note[0], ""):
            answer = pattern.sub("", answer, count=1).strip(_BLANKS)
            multiple = True
            if not _ONLY_MULTIPLE.fullmatch(note[0]):
                text += note[0].strip()

    if "是否" in text and re.fullmatch(_NOTE, answer):  # as in 是否参加：（是/否）
        answer = answer[1:-1]

    # Words that introduce the first option belong to the question.
    option_marks = find_marks(answer)
    if len(option_marks) > 1 and option_marks[-1] < len(answer) - 1:
        introduction = answer[: option_marks[0]].strip()
        is_title = (
            introduction and _NUMBERING.fullmatch(text) and answer[option_marks[0] - 1].isspace()
        )
        is_part_of_question = is_title or _INTRODUCTION.fullmatch(introduction)
        if is_part_of_question and _starts_options(answer, option_marks[0]):
            text = f"{text}：{introduction.rstrip(':：')}"
            answer = answer[option_marks[0] :]

    multiple = multiple or allows_several(text)
    options = split_options(answer, text, is_list=multiple)
    if not options:
        return None

    maximum = stated_maximum(text) if multiple else None
    return ReplySlipQuestion(
        text, AnswerKind.CHOICE, options, multiple=multiple, max_answers=maximum
    )


def clean_option(text: str) -> str:
    """Normalize an option: one line, in NFC, without invisible characters or surrounding spaces."""
    spaced = re.sub(r"[\t-\r\x1c-\x1e\x85\u2028\u2029]", " ", clean_text(text, keep_spaces=True))
    return normal_form("NFC", "".join(char for char in spaced if not is_invisible(char))).strip()


def clean_question(text: str) -> str:
    """Normalize the text of a question like an option, and make its quotation marks curly."""
    return _curly_quotes(clean_option(text))


def _from_json(line: str) -> ReplySlipQuestion | None:
    """Return the question if ``line`` is a JSON object that describes a valid one."""
    if not line.startswith("{"):
        return None

    try:
        fields = json.loads(line)
        text = fields.pop("text")
        kind = AnswerKind(fields.pop("kind", "text"))
    except ValueError, KeyError, RecursionError:
        return None

    options = _cleaned_options(fields.pop("options", []))
    required_if = _cleaned_options(fields.pop("required_if", []))
    multiple = fields.pop("multiple", False)
    required = fields.pop("required", False)
    max_answers = fields.pop("max_answers", None)

    # Any field that is left over is unknown.
    if fields or options is None or required_if is None or not _cleaned_options([text]):
        return None
    if not (isinstance(multiple, bool) and isinstance(required, bool)):
        return None

    question = ReplySlipQuestion(
        clean_question(text),
        kind,
        options,
        multiple=multiple,
        required=required,
        required_if=() if required else required_if,
        max_answers=max_answers,
    )
    is_valid = len(options) > 1 if kind is AnswerKind.CHOICE else not (options or multiple)
    return question if is_valid and _has_valid_maximum(question) else None


def _cleaned_options(values: object) -> tuple[str, ...] | None:
    """Return the distinct texts of a JSON list, or None if it is anything else or has a blank one.

    JSON escapes can contain characters that the validation of the whole slip would have rejected.
    """
    if isinstance(values, list) and all(isinstance(value, str) for value in values):
        options = tuple(dict.fromkeys(map(clean_option, values)))
        return options if all(options) else None
    return None


def _has_valid_maximum(question: ReplySlipQuestion) -> bool:
    maximum = question.max_answers
    if maximum is None:
        return True
    if question.kind is AnswerKind.FILE:
        return isinstance(maximum, int) and 2 <= maximum <= MAX_FILES_PER_ANSWER
    return question.multiple and isinstance(maximum, int) and 2 <= maximum <= MAX_CHOSEN_OPTIONS


def write_line(question: ReplySlipQuestion) -> str:
    """Return the simplest line that ``read_line`` reads as ``question``, which has clean texts and is not repeated."""
    text = question.text
    if question.options:
        note = "（可多选）" if question.multiple and not allows_several(text) else ""
        boxed = " ".join(f"□{option}" for option in question.options)
        candidates = [f"{text}：{'/'.join(question.options)}{note}", f"{text}：{boxed}{note}"]
    else:
        candidates = [
            text,
            *(f"{text}：{word}" for word in _KINDS if _KINDS[word] is question.kind),
        ]

    for line in candidates:
        # A line that begins with a box could be joined to the line above it.
        if read_line(line) == question and not line.startswith(tuple(BOXES)):
            return line

    fields = {key: value for key, value in asdict(question).items() if value}
    return json.dumps(fields, ensure_ascii=False)
