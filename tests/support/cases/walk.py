"""A random walk over the cases service: random callers perform random actions on random matters.

Most actions are chosen to advance a matter. Afterwards, ``tests.support.cases.visibility`` checks everything that the
callers can read.
"""

import random
from collections import Counter
from datetime import date, timedelta
from typing import Any

from sqlalchemy import text

from deploy.demo.caller import Caller
from services.cases.docket.domain.lifecycle import Action, Capacity
from services.cases.docket.domain.procedures import PROCEDURES
from services.cases.memberships.usecases import replace_by_successor
from shared.contracts.membership import Ending
from shared.kernel.actor import Role, Scope
from tests.support.cases.allowed_actions import post_and_check_allowed
from tests.support.cases.office import CaseOffice
from tests.support.cases.walk_bodies import (
    PROMISE,
    PROVISIONS,
    REQUIRED_CAPACITY,
    STATEMENT,
    RandomBodies,
)
from tests.support.staff import set_officer

OFFICERS, MEDIATORS = 10, 3
OUTSIDERS = 3
SENDER = {"name": "王芳", "postal_address": "东城区示例街1号"}
FORWARD: dict[str, tuple[str, ...]] = {
    "consultation": ("mediation-consent", "mediation-consent", "offer", "acceptance"),
    "mediation": ("offer", "acceptance"),
    "received": ("opening", "opening", "joining"),
    "investigation": ("service", "response", "findings"),
    "hearing": ("response", "decision", "decision"),
    "decided": ("publication", "publication", "reconsideration-request", "reopening"),
    "reconsideration": ("reconsideration", "reconsideration", "reconsideration", "response"),
}
"""The actions that advance a matter from each status, in order."""
RARE: dict[str, tuple[str, ...]] = {
    "dsp": ("review",),
    "rpt": ("question", "question", "response"),
    "cas": ("extension", "extension", "note", "review", "review", "merger"),
}
"""Actions that are tried occasionally in any status, by the id prefix of the matter type."""
AFTERWARDS = {
    "published": ("reopening", "reopening", "reconsideration-request"),
    "settled": ("review",),
    "opened": ("question", "response"),
}
"""Actions that can still follow once a matter has no pending step, by status."""

_STATE = text(
    "SELECT status, ARRAY(SELECT action FROM docket_entries WHERE matter_id = id),"
    " ARRAY(SELECT number FROM docket_entries WHERE matter_id = id AND text ~ :promise ORDER BY 1)"
    " FROM matters WHERE id = :id"
)
_PEOPLE = text(
    "SELECT capacity, holder FROM participants WHERE matter_id = :id AND until IS NULL ORDER BY 1, 2"
)


class Walk:
    """A seeded random walk over the cases service.

    ``done`` counts successful actions by name, and ``refused`` counts rejected actions by error code.
    """

    def __init__(self, office: CaseOffice, seed: int) -> None:
        self.office = office
        self.random = random.Random(seed)
        self.matters: list[dict[str, Any]] = []
        self.done: Counter[str] = Counter()
        self.refused: Counter[str] = Counter()
        self.recused: set[tuple[int, str]] = set()
        self._unheard: set[str] = set()
        self.today = date.min
        day = str(office.register.today + timedelta(days=30))
        conduct = {"facts": "事实。", "from_on": day, "to_on": day}
        self.alleged = [{"provision": provision, **conduct} for provision in PROVISIONS]
        self.units = [office.unit(place) for place in range(len(office.units))]
        self.officers = [office.officer(number) for number in range(OFFICERS)]
        self.mediators = [
            office.app.as_(f"mediator {number}", Role.MEDIATOR) for number in range(MEDIATORS)
        ]
        self.outsiders = [office.app.as_(f"outsider {number}") for number in range(OUTSIDERS)]
        self.customer = office.app.as_("customer")
        self.bought: dict[str, set[str]] = {}
        self.named: dict[int, str] = {}
        self.authority = office.app.as_("authority", Role.AUTHORITY)

    @property
    def measures(self) -> int:
        """The number of decisions that imposed a sanction."""
        return self.done["a measure"]

    async def step(self) -> None:
        """Perform one random action, or advance the clock."""
        chance, pick = self.random.random(), self.random.randrange
        reporter, respondent = self.random.sample(range(len(self.units)), 2)
        accused = {"respondent": self.office.units[respondent]}
        if chance < 0.02 or not self.matters:
            await self._report(reporter, self.office.units[respondent])
        elif chance < 0.035:
            opening = {"text": "抽查。", "allegations": self.alleged, **accused}
            officer = pick(OFFICERS)
            hidden = (officer, self.office.units[respondent]) in self.recused
            await self._open(self.officers[officer], "violation-cases", opening, hidden=hidden)
        elif chance < 0.04:
            dispute = {"text": "MEDIATION", "parties": [self.office.units[respondent]]}
            await self._open(self.units[reporter], "disputes", dispute)
        elif chance < 0.0405:
            conflict = {"unit": self.office.units[respondent], "reason": "亲属关系。"}
            officer = pick(OFFICERS)
            await self.officers[officer].post("/v1/recusals", conflict, expect=201)
            self.recused.add((officer, self.office.units[respondent]))
        elif chance < 0.07:
            await self.office.advance_days(self.random.choice([1, 8]))
        else:
            await self._act(self.random.choice(self.matters[-2:]))

    async def _report(self, reporter: int, respondent: str) -> None:
        """File a violation report as a member, as a customer, or as an officer who records a letter."""
        cited = [{**self.alleged[0], "citation": "第九条"}]
        body = {**STATEMENT, "respondent": respondent, "allegations": cited}
        by_member = {**body, "text": f"SECRET {self.office.units[reporter]}"}
        ways = [(self.units[reporter], by_member), (self.customer, body)]
        if not any(unit == respondent for _, unit in self.recused):
            ways.append((self.officers[0], {**body, "sender": SENDER}))
        caller, body = self.random.choice([ways[0], *ways])
        await self._open(caller, "reports", body)

    async def _merge(self, unit: str) -> None:
        """Merge ``unit`` into a new member, which replaces it among the walk's callers."""
        office, place = self.office, self.office.units.index(unit)
        buyer = await office.add_member(scope=Scope.CASES)
        office.register.end(unit, Ending.MERGED, since=self.today)
        await office.sync_roster()
        async with office.database.begin() as tx:
            await replace_by_successor(tx, unit, buyer)
        office.units[place], self.units[place] = buyer, office.as_member(buyer)
        self.bought[buyer] = {unit, *self.bought.get(unit, ())}
        self.done["merger"] += 1

    async def _open(
        self, caller: Caller, kind: str, body: dict[str, Any], *, hidden: bool = False
    ) -> None:
        answer = await caller.request("POST", f"/v1/{kind}", body)
        expected = (404,) if hidden else (201, 409, 429)
        assert answer.status_code in expected, answer.text
        if answer.status_code == 201:
            self.matters.append(answer.json())
            if kind == "violation-cases":
                await self._appoint_outsider(answer.json()["id"])

    async def _appoint_outsider(self, case_id: str) -> None:
        """Appoint the next external decision-maker in rotation to the case, replacing that person's previous case."""
        number = self.done["naming"] % OUTSIDERS
        self.done["naming"] += 1
        self.named[number] = case_id
        await set_officer(self.office, f"outsider {number}", case=case_id)

    async def _act(self, matter: dict[str, Any]) -> None:
        """Try a random action on the matter. Usually the action fits the status and the caller has the required
        role.
        """
        procedure = PROCEDURES[matter["id"][:3]]
        bodies, people, done = await self._state_of(matter["id"])
        action = self._choose(matter["id"], bodies.status, people, done)
        if action is None:
            self.matters.remove(matter)
            return
        if action == "merger":
            if people["respondent"] in self.office.units:
                await self._merge(people["respondent"])
            return
        rule = procedure.rules.get(Action(action))
        by = (
            [Capacity.ORGAN, Capacity.RESPONDENT] if action == "review" else rule.by if rule else ()
        )
        able = [c for name in sorted(by) for c in self._holders(name, people)]
        if action == "review" and matter["id"].startswith("dsp"):
            able = self._holders(Capacity.PARTY, people) or self.units
        elif not able or self.random.random() < 0.1:
            able = [*self.units, *self.officers, *self.mediators, *self.outsiders]
            able += [self.authority, self.customer]
        elif action == "review":
            able += self._holders(Capacity.RESPONDENT, people) * 5
        elif action == "assignment":
            able += [self.outsiders[n] for n, id in self.named.items() if id == matter["id"]] * 5
        await self._try(matter, action, self.random.choice(able), bodies.for_action(action))

    def _choose(
        self, matter_id: str, status: str, people: dict[str, str], done: list[str]
    ) -> str | None:
        """Choose the next action for a matter, or return None if the walk should drop the matter."""
        procedure, chance = PROCEDURES[matter_id[:3]], self.random.random()
        wanted = FORWARD.get(status) or AFTERWARDS.get(status, ())
        if status == "investigation":
            wanted = tuple(action for action in wanted if action not in done)[:1] or wanted
        if matter_id in self._unheard:
            wanted = ("response",)
        if status in REQUIRED_CAPACITY and REQUIRED_CAPACITY[status] not in people:
            wanted = ("assignment",)
        if status not in FORWARD and (not wanted or self.random.random() < 0.35):
            return None
        possible = procedure.allowed(procedure.states(status))
        among = RARE[procedure.prefix] if chance < 0.12 else possible if chance < 0.18 else wanted
        return self.random.choice(among or wanted)

    async def _state_of(self, matter_id: str) -> tuple[RandomBodies, dict[str, str], list[str]]:
        """Return a request body generator for the matter, the current holder of each role, and the actions so far."""
        async with self.office.database.begin() as tx:
            self.today = tx.today
            status, done, promises = await tx.row(_STATE, id=matter_id, promise=PROMISE)
            people = list(await tx.rows(_PEOPLE, id=matter_id))
        self.random.shuffle(people)  # so that any of the parties can be picked
        cases = [m["id"] for m in self.matters if m["id"].startswith("cas")]
        bodies = RandomBodies(
            self.random, self.today, matter_id, status, cases, promises, self.alleged
        )
        return bodies, {row.capacity: row.holder for row in people}, done

    def _holders(self, capacity: Capacity, people: dict[str, str]) -> list[Caller]:
        if capacity is Capacity.ORGAN:
            return self.officers
        if capacity is Capacity.MEDIATOR_POOL:
            return self.mediators
        holder = people.get(capacity.value, "")
        if holder in self.office.units:
            return [self.units[self.office.units.index(holder)]]
        if holder.endswith("customer"):
            return [self.customer] * OFFICERS
        role, _, number = holder.rpartition(" ")
        if role.endswith("officer"):
            return [self.officers[int(number)]]
        if role.endswith("outsider"):
            return [self.outsiders[int(number)]]
        return [self.mediators[int(number)]] if role.endswith("mediator") else []

    async def _try(self, matter: dict[str, Any], action: str, caller: Caller, body: Any) -> None:
        path = matter["url"].removeprefix("http://suite.test")
        answer = await post_and_check_allowed(caller, path, action, body)
        assert answer.status_code < 500, answer.text
        if answer.is_error:
            self.refused[answer.json()["code"]] += 1
            if answer.json()["code"] == "not_heard_yet":
                self._unheard.add(matter["id"])
            return
        self.done[action] += 1
        self._unheard.discard(matter["id"])
        if action == "decision" and body and body["measure"]:
            self.done["a measure"] += 1
        if (case_id := answer.json().get("case_id")) and action == "opening":
            self.matters.append({"id": case_id, "url": f"/v1/violation-cases/{case_id}"})
