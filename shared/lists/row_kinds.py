"""Heuristics that separate the data rows of an imported member list from titles, totals, notes and signatures.

A row that might describe a unit (an organization) is treated as a data row. Its validation errors are then reported, so
no unit is dropped silently.
"""

import re
from collections.abc import Sequence
from functools import lru_cache
from unicodedata import east_asian_width

from shared.kernel.addresses import is_mail_address, normalize_email
from shared.kernel.credit_code import normalize_code
from shared.kernel.names import comparison_key, normalize_pasted
from shared.lists.cells import MergedAcross, MergedFromAbove
from shared.lists.columns import column_for_header

KEY_COLUMNS = ("legal_name_zh", "legal_name_en", "identifier", "id")
"""The columns that identify the unit in a row."""
MAX_EXAMINED_LENGTH = 500
"""Maximum number of characters of a cell that the heuristics examine."""

_CODE = r"(?=[0-9A-Z]{0,9}[0-9]{6})[0-9A-Z]{15,20}"
_UNIT_HINT = re.compile(rf"{_CODE}|@|mem_")
_BRACKETS = re.compile(r"\([^()]*\)$")
_COMPANY = re.compile(r"(?i)(公司|[^加工]厂|\b(ltd|limited|inc|llc|co|corp|gmbh)\.?)$")
_INSTITUTION = re.compile(r"(集团|中心|[院所店社厂行馆站局]|大学|学校|[协学商金合进]会|联盟)$")
_NOTE = re.compile(
    r"""(?ix) [\W_]* (
      ( .{0,12}[合总小共累]\ ?计 | 总数 | 备\ ?注 | 附?注释? | (填表|填写)?说\ ?明 | 以下空白 | 以下无正文
      | (制表|填表|填报|编制|审核|复核|审批|批准|经办|打印|统计)(人|日期|时间|单位)?
      | (grand\ |sub-?)?totals? | notes? | (prepared|checked|approved)\ by
      ) \ ? ( [:(] | \)?$ | 共?\ ?\d )
      | (以上|本页|本表)?共有?\D{0,6}\d+\ ?[家个户] | .{0,20}(签字|签名|签章|盖章|公章)([:)]|$)
    ) | .*。"""
)
_REGIONS = (
    "北京 天津 上海 重庆 河北 山西 辽宁 吉林 黑龙江 江苏 浙江 安徽 福建 江西 山东 河南 湖北 湖南 广东 海南 四川 贵州 云南 陕西 甘肃 "
    "青海 台湾 内蒙古 广西 西藏 宁夏 新疆 香港 澳门 华北 华东 华南 华中 东北 西北 西南 其他"
)
_HEADING_OR_REMARK = re.compile(
    rf"""(?ix) ^( \d{{1,4}}\ ?[家个户人]? | [\W_]+ | {"|".join(_REGIONS.split())} )$
    | ^[^:]{{1,20}}: | ^[*※] | ^\(?([一二三四五六七八九十]+|\d\d?)[、.)] | ^附件|^续表
    | ^第.{{1,5}}([页组批类届]|部分) | ^page\ \d | ^-\ ?\d+\ ?-$ | \d\ ?[家个户]\)?$
    | ^[\d〇○零一二三四五六七八九]{{4}}\ ?[-/.年][-/.年月日\ \d一二三四五六七八九十]+$ | 截至|截止 | [合总小]\ ?计:?$
    | (名单|名册|名录|[览总记计息]表|单位|会员|秘书处|[省县州类片]|(?<![超门集夜])市|(?<![园景社校小])区
       |\b(region|province|members))\W*(\(.*\))?$"""
)
_WITH_PLACE = re.compile(r"(?P<name>[^(]+)\(\w+([省县州市]|(?<![片地])区)\)")
_MEMBERSHIP_RANK = re.compile(r"([会事书]长|理事|监事|委员|成员|主席)$")


def is_note(text: str) -> bool:
    """Check whether ``text`` begins like a total, a note or a signature."""
    return _NOTE.match(normalize_pasted(text)) is not None


def has_credit_code_or_email(cells: Sequence[str]) -> bool:
    """Check whether any cell is an e-mail address or looks like a credit code, even a mistyped one."""
    return any(
        re.fullmatch(_CODE, normalize_code(cell)) or is_mail_address(normalize_email(cell))
        for cell in (cell[:MAX_EXAMINED_LENGTH] for cell in cells)
    )


def repeats_header(cells: Sequence[str], header: Sequence[str]) -> bool:
    """Check whether ``cells`` repeat the header row, with the columns in the same order."""
    pairs = [
        (cell[:MAX_EXAMINED_LENGTH], name[:MAX_EXAMINED_LENGTH])
        for cell, name in zip(cells, header, strict=False)
        if cell.strip()
    ]
    return len(pairs) > 1 and all(_repeats_name(cell, name) for cell, name in pairs)


def _repeats_name(cell: str, name: str) -> bool:
    key, column = _read_column_name(name)
    return comparison_key(cell) == key or (column != "" and column_for_header(cell) == column)


@lru_cache(maxsize=64)  # every row is compared with the same few names
def _read_column_name(name: str) -> tuple[str, str]:
    return comparison_key(name), column_for_header(name)


def is_non_data_row(cells: Sequence[str], column_keys: Sequence[str], titles: str = "") -> bool:
    """Check whether a row is certainly not a data row, but a title, total, note or similar.

    ``column_keys`` gives the recognized key of each column. ``titles`` is the text above the header row.
    """
    if has_credit_code_or_email(cells):
        return False

    row = _RowTexts(cells, column_keys)
    if row.begins_like_a_note:
        return not (row.begins_with_a_name or row.has_another_company)
    if row.is_numbered or row.may_hide_a_unit:
        return False

    titles_key = comparison_key(titles)
    return all(row.is_decoration(index, titles_key) for index in row.imported)


class _RowTexts:
    """The non-empty cells of a spreadsheet row, keyed by column index.

    ``imported`` holds the indexes of the cells that are not in ignored columns, ``keys`` those of the cells in
    ``KEY_COLUMNS``, and ``words`` those of the non-numeric cells.
    """

    def __init__(self, cells: Sequence[str], column_keys: Sequence[str]) -> None:
        """Collect the cells' texts by column index.

        The indexes in ``imported`` omit ignored columns, ``keys`` are name or identifier cells, and ``words`` are cells
        that are not just a number.
        """
        self._cells = cells
        self.texts = {
            index: " ".join(normalize_pasted(cell[:MAX_EXAMINED_LENGTH]).split())
            for index, cell in enumerate(cells)
            if cell.strip() and not isinstance(cell, MergedFromAbove)
        }

        ignored = {index for index, column_key in enumerate(column_keys) if not column_key}
        self.imported = self.texts.keys() - ignored
        self.keys = self.texts.keys() & {
            index for index, column_key in enumerate(column_keys) if column_key in KEY_COLUMNS
        }
        self.words = [
            index for index, text in self.texts.items() if not text.rstrip(".、").isdecimal()
        ]

    @property
    def is_numbered(self) -> bool:
        """Whether the row starts with a serial number, as data rows do."""
        texts = self.texts
        return bool(self.imported) and len(texts) > 1 and texts[min(texts)].isdecimal()

    @property
    def begins_like_a_note(self) -> bool:
        """Whether the row's first text cell looks like a total, a note or a signature."""
        return bool(self.words) and _NOTE.match(self.texts[self.words[0]]) is not None

    @property
    def begins_with_a_name(self) -> bool:
        """Whether the row starts with an organization's name that only resembles a note, like Total (China) Ltd."""
        index, *others = self.words
        first = self.texts[index]
        if index not in self.keys or ":" in first:
            return False

        has_details = any(
            other in self.imported and not _HEADING_OR_REMARK.search(self.texts[other])
            for other in others
        )
        ends_as_name = any(
            _has_suffix(ending, first.rstrip("。")) for ending in (_INSTITUTION, _COMPANY)
        )
        return _has_suffix(_COMPANY, first) or (self.is_numbered and (has_details or ends_as_name))

    @property
    def has_another_company(self) -> bool:
        """Whether an identifying column other than the row's first text cell contains a company name."""
        return any(
            _has_suffix(_COMPANY, self.texts[index]) for index in self.keys - {self.words[0]}
        )

    @property
    def may_hide_a_unit(self) -> bool:
        """Whether any cell contains an identifier, an e-mail address or a company name."""
        return any(
            _UNIT_HINT.search(text) or _has_suffix(_COMPANY, text) for text in self.texts.values()
        )

    def is_decoration(self, index: int, titles_key: str) -> bool:
        """Check whether a cell is a title, heading or remark rather than data about a member.

        Examples are 一、理事单位 (a section), 华东 (a region) and 第1页 (a page number).

        ``titles_key`` is the text above the header row, normalized with ``comparison_key``.
        """
        text = self.texts[index]
        # A title is merged across several columns, or repeats a text from above the header.
        if isinstance(self._cells[index], MergedAcross):
            return True
        if len(text) > 3 and comparison_key(text) in titles_key:
            return True

        # Outside the columns for names and identifiers, any text that is alone in its row is a remark too.
        if index not in self.keys:
            return bool(_HEADING_OR_REMARK.search(text)) or len(self.texts) == 1
        # In those columns, a name may only resemble a heading, as 示例网吧(城东区) and 1、示例研究院 do. After a label and a colon,
        # as in 主管单位:示例协会, an institution's name is part of a remark.
        if _is_name_with_place(text):
            return False
        return bool(_HEADING_OR_REMARK.search(text)) and (
            ":" in text or not _has_suffix(_INSTITUTION, text)
        )


def _is_name_with_place(text: str) -> bool:
    """Check whether only a place in brackets makes ``text`` look like a heading, as in 示例网吧(城东区)."""
    match = _WITH_PLACE.fullmatch(text)
    if match is None:
        return False
    name = match["name"].strip()
    return not (_HEADING_OR_REMARK.search(name) or _MEMBERSHIP_RANK.search(name))


def _has_suffix(ending: re.Pattern[str], text: str) -> bool:
    return ending.search(_BRACKETS.sub("", text).strip()) is not None


def join_name_lines(name: str) -> str:
    """Join the lines of a multi-line name: without a space for Chinese, and with a space for English.

    Text that contains several units, as happens after a stray quotation mark, is returned unchanged and fails
    validation later.
    """
    lines = [line.strip() for line in re.split("[\r\n\v\u2028\u2029]", name) if line.strip()]
    if len(lines) < 2 or _UNIT_HINT.search(name) or name.count("有限公司") > 1:
        return name

    joined = lines[0]
    for line in lines[1:]:
        is_wide = any(east_asian_width(char) in "WF" for char in (joined[-1], line[0]))
        joined += line if is_wide or re.search(r"\w-$", joined[-2:]) else f" {line}"
    return joined
