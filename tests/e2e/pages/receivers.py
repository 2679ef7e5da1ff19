"""The secretary chooses the receivers of a circular."""

from tests.e2e.pages.members import name_of
from tests.e2e.pages.notices import A_CIRCULAR
from tests.e2e.pages.visitor import Visitor


async def write_to_a_function(they: Visitor) -> None:
    """She writes to those with a function, sees their names before the issue, and writes to them again."""
    await they.become("registrar")
    unit = await name_of(they, 1)
    await they.follow(unit)
    await they.do("Edit the contact person", {"function": "秘书长；标准工作组"})
    await they.become("secretary")
    await they.open("/members")
    await they.do("Filter", {"function": "秘书长"})
    assert await they.page.locator("tbody a").all_inner_texts() == [unit]
    await they.open("/circulars")
    chosen = {"audience.kind": "Members with a function", "functions": "秘书长"}
    await they.do("Write a circular", {**A_CIRCULAR, "title.zh": "会议通知", **chosen})
    await they.sees(unit)
    await they.do("Issue")
    text = {name: value for name, value in A_CIRCULAR.items() if name != "audience.kind"}
    await they.do("Write to the same members again", {**text, "title.zh": "会议纪要"})
    await they.sees(unit)
    await they.do("Discard")
