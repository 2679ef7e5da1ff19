"""Acts on the text of the convention and on its amendments."""

from datetime import timedelta
from random import Random

from deploy.demo.member_list import invented_identifier
from tests.e2e.pages.visitor import Visitor
from tests.support.convention import convention_import_body

A_PROPOSAL = {
    "changes.0.texts.zh": "新的条文。",
    "title.zh": "修改第一条",
    "title.en": "To change Art. 1",
    "reasons.zh": "更为清楚。",
}


SUPPORT = {"rule_changes.0.value.denominator": "4", "rule_changes.0.article": "第二十七条"}
"""A quarter of the members must support a proposal."""


async def agree_as(they: Visitor, hint: str) -> None:
    """A second officer agrees to the act whose page the first one has just got."""
    act = they.path
    await they.become(hint)
    await they.open(act)
    await they.do("Agree")


async def found_the_convention(they: Visitor) -> None:
    """The secretary imports the text, its initiating unit signs it, and it comes into force (Art. 26, 31)."""
    await they.become("secretary")
    await they.open("/convention")
    text = convention_import_body()
    published = {f"title.{language}": words for language, words in text["title"].items()}
    await they.do("Import the published text", {**published, "text": text["text"]})
    await they.do("Import now", {**SUPPORT, "awaits_founding": True})
    await agree_as(they, "secretary-2")
    await they.become("secretary")
    await they.open("/convention")
    await they.follow("It comes into force after")
    table = (
        "Name,English name,Credit code,Sector,Legal representative,E-mail\n"
        f"发起单位有限公司,Initiating Unit Ltd.,{invented_identifier(Random(26))},application_service,王芳,a@founder.example"
    )
    await they.do("Name the initiating units", {"table": table})
    await they.become("a@founder.example")
    await they.open("/founding")
    await they.do("Sign the convention")
    await they.become("secretary")
    await they.open("/founding")
    await they.sees("Publish")
    await they.do("Publish")


async def amend_the_convention(they: Visitor, voters: int) -> None:
    """The secretary proposes an amendment. The members vote for a longer time, and another secretary promulgates it (Art. 27)."""
    await they.open("/convention")
    await they.follow("Propose a change")
    await they.do("Save the draft", A_PROPOSAL)
    await they.do("Submit the proposal")
    await they.sees("This English text does not show the change that is proposed")
    path = they.path
    await they.suite.advance(16)
    await they.become("ballot_officer")
    await they.open(path)
    last_day = await they.today() + timedelta(days=40)
    await they.do("Extend", {"last_day": str(last_day), "reason": "春节假期。"})
    for voter in "abcdefgh"[:voters]:
        await they.become(f"member-{voter}")
        await they.open(path)
        await they.sees("Your unit has not voted yet")
        await they.do("For")
        await they.sees("Your unit voted “For”")
    await they.suite.advance(41)
    await they.become("secretary-2")
    await they.open(path)
    await they.sees("Publish the amendment")
    await they.do("Publish the amendment")
    await they.open("/convention")
    await they.sees("新的条文。")
    await they.sees("Changed in version 2")


async def give_up_proposals(they: Visitor) -> None:
    """A member takes back its support of a proposal, and its author withdraws it. The secretary proposes it again, and withdraws it."""
    proposal = {**A_PROPOSAL, "changes.0.texts.zh": "另一条文。"}
    await they.become("member-a")
    await they.open("/convention")
    await they.follow("Propose a change")
    await they.do("Save the draft", proposal)
    await they.follow("Change the draft")
    await they.do("Save the draft", {"title.en": "To change Art. 1 once more"})
    await they.do("Submit the proposal")
    path = they.path
    await they.become("member-b")
    await they.open(path)
    await they.do("Support")
    await they.do("Take back your support")
    await they.become("member-a")
    await they.open(path)
    await they.do("Withdraw")
    await they.follow("Propose again")
    await they.do("Save the draft")
    await they.do("Discard the draft")
    await they.become("secretary")
    await they.open(path)
    await they.follow("Propose again")
    await they.do("Save the draft")
    await they.do("Submit the proposal")
    await they.do("Withdraw")


async def change_without_a_ballot(they: Visitor) -> None:
    """Two secretaries enter a misprint, and a member objects for a moment. They enter what a meeting adopted, too."""
    members = (await they.suite.http.get("/v1/register")).json()["members_count"]
    count = {"consenting": str(members), "against": "0", "abstaining": "0"}
    minutes = {"held_on": str(await they.today()), "minutes": "成员大会一致通过。", **count}
    for act, fields in (("Enter it as a misprint", {}), ("Enter it from a meeting", minutes)):
        await they.become("secretary")
        await they.open("/convention")
        await they.follow("Propose a change")
        words = await they.page.locator('[name="changes.0.texts.zh"]').input_value()
        await they.do("Save the draft", {**A_PROPOSAL, "changes.0.texts.zh": f"本{words}"})
        await they.do(act, fields)
        await agree_as(they, "secretary-2")
        await they.become("member-a")
        await they.open("/proposals")
        await they.follow_first(".proposal h2")
        path = they.path
        await they.do("Object")
        await they.sees("Your unit objects")
        await they.do("Take back your objection")
        await they.become("secretary")
        await they.open(path)
        await they.do("Withdraw")


async def change_a_house_rule(they: Visitor) -> None:
    """The secretary sets a term, and a registrar agrees (Art. 30)."""
    await they.become("secretary")
    await they.open("/interpretations")
    text = {"provision_id": "Article 19", "text.zh": "三十五日。", "reasons.zh": "原期限过短。"}
    rule = {"rule_changes.0.key": "Self-assessment", "rule_changes.0.value.days": "35"}
    await they.do("Issue an interpretation", {**text, **rule})
    await they.sees("35 days")
    await agree_as(they, "registrar")
    await they.open("/convention")
    await they.sees("三十五日。")
    await they.open("/rulebook")
    await they.sees("Self-assessment: 35 days")


async def enter_days_off(they: Visitor) -> None:
    """The secretary enters a holiday and takes it back. A registrar agrees to both."""
    year = (await they.today()).year + 1
    await they.become("secretary")
    await they.open(f"/days-off?year={year}")
    await they.do("Save the days", {"days_off": "8月16日至17日放假。8月21日上班。"})
    await they.sees(f"{year}-08-16 to {year}-08-17")
    await agree_as(they, "registrar")
    await they.become("secretary")
    await they.open(f"/days-off?year={year}")
    await they.follow("Take back")
    await they.do("Save the days")
    await they.sees("the usual calendar applies")
    await agree_as(they, "registrar")


async def explain_the_convention(they: Visitor) -> None:
    """The secretary interprets an article and corrects a translation (Art. 30)."""
    await they.become("secretary")
    await they.open("/interpretations")
    await they.do(
        "Issue an interpretation",
        {"provision_id": "Article 13", "text.zh": "包括个人信息。", "reasons.zh": "多家单位询问。"},
    )
    await they.open("/convention")
    await they.sees("包括个人信息。")
    translation = {
        "provision_id": "Article 2",
        "text": "A better translation.",
        "reasons": "更准确。",
    }
    await they.do("Change a translation", translation)
    await they.sees("A better translation.")
