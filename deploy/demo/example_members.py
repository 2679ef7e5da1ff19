"""The companies of the example association. Their city is fictitious, and their trade names are invented."""

import csv
import io
from random import Random
from typing import Any

from deploy.demo.member_list import SECTORS, invented_identifier, invented_member_list

_TRADE_NAMES = """
    澄溪 Chengxi, 松屿 Songyu, 朗溪 Langxi, 芦汀 Luting, 竹隐 Zhuyin, 橙洲 Chengzhou,
    云杪 Yunmiao, 枫浦 Fengpu, 苇航 Weihang, 霁川 Jichuan, 晴屿 Qingyu, 槐序 Huaixu,
    荻洲 Dizhou, 蒲川 Puchuan, 樟岭 Zhangling, 楠浦 Nanpu, 杏坞 Xingwu, 茗溪 Mingxi,
    雁浦 Yanpu, 鹤汀 Heting, 鸥屿 Ouyu, 燕坪 Yanping, 峪泉 Yuquan, 沧浦 Cangpu,
    渡川 Duchuan, 浔桥 Xunqiao, 晨渚 Chenzhu, 暮岭 Muling, 曦浦 Xipu, 朔川 Shuochuan,
    星渚 Xingzhu, 霖谷 Lingu, 雪汀 Xueting, 柏汀 Baiting, 棠屿 Tangyu, 澜序 Lanxu,
    白榆 Baiyu, 远岫 Yuanxiu, 知序 Zhixu, 简川 Jianchuan, 衡屿 Hengyu, 拓岚 Tuolan,
    观澄 Guancheng, 墨屿 Moyu, 禾序 Hexu, 景岫 Jingxiu, 秋岚 Qiulan, 若汀 Ruoting,
    越汀 Yueting, 泽屿 Zeyu, 博汀 Boting, 帆序 Fanxu, 锦屿 Jinyu, 敏川 Minchuan,
    锐汀 Ruiting, 数屿 Shuyu, 码川 Machuan, 恒汀 Hengting, 策川 Cechuan, 晖屿 Huiyu
"""
TRADE_NAMES = [name.split() for name in _TRADE_NAMES.split(",")]
"""Each member's trade name, in Chinese and in pinyin. Search for a name before adding it: no company should be known by it."""

MEMBERS = len(TRADE_NAMES)
CONTACTS = ("赵宁", "孙悦", "周航", "吴倩", "郑凯", "冯雪", "何俊")

_LEGAL_FORMS = {sector: (zh, en) for sector, zh, en in SECTORS}


def example_members() -> bytes:
    """Return the example's member list as CSV. The first two rows are members A and B of the demo's user switcher."""
    rows = list(csv.DictReader(io.StringIO(invented_member_list(MEMBERS).decode())))
    for number, (row, (zh, en)) in enumerate(zip(rows, TRADE_NAMES, strict=True), 1):
        row.update(_names(zh, en, row["sectors"]))
        row["contact_email"] = f"office@{en.lower()}.example"
        row["联系人"] = CONTACTS[number % len(CONTACTS)]
        row["联系电话"] = f"010-5550{number:04}"

    out = io.StringIO()
    writer = csv.DictWriter(out, list(rows[0]))
    writer.writeheader()
    writer.writerows(rows)
    return out.getvalue().encode()


def application_of(zh: str, en: str, *, signed_by: str) -> dict[str, Any]:
    """Return the application of a company with this trade name. ``signed_by`` is its legal representative's account."""
    sector = "application_service"
    return {
        "identifier": invented_identifier(Random(zh)),
        "particulars": {
            **_names(zh, en, sector),
            "sectors": [sector],
            "legal_representative": "周敏",
            "contact_email": f"office@{en.lower()}.example",
        },
        "legal_representative_subject": {"sub": signed_by},
        "accepts_rules": True,
    }


def _names(zh: str, en: str, sector: str) -> dict[str, str]:
    form_zh, form_en = _LEGAL_FORMS[sector]
    return {"legal_name_zh": f"云川{zh}{form_zh}", "legal_name_en": f"Yunchuan {en} {form_en}"}
