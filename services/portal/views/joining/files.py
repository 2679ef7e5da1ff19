"""The empty member list, the letters with access codes, and the headings of these and of the personal data workbook.

Their columns and headings are file formats, which mail merges and imports refer to. So the headings are
constants, which a change to the translations cannot affect.
"""

import csv
import io
from collections.abc import Iterable

from services.portal.web.i18n import current_language
from shared.http.responses.spreadsheet import as_csv, as_xlsx
from shared.kernel.codes import in_groups
from shared.kernel.text import Text

HEADINGS = {
    "acceded_on": Text("加入日期", "Joined on"),
    "code": Text("启用码", "Access code"),
    "contact_email": Text("联系邮箱", "Contact e-mail"),
    "contact_person": Text("联系人", "Contact person"),
    "contact_phone": Text("联系电话", "Contact phone"),
    "data": Text("内容", "Data"),
    "function": Text("会内职务", "Function in the association"),
    "group": Text("集团", "Group"),
    "identifier": Text("统一社会信用代码", "Identifier (USCC)"),
    "last_day": Text("截止日期", "Last day"),
    "legal_name_en": Text("英文名称", "Name in English"),
    "legal_name_zh": Text("中文名称", "Name in Chinese"),
    "legal_representative": Text("法定代表人", "Legal representative"),
    "member": Text("单位", "Unit"),
    "page": Text("在此网页输入", "Enter it on this page"),
    "place": Text("个人信息", "Personal data"),
    "postal_address": Text("通讯地址", "Postal address"),
    "remark": Text("备注", "Remark"),
    "representative_email": Text("法定代表人邮箱", "E-mail of the legal representative"),
    "retention": Text("是否保留、理由和期限", "Whether it stays, why and how long"),
    "sectors": Text("分支行业", "Sectors"),
}

MEMBER_LIST_COLUMNS = (
    "legal_name_zh",
    "legal_name_en",
    "identifier",
    "sectors",
    "legal_representative",
    "contact_email",
    "contact_phone",
    "group",
    "acceded_on",
    "contact_person",
    "postal_address",
    "function",
    "remark",
)
LETTER_COLUMNS = (
    "legal_name_zh",
    "legal_name_en",
    "identifier",
    "legal_representative",
    "contact_email",
    "contact_phone",
    "contact_person",
    "postal_address",
    "code",
    "last_day",
    "page",
)


def heading(column: str) -> str:
    text = HEADINGS[column]
    return text.zh if current_language.get() == "zh" else text.en


def empty_member_list(*, with_sign_in_addresses: bool, with_sectors: bool = True) -> bytes:
    """Build a workbook with only the headings. Its columns are formatted as text, so that identifiers keep their digits."""
    columns = [column for column in MEMBER_LIST_COLUMNS if with_sectors or column != "sectors"]
    if with_sign_in_addresses:
        columns.append("representative_email")

    headings = _headings(columns)
    return as_xlsx(headings, (), wide=len(headings))


def access_code_letters(codes: str) -> bytes:
    """Convert the API's CSV file of access codes to one for a mail merge in Excel or Word."""
    rows = list(csv.DictReader(io.StringIO(codes, newline="")))
    for row in rows:
        row["code"] = in_groups(row["code"])
        row["page"] = row["page"].replace("/zh/", f"/{current_language.get()}/")

    cells = ([row[column] for column in LETTER_COLUMNS] for row in rows)
    return as_csv(_headings(LETTER_COLUMNS), cells).encode("utf-8-sig")


def _headings(columns: Iterable[str]) -> list[str]:
    return [heading(column) for column in columns]
