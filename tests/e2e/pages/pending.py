"""Acts that need two officers, and do not get the second one."""

from collections.abc import Mapping

from tests.e2e.pages.visitor import Visitor

A_HOUSE_RULE = {
    "provision_id": "Article 19",
    "text.zh": "四十日。",
    "reasons.zh": "原期限过短。",
    "rule_changes.0.key": "Answer to the inspection",
    "rule_changes.0.value.days": "40",
}


async def take_back_and_decline(
    they: Visitor, page: str, action: str, fields: Mapping[str, str]
) -> None:
    """The secretary enters an act and takes it back. The second time, the registrar finds it on the home page and declines."""
    await they.become("secretary")
    await they.open(page)
    await they.do(action, fields)
    await they.sees("nothing has changed yet")
    await they.do("Take it back")
    await they.open(page)
    await they.do(action, fields)
    act = they.path
    await they.become("registrar")
    await they.open("/")
    await they.follow_first(f'.duties li:has(a[href$="{act}"])')
    await they.do("Decline", {"reasons": "没有必要。"})
    await they.sees("没有必要。")


async def find_no_second_officer(they: Visitor) -> None:
    """A house rule and a new officer come to nothing."""
    await take_back_and_decline(they, "/interpretations", "Issue an interpretation", A_HOUSE_RULE)
