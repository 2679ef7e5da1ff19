"""The tea association from the guide for another industry: its convention, sectors and founders."""

import re

from tests.architecture.source_code import ROOT

WANG = "wang@qingshan.example"
LI = "li@lvshui.example"
ZHAO = "zhao@baiyun.example"
CONVENTION_TEXT = "第一条 本公约适用于茶叶的种植和贸易。\n第二条 成员如实标明茶叶的产第。\n第三条 本公约自公布之日起施行。"
SECTORS = (("growing", "种植", "Growing"), ("trade", "贸易", "Trade"))
ENGLISH_GUIDE, CHINESE_GUIDE = (
    (ROOT / f"docs/guides/another-industry{name}.md").read_text(encoding="utf-8")
    for name in ("", ".zh-CN")
)


def first_table_in(manual: str) -> str:
    """Return the manual's first table as tab-separated text, as if copied from a spreadsheet."""
    header, _, *rows = re.findall(r"(?m)^\| (.+) \|$", manual)[:5]
    return "\n".join([header, *rows]).replace(" | ", "\t")
