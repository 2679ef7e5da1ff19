"""Imports a member without e-mail or an account, and opens its pages in Chinese."""

from deploy.demo.postal_member import POSTAL_MEMBER, postal_member_list, revoke_demo_account
from shared.kernel.actor import Role
from tests.e2e.pages.coverage import CoveringVisitor
from tests.support.eventually import eventually
from tests.support.scenario import Scenario, scenario_of


async def go(they: CoveringVisitor, person: str, path: str) -> None:
    await they.become(person)
    await they.page.goto(f"{they.url}/zh{path}")


async def import_member(suite, office: Scenario) -> Scenario:
    registrar = office.with_role(Role.REGISTRAR)
    file = {"content": postal_member_list(), "headers": {"Content-Type": "text/csv"}}
    await registrar.post("/v1/imports?with_extras=true", expect=202, **file)

    async def imported():
        return (await registrar.get(f"/v1/members?q={POSTAL_MEMBER}"))["items"]

    (found,) = await eventually(imported)
    member = scenario_of(suite, [found["id"]])

    async def access_is(*, granted: bool) -> bool:
        return (await member.unit(0).request("GET", "/v1/violation-cases")).is_success == granted

    await eventually(lambda: access_is(granted=True))
    await revoke_demo_account(found["id"], registrar, member.with_role(Role.REGISTRAR))
    await eventually(lambda: access_is(granted=False))
    return member
