"""Finds the table in a member list: below titles and instructions, under the names that people give to its columns."""

import re
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from services.membership.domain.cells import Cell, NumberedCells, plain
from services.membership.domain.errors import Problem
from shared.kernel.credit_code import fault_of_identifier, normalised
from shared.kernel.names import comparable

COLUMNS = (
    "legal_name_zh",
    "legal_name_en",
    "identifier",
    "sectors",
    "legal_representative",
    "contact_email",
    "acceded_on",
)
REPRESENTATIVE_EMAIL = "representative_email"
"""An optional column: the address with which the legal representative signs in."""
IDENTIFIER_CONFIRMED = "identifier_confirmed"
"""An optional column: the identifier again, if its check digit is wrong and the certificate shows it nevertheless."""
NAME_CONFIRMED = "name_confirmed"
"""An optional column: the name again, if another unit has it, too."""

NAMES = {
    "legal_name_zh": "单位名称 单位全称 公司名称 公司全称 企业名称 企业全称 机构名称 会员名称 会员单位 会员单位名称 成员名称 "
    "成员单位 成员单位名称 中文名称 单位中文名称 公司中文名称 企业中文名称 名称 名称中文 单位 公司 企业 "
    "name company company-name legal-name full-name member member-name chinese-name name-chinese name-in-chinese legal-name-chinese",
    "legal_name_en": "英文名称 英文名 单位英文名称 公司英文名称 企业英文名称 名称英文 英文全称 "
    "english-name name-english legal-name-english name-in-english",
    "identifier": "统一社会信用代码 社会信用代码 统一信用代码 信用代码 税号 纳税人识别号 "
    "credit-code social-credit-code unified-social-credit-code uscc uscc-code",
    "sectors": "所属行业 行业 行业类别 行业分类 分支行业 所属分支行业 单位类别 业务类别 业务类型 sector industry industries",
    "legal_representative": "法定代表人 法定代表人姓名 法人代表 法人 法人姓名 representative legal-representative-name",
    "contact_email": "联系邮箱 邮箱 电子邮箱 电子邮件 邮箱地址 联系人邮箱 单位邮箱 email e-mail email-address mail",
    "acceded_on": "入会日期 入会时间 加入日期 加入时间 加入公约日期 加入公约时间 成员起始日期 会员起始日期 "
    "member-since joined joined-on date-joined accession accession-date date-of-accession day-of-accession admission-date",
    "contact_phone": "联系电话 电话 电话号码 手机 手机号 手机号码 联系人电话 单位电话 phone telephone phone-number "
    "telephone-number tel mobile contact-telephone",
    "group": "所属集团 集团 集团名称 group-name",
    REPRESENTATIVE_EMAIL: "法定代表人邮箱 法人邮箱 legal-representative-email e-mail-of-the-legal-representative",
    IDENTIFIER_CONFIRMED: "确认统一社会信用代码 统一社会信用代码确认 确认信用代码 确认代码 confirmed-identifier",
    NAME_CONFIRMED: "确认名称 名称确认 确认单位名称 confirmed-name",
    "ceased_on": "退会日期 退会时间 退出日期 退出时间 left left-on",
    "id": "名册记录编号",
    "version": "名册记录版本",
}
"""What each column can be called besides its own name."""

NOTHING = ("无", "暂无", "/", "-", "—", "–")
"""What offices write into a cell for which they have no value."""

ENOUGH = 2
"""The number of known names that make a row the header."""
MOST_ABOVE = 20
MOST_NOTES, NOTE_LENGTH = 50, 200

MEMBER_ABOVE = "a unit stands above the column names"
DUPLICATE = "duplicate column"

_NOTE = re.compile(r"[(（\[【].*?[)）\]】]")
_BEGINS_NOTE = re.compile(
    r"(合\s*计|总\s*计|小\s*计|共\s*计|备注|注|说明|(制表|填表|审核)(人|日期|单位)?|total|notes?|prepared by)\s*([:：]|$)",
    re.IGNORECASE,
)


@dataclass(frozen=True, slots=True)
class Table:
    """The part of a file that is a list. ``names``: its column names as in the file. ``meanings``: the column of ``NAMES`` that
    each one means, or an empty text. ``notes``: the line and the words of the rows that are no units, such as a sum.

    ``with_extras``: the list is read as an office keeps it. Other columns mean extras, and cells can be empty.
    """

    line: int
    names: Sequence[str]
    meanings: Sequence[str]
    rows: Sequence[NumberedCells]
    problems: tuple[Problem, ...] = ()
    notes: Sequence[str] = ()
    with_extras: bool = False

    @property
    def extras(self) -> list[str]:
        """The columns that are read, although the register does not have them."""
        return [meaning for meaning in self.meanings if meaning and meaning not in NAMES]

    def named(self) -> dict[str, str]:
        """The name in the file of each known column."""
        pairs = zip(self.meanings, self.names, strict=True)
        return {meaning: name for meaning, name in pairs if meaning}

    def left_out(self, used: Collection[str]) -> list[str]:
        """The columns that have values, but none of those in ``used``. One without a name has the number of its place."""
        unnamed = [place for place, name in enumerate(self.names) if not name]
        filled = {
            place
            for _, cells in self.rows
            if unnamed and not isinstance(cells, Problem)
            for place in unnamed
            if place < len(cells) and cells[place] != ""
        }
        return [
            name or f"#{place + 1}"
            for place, (name, meaning) in enumerate(zip(self.names, self.meanings, strict=True))
            if meaning not in used and (name or place in filled)
        ]

    def cells_of(self, cells: Sequence[Cell]) -> Mapping[str, Cell] | Problem:
        """The cells of a row by column, or the problem that it has too few or too many."""
        if len(cells) < len(self.names):
            return Problem(None, "too few columns")
        if any(cell != "" for cell in cells[len(self.names) :]):
            return Problem(None, "too many columns")
        pairs = zip(self.meanings, cells, strict=False)
        return {
            meaning: "" if self.with_extras and meaning in NAMES and cell in NOTHING else cell
            for meaning, cell in pairs
            if meaning
        }


def found_table(rows: Sequence[NumberedCells]) -> Table:
    """The table in ``rows``, of which none is blank. Its header is the first row with known names, or else the first row."""
    if not rows:
        return Table(1, (), (), (), (Problem(None, "no rows"),))
    place = next((n for n, (_, cells) in enumerate(rows[:MOST_ABOVE]) if _is_header(cells)), 0)
    line, header = rows[place]
    if isinstance(header, Problem):
        return Table(line, (), (), (), (header,))
    names = [plain(cell) if isinstance(cell, str) else "" for cell in header]
    while names and not names[-1]:
        names.pop()
    meanings = [meaning_of(name) for name in names]
    problems = [
        Problem(meaning, DUPLICATE)
        for meaning in dict.fromkeys(filter(None, meanings))
        if meanings.count(meaning) > 1
    ]
    if any(_has_identifier(cells) for _, cells in rows[:place]):
        problems.append(Problem(None, MEMBER_ABOVE))
    return _without_notes(Table(line, names, meanings, rows[place + 1 :], tuple(problems)))


def _without_notes(table: Table) -> Table:
    """Rows beyond ``MOST_NOTES`` stay, and are refused: so many notes are a mistake."""
    rows: list[NumberedCells] = []
    notes: list[str] = []
    for line, cells in table.rows:
        if len(notes) < MOST_NOTES and not isinstance(cells, Problem) and _is_note(table, cells):
            words = " ".join(" ".join(str(c) for c in cells if isinstance(c, str | int)).split())
            notes.append(f"{line}: {''.join(filter(str.isprintable, words[:NOTE_LENGTH]))}")
        else:
            rows.append((line, cells))
    return replace(table, rows=rows, notes=notes)


def _is_note(table: Table, cells: Sequence[Cell]) -> bool:
    """A row that begins like a note, or has values only in unknown columns. One that might be a unit is none: it must be refused."""
    filled = {place: cell for place, cell in enumerate(cells) if str(cell).strip()}
    fits = any(place >= len(table.meanings) or table.meanings[place] for place in filled)
    if fits and not _BEGINS_NOTE.match(str(next(iter(filled.values()))).strip()):
        return False
    return not _has_identifier(cells) and not any(re.search("@|mem_", str(c)) for c in cells)


def known_names(cells: Iterable[Cell]) -> int:
    """How many columns ``cells`` name."""
    return len({meaning_of(plain(cell)) for cell in cells if isinstance(cell, str)} - {""})


def meaning_of(name: str, among: Mapping[str, str] | None = None) -> str:
    """The column of ``NAMES`` that a person means with ``name``, or an empty text. Notes in brackets may follow the name.

    ``among``: other columns, from ``meanings_in``.
    """
    known = among or _MEANINGS
    return known.get(_letters(name)) or known.get(_letters(_NOTE.sub("", name)), "")


def meanings_in(called: Mapping[str, str]) -> Mapping[str, str]:
    """The column for each name in a table like ``NAMES``."""
    return {
        _letters(name): column
        for column, names in called.items()
        for name in (column, *names.split())
    }


def _letters(name: str) -> str:
    return "".join(c for c in comparable(name) if c.isalnum())


_MEANINGS = meanings_in(NAMES)


def _is_header(cells: Sequence[Cell] | Problem) -> bool:
    return not isinstance(cells, Problem) and known_names(cells) >= ENOUGH


def _has_identifier(cells: Sequence[Cell] | Problem) -> bool:
    return not isinstance(cells, Problem) and any(
        isinstance(cell, str) and fault_of_identifier(normalised(cell)) is None for cell in cells
    )
