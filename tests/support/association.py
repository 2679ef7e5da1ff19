"""Callers for tests of whole cases: members, officers and mediators, who use the suite only over HTTP."""

import itertools
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from typing import Any

from deploy.demo.association import Association
from deploy.demo.caller import Caller, path_of
from deploy.demo.member_list import invented_member_list
from deploy.demo.published import published
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.topologies import Suite

_LISTS = itertools.count(1000)
_CSV = {"Content-Type": "text/csv"}


class Scenario(Association):
    """The association of one test."""

    def public(self) -> Caller:
        """A caller without a token."""
        return Caller(self._http)

    def person(self) -> Caller:
        """A signed-in person who does not act for a member."""
        return self.as_(f"person-{self.units[0]}")

    async def inbox(self, place: int, kind: str = "cases.") -> list[dict[str, Any]]:
        """The notices of the unit at ``place`` about cases, the oldest first."""
        notices = await self.unit(place).pages("/v1/inbox")
        return [n for n in reversed(notices) if n["kind"].startswith(kind)]

    async def amend(self, provision: str) -> None:
        """Amend a provision of the convention by a ballot in which all members vote in favour."""
        secretary = self.holder(Role.SECRETARY)
        base = (await secretary.get("/v1/convention"))["version"]["version"]
        change = {"kind": "replace", "id": provision, "texts": {"zh": f"第{base}版之后的新条文。"}}
        proposal = {
            "base_version": base,
            "changes": [change],
            "title": {"zh": "修改公约"},
            "reasons": {"zh": "更为清楚。"},
        }
        proposed = await secretary.post("/v1/proposals", proposal, expect=201)
        path = f"/v1/proposals/{proposed['id']}"
        await self.days(16)
        for member in (await secretary.get("/v1/members?limit=200"))["items"]:
            voter = self.as_(f"dev:{member['id']}", member=member["id"])
            await voter.ask("PUT", f"{path}/vote", {"choice": "for"}, expect=200)
        await self.days(31)
        other = self.as_("another secretary", Role.SECRETARY)
        await other.post(f"{path}/promulgation", {})

    async def docket(self, caller: Caller, matter: dict[str, Any]) -> list[dict[str, Any]]:
        """The docket entries that ``caller`` can see."""
        return await caller.pages(f"{path_of(matter)}/docket")

    async def do(
        self, caller: Caller, matter: dict[str, Any], action: str, expect: int = 200, **body: Any
    ) -> dict[str, Any]:
        """Do an action on a matter."""
        done: dict[str, Any] = await caller.act(matter, action, body or None, expect)
        return done


async def with_convention(suite: Suite) -> None:
    """Import the convention that comes with the suite, if none has been imported."""
    secretary = Caller(suite.http, suite.issuer.token(sub="secretary", roles=[Role.SECRETARY]))
    convention = await secretary.ask("GET", "/v1/convention")
    if not (await secretary.get("/v1/convention/versions"))["items"]:
        await secretary.post("/v1/convention/imports", published(convention.json()), expect=201)


def scenario_of(suite: Suite, units: Sequence[str]) -> Scenario:
    """The association with these members. Its officers are not those of other tests."""
    return Scenario(suite.http, suite.issuer, units, suite.advance, staff=f"-{units[0]}")


@asynccontextmanager
async def association(suite: Suite, members: int = 5) -> AsyncIterator[Scenario]:
    """Import new members and wait until all services know them."""
    registrar = Caller(suite.http, suite.issuer.token(sub="registrar", roles=[Role.REGISTRAR]))
    before = (await registrar.get("/v1/register"))["register_version"]
    rows = invented_member_list(members, seed=next(_LISTS))
    job = await registrar.post("/v1/imports", content=rows, headers=_CSV, expect=202)

    async def is_done() -> bool:
        return bool((await registrar.get(f"/v1/imports/{job['id']}"))["status"] == "done")

    await eventually(is_done)
    newest = await registrar.get(f"/v1/register/movements?after_version={before}")
    units = [movement["member_id"] for movement in newest["items"]][:members]
    made = scenario_of(suite, units)

    async def is_known() -> bool:
        answers = [
            await made.unit(place).ask("GET", path)
            for place in range(members)
            for path in ("/v1/disputes", "/v1/inbox")
        ]
        return all(answer.status_code == 200 for answer in answers)

    await eventually(is_known)
    yield made
