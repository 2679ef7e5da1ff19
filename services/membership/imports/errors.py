"""API errors for member list imports."""

from typing import ClassVar

from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text


class MemberListUnreadable(Invalid):
    """The member list cannot be read.

    ``reason`` gives the cause.
    """

    zh = "成员名单无法读取。"
    title = Text("名单文件无法读取", "The member list cannot be read")
    reasons: ClassVar = {
        "unclear encoding, perhaps Big5 or Windows-1252: save the list as CSV UTF-8": Text(
            "无法确定文件编码，可能是 Big5 或 Windows-1252。请另存为“CSV UTF-8”。",
            "The file's encoding could not be determined. It may be Big5 or Windows-1252. Save the list as CSV UTF-8.",
        ),
        "more than 100000 rows": Text(
            "名单超过100,000行。", "The list has more than 100,000 rows."
        ),
        "not an XLSX workbook": Text(
            "文件不是 Excel 文件（.xlsx）。", "The file is not an Excel file (.xlsx)."
        ),
        "larger than a member list can be": Text("文件过大。", "The file is too large."),
    }


class ImportFileGone(Conflict):
    """The file of this import is not stored. Upload it again.

    A file is stored for one day after an import with ``ask`` has finished without writing anything, or with
    rows that are not in the register.
    """

    zh = "该次导入的文件已不再保存，请重新上传。"
    title = Text("请重新上传名单", "Upload the list again")


class NoUnknownRows(Conflict):
    """This import is not a finished list of changes with rows that are not in the register."""

    zh = "该次导入中没有名册之外的单位。"
    title = Text("没有可作为新成员导入的行", "The list has no unknown rows")


class NothingToAnnul(Conflict):
    """An entry can be annulled only within 30 days of its import, and only if nobody has signed in or acted for the
    member. Record a withdrawal or a dissolution instead.

    `GET /v1/imports/{import_id}/entries` gives the reason for each entry.
    """

    zh = "仅可在导入后30日内、且无人代表该单位登录或办理业务时撤销误录入的记录。其他情形请登记书面退出或注销。"
    title = Text("没有可以撤销的记录", "No entry can be annulled")
