"""Generates member lists. Each differs from a plain list in one respect, so that its name explains a failure."""

import csv
import io
from datetime import date
from itertools import product

from tests.unit.membership.examples import ANOTHER_IDENTIFIER, IDENTIFIER
from tests.unit.membership.imports.workbook import workbook

HEADER = ["单位名称", "信用代码", "所属行业", "法定代表人", "联系邮箱", "入会日期"]
FIRST = ["甲有限公司", IDENTIFIER, "应用服务", "张三", "a@unit.example", "2015-03-09"]
SECOND = ["乙研究院", ANOTHER_IDENTIFIER, "接入服务", "李四", "b@unit.example", "2020-11-23"]

HEADINGS = "理事单位|常务理事单位|团体会员|会员名单|秘书处|华东片区|北京市|城东区|广东|软件类|第一批|3家|合计|以下空白|截至2025年底|Full members|North Region"
HEADING_FORMS = "{}|（{}）|【{}】|{}：|一、{}|{}（2家）|副会长（{}）|北京（{}）|示例网吧（{}）"
CELLS = {
    "单位名称": "乙（北京）有限公司|示例网吧（城东区）|乙公司（理事单位）|合计科技|乙\n研究院| 乙　公司 |Total Ltd.",
    "信用代码": f"{ANOTHER_IDENTIFIER.lower()}|\t{ANOTHER_IDENTIFIER}|{' '.join(ANOTHER_IDENTIFIER)}",
    "所属行业": "|应用服务、接入服务|应用服务;接入服务|其他",
    "法定代表人": "|李 四|李四（代）|无|/",
    "联系邮箱": "|B@Unit.Example|b＠unit.example|mailto:b@unit.example|b@unit.example;c@unit.example|无",
    "入会日期": "|2020/3/9|2020.3.9|2020年3月9日|20200309|2020年3月|2020|23/11/2020|09.03.2015|2020-03-09 08:00:00|不详",
}
OTHER_COLUMNS = "备注|状态|许可证状态|会费|会内职务|联系人|联系电话|退会日期"
OTHER_CELLS = "|正常|无|已注销|已退会|未缴|理事单位|13800000000"
TYPED_CELLS = (date(2020, 3, 9), 20200309, 43899, 0.35, True)


def csv_file(*rows, delimiter=",", encoding="utf-8"):
    text = io.StringIO()
    csv.writer(text, delimiter=delimiter).writerows(rows)
    return text.getvalue().encode(encoding)


def generated_lists():
    """Return the content of each list by its name."""
    return dict([*_with_headings(), *_with_other_cells(), *_in_other_formats()])


def _with_headings():
    for form, words in product(HEADING_FORMS.split("|"), HEADINGS.split("|")):
        text = form.format(words)
        row = [text] + [""] * (len(HEADER) - 1)
        yield f"row {text} above", csv_file(row, HEADER, FIRST, SECOND)
        yield f"row {text} between", csv_file(HEADER, FIRST, row, SECOND)
        yield f"row {text} below", csv_file(HEADER, FIRST, SECOND, row)
        yield (
            f"row {text} among serial numbers",
            csv_file(["序号", *HEADER], [1, *FIRST], [*row, ""], [2, *SECOND]),
        )


def _with_other_cells():
    for column, texts in CELLS.items():
        for text in texts.split("|"):
            row = SECOND.copy()
            row[HEADER.index(column)] = text
            yield f"cell {column}={text}", csv_file(HEADER, FIRST, row)

    for column, text in product(OTHER_COLUMNS.split("|"), OTHER_CELLS.split("|")):
        yield f"cell {column}={text}", csv_file([*HEADER, column], [*FIRST, ""], [*SECOND, text])


def _in_other_formats():
    for delimiter, encoding in product(",;\t", ("utf-8", "utf-8-sig", "utf-16", "gb18030")):
        yield (
            f"{encoding} with {delimiter!r}",
            csv_file(HEADER, FIRST, SECOND, delimiter=delimiter, encoding=encoding),
        )

    for value in TYPED_CELLS:
        yield f"workbook 入会日期={value}", workbook(HEADER, FIRST, [*SECOND[:-1], value])
        yield f"workbook 会费={value}", workbook([*HEADER, "会费"], FIRST, [*SECOND, value])
