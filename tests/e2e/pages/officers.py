"""Officers get names, and a person from outside comes and goes, by clicks."""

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


async def _agree(they: Visitor) -> None:
    """A registrar reads who has entered what waits on this page, and agrees. The secretary goes on."""
    waiting = they.path
    await they.become("registrar")
    await they.open(waiting)
    await they.sees("Lin Xiao")
    await they.do("Agree")
    await they.become("secretary")
