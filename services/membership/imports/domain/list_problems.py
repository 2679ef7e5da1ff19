"""User-facing Chinese and English messages for the problems found in an imported member list.

Import reports store only the short English form of each problem, which is the lookup key here.
"""

import re

from services.membership.imports.domain.columns import DUPLICATE, MEMBER_ABOVE_HEADER
from services.membership.members.domain.cells import GARBLED
from services.membership.register import errors
from shared.kernel.errors import errors_in
from shared.kernel.list_columns import COLUMN_ALIASES
from shared.kernel.text import Text

REASONS = {
    # Problems with the file
    "neither UTF-8 nor GB18030": Text(
        "无法识别文件编码。请另存为“CSV UTF-8”或 XLSX 工作簿。",
        "The encoding of the file is unknown. Save it as “CSV UTF-8” or as an XLSX workbook.",
    ),
    "unclear encoding, perhaps Big5 or Windows-1252: save the list as CSV UTF-8": Text(
        "文件编码不明，可能是 Big5 或 Windows-1252。请另存为“CSV UTF-8”或 XLSX 工作簿。",
        "The encoding is unclear, perhaps Big5 or Windows-1252. Save the file as “CSV UTF-8” or as an XLSX workbook.",
    ),
    "an old or protected workbook: save it as XLSX without a password": Text(
        "这是旧版（.xls）或加密的工作簿。请取消密码，另存为 .xlsx。",
        "This is an old (.xls) or protected workbook. Save it as .xlsx without a password.",
    ),
    "a PDF: save the list as XLSX or CSV": Text(
        "这是 PDF 文件。请上传表格文件（.xlsx 或 .csv）。",
        "This is a PDF. Upload the spreadsheet itself (.xlsx or .csv).",
    ),
    "a web page or XML: open it in a spreadsheet program and save it as XLSX": Text(
        "这是网页或 XML 文件。请用表格软件打开，另存为 .xlsx。",
        "This is a web page or XML. Open it in a spreadsheet program and save it as .xlsx.",
    ),
    "not an XLSX workbook": Text(
        "文件不是 XLSX 工作簿，或已损坏。", "The file is not an XLSX workbook, or it is damaged."
    ),
    "larger than a member list can be": Text(
        "文件过大，不可能是成员名单。", "The file is larger than a member list can be."
    ),
    "rows on several sheets: move them to the first one, or hide the others": Text(
        "多个工作表都有名单。请合并到第一个工作表，或隐藏其他工作表。",
        "Several sheets have lists. Move the rows to the first one, or hide the others.",
    ),
    "more than %s rows": Text("名单超过 %s 行。", "The list has more than %s rows."),
    "could not be processed": Text(
        "因内部错误未能处理，名册未作更改。",
        "An internal error stopped the import. The register did not change.",
    ),
    # Problems with the header
    "no rows": Text("名单是空的。", "The list is empty."),
    "missing column": Text("缺少此列。", "This column is missing."),
    DUPLICATE: Text(
        "有两列表示此内容。请删除一列，或改列名。",
        "Two columns say this. Remove or rename one of them.",
    ),
    MEMBER_ABOVE_HEADER: Text(
        "列名一行之上还有单位。请把列名移到最上面。",
        "A unit stands above the column names. Move the column names to the top.",
    ),
    "no column that can be changed": Text(
        "没有可以修改的列。", "The list has no column that can be changed."
    ),
    "people do not sign in by e-mail here: remove this column, and issue claim codes after the import": Text(
        "本系统不以邮箱登录。请删除此列，导入后签发启用码。",
        "People do not sign in by e-mail here. Remove this column, and issue access codes after the import.",
    ),
    # Problems with a row
    "a cell is too long": Text("有单元格内容过长。", "A cell is too long."),
    "too few columns": Text("列数比列名少。", "The row has fewer columns than the header."),
    "too many columns": Text("列数比列名多。", "The row has more columns than the header."),
    "a quotation mark is missing or one too many": Text(
        "缺少或多出一个引号。", "A quotation mark is missing, or there is one too many."
    ),
    GARBLED: Text(
        "文字已成乱码：表格软件用错误的编码打开并保存了名单。请从原文件重新开始，最好用工作簿（.xlsx）。",
        "The text is garbled, because a program has opened the list in the wrong encoding and saved it. Start again from the"
        " original, best as a workbook (.xlsx).",
    ),
    "a number, not text": Text(
        "表格软件把它存成了数字，开头的零和末尾的数位可能已丢失。请把该列设为“文本”后重新填写。",
        "The spreadsheet program made it a number, which can lose digits. Format the column as text, and enter it again.",
    ),
    "true or false, not text": Text("不是文本，而是逻辑值。", "This is true or false, not text."),
    "a date, not text": Text("不是文本，而是日期。", "This is a date, not text."),
    "a spreadsheet error": Text(
        "单元格含有公式错误。", "The cell has the error value of a formula."
    ),
    "unknown value": Text(
        "没有此分支行业。可用的名称见导入页面。如此列另有含义，请改一个列名，它就会按原样保留。",
        "There is no such sector. The page of the imports lists them. If the column means something else, give it another name.",
    ),
    "no such day": Text(
        "无法确定是哪一天。请写成 2026-03-09。",
        "It is unclear which day this is. Write it like 2026-03-09.",
    ),
    "before %s": Text("早于 %s 年。", "This is before %s."),
    "in the future": Text("日期尚未到来。", "The day is in the future."),
    "twice in the file, first on line %s": Text(
        "名单中重复，首次出现在第 %s 行。", "The unit is twice in the list, first on line %s."
    ),
    "this unit is twice in the file": Text(
        "该单位在名单中重复。", "The unit is twice in the list."
    ),
    "a unit on the register had this identifier before": Text(
        "名册中的这家单位曾使用此代码，后已更正。如是同一单位，请改用现在的代码或删除这一行；如是另一单位，请在“确认代码”列中再写一遍代码。",
        "This unit on the register had the identifier before a correction. If it is the same unit, use its present identifier or"
        " remove the row. If not, repeat the identifier in a column “Confirmed identifier”.",
    ),
    "another unit has this name": Text(
        "另一成员或已获批准的申请单位已使用此名称。请核对统一社会信用代码。如确为两家不同的单位，请在“确认名称”列中再写一遍名称。",
        "Another member, or an approved applicant, has this name. Check the identifier. If these are two units, repeat the name in a"
        " column “Confirmed name”.",
    ),
    "the unit on line %s has this name": Text(
        "第 %s 行的单位也用此名称。如确为两家不同的单位，请在“确认名称”列中再写一遍名称。",
        "The unit on line %s has this name, too. If these are two units, repeat the name in a column “Confirmed name”.",
    ),
    "this unit has left: remove the row": Text(
        "该单位已退出。请删除这一行。", "The unit has left. Remove the row."
    ),
    "the unit is a member, and the register says something else": Text(
        "该单位已是成员，且名册所载与此不同。",
        "The unit is a member, and the register says something else.",
    ),
    "somebody else represents this member": Text(
        "该单位已有其他代表，名单不能更换。请清空此单元格；如需更换，可由该代表移交，或签发启用码。",
        "Somebody else represents this member, and a list replaces nobody. Empty the cell. The representative can hand over, or you"
        " issue an access code.",
    ),
    "a list cannot change this: correct the entry of the member": Text(
        "与名册所载不同，且不能通过名单修改。请恢复原值，并在该单位的页面选择“更正名册登记”。",
        "The register says something else, and a list cannot change this. Put the old value back, and choose “Correct the entry” on"
        " the page of the member.",
    ),
    "a list cannot change this: record the ending of the member": Text(
        "名单不能终止成员资格。请恢复原值，并在该单位的页面登记退出、合并或终止。",
        "A list cannot end a membership. Put the old value back, and record the withdrawal, merger or dissolution on the page of the"
        " member.",
    ),
    "the unit has left: it returns by an application": Text(
        "该单位已经退出。请删除此行，由该单位提交加入申请，经两名登记员批准。",
        "The unit has left. Remove this row. The unit can apply to join again, and two registrars approve that.",
    ),
    "the unit has entered something else itself": Text(
        "该单位自己填写了不同的内容，两者见下表。此行不予登记。",
        "The unit has entered something else itself. Both are shown below. This row is set aside.",
    ),
    "the register may have a newer one": Text(
        "该单位加入后，此项已有修改，名单上的可能是旧的，两者见下表。此行不予登记。",
        "This was changed after the unit joined, so the list may be older. Both are shown below. This row is set aside.",
    ),
    "the unit had this identifier before a correction": Text(
        "这是该单位更正以前的代码。此行不予登记，请在名单中改用该单位页面上现在的代码。",
        "The unit had this identifier before a correction. This row is set aside. Put the one from its page into the list.",
    ),
    "no such member": Text(
        "名册中没有该单位。如果是名册上的代码有误，请在该单位的页面选择“更正名册登记”。",
        "The unit is not on the register. If the register has a wrong identifier, choose “Correct the entry” on the page of the member.",
    ),
    "not_member": Text(
        "该单位已不是成员。此行不予登记。", "The unit has left. This row is set aside."
    ),
    "changed since the list was made": Text(
        "名单导出后，该单位的登记事项已有变更，两者见下表。此行不予登记。如仍要修改，请在该单位的页面办理，或重新下载名册。",
        "The unit's entry has changed since the list was made. Both are shown below. This row is set aside. To change the entry,"
        " use the page of the member, or download the register again.",
    ),
}
"""The user-facing message for each import problem, keyed by its short form. Each ``%s`` stands for a number."""

_NUMBER = re.compile(r"\d+")


def _title_of(code: str) -> Text | None:
    errors_of_rows = errors_in("services.membership", "shared.kernel")
    return next((error.title for error in errors_of_rows if error.code == code), None)


def explain_problem(problem: str) -> tuple[str | None, Text]:
    """Translate a problem from an import report into a user-facing message.

    Returns a tuple of the affected column's key (None if the problem has no column) and the bilingual message.
    """
    column, _, reason = problem.partition(": ")
    if column not in COLUMN_ALIASES:
        # The column may be an extra field, whose name can contain a colon.
        column, _, reason = problem.rpartition(": ")
        if problem in REASONS or reason not in REASONS:
            column, reason = "", problem
    found = (
        errors.IdentifierNotValid.reasons.get(reason) if column == "identifier" else None
    ) or errors.ParticularsNotValid.reasons.get(reason)
    if found is None:
        found = REASONS.get(reason) or _title_of(reason)
    if found is None:
        numbers = tuple(_NUMBER.findall(reason))
        zh, en = REASONS.get(_NUMBER.sub("%s", reason)) or Text(reason, reason)
        found = Text(zh % numbers, en % numbers) if "%s" in zh else Text(zh, en)
    return column or None, found
