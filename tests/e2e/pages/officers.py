"""Officers get names, and a person from outside comes and goes, by clicks."""

from tests.e2e.pages.cases import file_a_dispute
from tests.e2e.pages.visitor import Visitor


async def name_the_officers(they: Visitor) -> None:
    """In a demonstration the roles are given, so the page keeps names. A person from outside needs two officers."""
    await they.become("secretary")
    await they.open("/officers")
    await they.do("Add an officer", {"name": "Lin Xao", "account": "dev:secretary"})
    await they.do("Change the entry", {"name": "Lin Xiao"})
    await they.open(f"/officers?do=new&only_case=cas_{'0' * 32}")
    await they.do("Add an officer", {"name": "Wang Lei", "account": "dev:counsel"})
    await _agree(they)
    await they.open("/officers")
    await they.follow("Wang Lei")
    await they.do("The officer leaves")
    await _agree(they)
    await they.open("/officers")
    await they.sees("has left")


async def stand_in_for_a_mediator(they: Visitor) -> None:
    """A mediator is ill. The secretary looks for a stand-in, and a colleague takes over."""
    await file_a_dispute(they, 2, "接口费用。")
    dispute = they.path
    for party in ("member-a", "member-b"):
        await they.become(party)
        await they.open(dispute)
        await they.do("Agree to a mediation")
    await they.become("mediator")
    await they.open(dispute)
    await they.do("Take on the mediation", {"no_conflict": True})
    await they.become("secretary")
    await they.open("/officers")
    await they.do("Add an officer", {"name": "Ma Lan", "account": "dev:mediator"})
    colleague = they.path
    await they.sees("A mediation, until")
    await they.do("Look for stand-ins")
    await they.become("mediator-2")
    await they.open(colleague)
    await they.do("Take over", {"no_conflict": True})
    await they.sees("The colleague is away.")
    await they.do("End the mediation", {"text": "未能达成一致。"})


async def _agree(they: Visitor) -> None:
    """A registrar reads who has entered what waits on this page, and agrees. The secretary goes on."""
    waiting = they.path
    await they.become("registrar")
    await they.open(waiting)
    await they.sees("Lin Xiao")
    await they.do("Agree")
    await they.become("secretary")
