"""Acts that need two officers, and do not get the second one."""

from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.e2e.pages.visitor import Visitor
from tests.support.portal_client import PortalClient, page_of

A_HOUSE_RULE = {
    "reasons.zh": "原期限过短。",
    "rule_changes.0.value.days": "40",
}


async def find_no_second_officer(they: Visitor) -> None:
    """The secretary enters an act and takes it back. The second time, the registrar finds it on the home page and declines."""

    async def change_a_rule() -> None:
        await they.open("/rulebook?rule=inspection.answer_term")
        await they.do("Change the rule", A_HOUSE_RULE)

    async def name_a_lawyer() -> None:
        lawyer = {"name": "王律师", "account": "dev:lawyer-2", "only_case": new_id("cas")}
        secretary = PortalClient(they.suite, "dev:secretary", Role.SECRETARY)
        await they.open(page_of(await secretary.api.post("/v1/officers", lawyer, 202)))

    for enter in (change_a_rule, name_a_lawyer):
        await they.become("secretary")
        await enter()
        await they.sees("nothing has changed yet")
        await they.do("Take it back")
        await enter()
        act = they.path
        await they.become("registrar")
        await they.open("/")
        await they.follow_first(f'.duties li:has(a[href$="{act}"])')
        await they.do("Decline", {"reasons": "没有必要。"})
        await they.sees("没有必要。")
