"""The office's existing Excel list of 100 members, which has no e-mail addresses, sectors or join dates."""

import io
from random import Random

from openpyxl import Workbook

from deploy.demo.member_list import invented_identifier

PLACES, WORDS = "云川 江北 临湖 东山 南港", "远航 星河 嘉禾 海通 青松 明德 天工 百川 长风 恒信"
TRADES = "网络科技有限公司 数据服务有限公司"
NAMES = [p + w + t for t in TRADES.split() for p in PLACES.split() for w in WORDS.split()]

UNITS = dict(zip(("chen", "liu", "yang"), NAMES, strict=False))
"""The name of each representative in the scenario, mapped to the unit's name."""

COUNCIL = NAMES[:12]
FUNCTIONS = {**dict.fromkeys(COUNCIL, "理事单位"), NAMES[0]: "会长单位；理事单位"}

ROWS = [
    {
        "会员编号": f"{number:04}",
        "单位名称": name,
        "统一社会信用代码": invented_identifier(Random(number)),
        "会内职务": FUNCTIONS.get(name, "会员单位"),
        "联系人": f"{'陈刘杨黄周'[number % 5]}{'静磊敏洋'[number % 4]}",
        "联系电话": f"0571-8800{number:04}",
        "通讯地址": f"云川市文华路{number + 1}号",
        "会费": "已缴" if number % 7 else "缓缴至6月",
        "备注": "" if number % 10 else "发票抬头另行确认",
    }
    for number, name in enumerate(NAMES)
]


def workbook() -> bytes:
    """Return the list as an Excel file, with a title row above the headings."""
    book, file = Workbook(), io.BytesIO()
    for row in (["会员单位通讯录"], ROWS[0], *(one.values() for one in ROWS)):
        book.worksheets[0].append(list(row))
    book.save(file)
    return file.getvalue()
