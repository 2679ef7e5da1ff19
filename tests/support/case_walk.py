"""Does random actions on random matters with random callers. Most actions are chosen to advance a matter.

Afterwards ``tests.support.case_rules`` checks everything that the callers can read.
"""

import random
from collections import Counter
from datetime import date, timedelta
from typing import Any

from sqlalchemy import text

from deploy.embedded.caller import Caller
from services.cases.domain.lifecycle import PROCEDURES, Action, Capacity
from shared.kernel.actor import Role
from tests.support.case_offers import ask_as_offered
from tests.support.case_office import CaseOffice
from tests.support.staff import enter_officer

OFFICERS, MEDIATORS = 10, 3
OUTSIDERS = 3
FORWARD: dict[str, tuple[str, ...]] = {
    "consultation": ("mediation-consent", "mediation-consent", "response", "offer-refusal"),
    "mediation": ("offer", "acceptance"),
    "received": ("opening", "opening", "joining"),
    "investigation": ("service", "response", "findings"),
    "hearing": ("response", "decision"),
    "decided": ("publication", "reconsideration-request"),
    "reconsideration": ("reconsideration",),
}
"""The actions that advance a matter, in order, by status."""
NEEDED = {
    "mediation": "mediator",
    "investigation": "investigator",
    "hearing": "decider",
    "reconsideration": "reviewer",
}


_STATE = text(
    "SELECT status, ARRAY(SELECT action FROM docket_entries WHERE matter_id = id)"
    " FROM matters WHERE id = :id"
)
_PEOPLE = text("SELECT capacity, holder FROM participants WHERE matter_id = :id AND until IS NULL")


class Walk:
    """One run. ``done`` counts the successful actions, ``refused`` the refusals by error code."""

    def __init__(self, office: CaseOffice, seed: int) -> None:
        self.office = office
        self.random = random.Random(seed)
        self.matters: list[dict[str, Any]] = []
        self.done: Counter[str] = Counter()
        self.refused: Counter[str] = Counter()
        self.recused: set[tuple[int, str]] = set()
        self.today = date.min
        self.units = [office.unit(place) for place in range(len(office.units))]
        self.officers = [office.officer(number) for number in range(OFFICERS)]
        self.mediators = [
            office.app.as_(f"mediator {number}", Role.MEDIATOR) for number in range(MEDIATORS)
        ]
        self.outsiders = [office.app.as_(f"outsider {number}") for number in range(OUTSIDERS)]
        self.named: dict[int, str] = {}
        self.authority = office.app.as_("authority", Role.AUTHORITY)

    @property
    def measures(self) -> int:
        """The number of decisions with a measure."""
        return self.done["a measure"]

    async def step(self) -> None:
        """Do one random action, or advance the clock."""
        chance, pick = self.random.random(), self.random.randrange
        reporter, respondent = self.random.sample(range(len(self.units)), 2)
        accused = {"respondent": self.office.units[respondent]}
        if chance < 0.015 or not self.matters:
            said = {"text": f"SECRET {self.office.units[reporter]}", **accused}
            report = {**said, "allegations": [{**self._conduct(), "citation": "第十三条"}]}
            await self._open(self.units[reporter], "reports", report)
        elif chance < 0.05:
            opening = {"text": "抽查。", "allegations": [self._conduct()], **accused}
            officer = pick(OFFICERS)
            hidden = (officer, self.office.units[respondent]) in self.recused
            await self._open(self.officers[officer], "violation-cases", opening, hidden=hidden)
        elif chance < 0.055:
            dispute = {"text": "MEDIATION", "parties": [self.office.units[respondent]]}
            await self._open(self.units[reporter], "disputes", dispute)
        elif chance < 0.0555:
            conflict = {"unit": self.office.units[respondent], "reason": "亲属关系。"}
            officer = pick(OFFICERS)
            await self.officers[officer].post("/v1/recusals", conflict, expect=201)
            self.recused.add((officer, self.office.units[respondent]))
        elif chance < 0.1:
            await self.office.days(self.random.choice([1, 8]))
        else:
            await self._act(self.random.choice(self.matters[-3:]))

    async def _open(
        self, caller: Caller, kind: str, body: dict[str, Any], *, hidden: bool = False
    ) -> None:
        answer = await caller.ask("POST", f"/v1/{kind}", body)
        expected = (404,) if hidden else (201, 409, 429)
        assert answer.status_code in expected, answer.text
        if answer.status_code == 201:
            self.matters.append(answer.json())
            if kind == "violation-cases":
                await self._name_outsider(answer.json()["id"])

    async def _name_outsider(self, case_id: str) -> None:
        """The people from outside take turns, and each loses the case that it had before."""
        number = self.done["naming"] % OUTSIDERS
        self.done["naming"] += 1
        self.named[number] = case_id
        await enter_officer(self.office, f"outsider {number}", case=case_id)

    async def _act(self, matter: dict[str, Any]) -> None:
        """Try an action. In most cases the status requires it and the caller has the right capacity."""
        procedure = PROCEDURES[matter["id"][:3]]
        status, people, done = await self._state_of(matter["id"])
        wanted = FORWARD.get(status, ())
        if status == "investigation":
            wanted = tuple(action for action in wanted if action not in done)[:1] or wanted
        if status in NEEDED and NEEDED[status] not in people:
            wanted = ("assignment",)
        possible = procedure.allowed(procedure.states(status))
        if not possible or (status not in FORWARD and self.random.random() < 0.7):
            self.matters.remove(matter)
            return
        steered = wanted and self.random.random() < 0.85
        action = self.random.choice(wanted if steered else possible)
        rule = procedure.rules.get(Action(action))
        able = [c for name in (rule.by if rule else ()) for c in self._holders(name, people)]
        if not able or self.random.random() < 0.1:
            able = [*self.units, *self.officers, *self.mediators, *self.outsiders, self.authority]
        elif action == "assignment":
            able += [self.outsiders[n] for n, id in self.named.items() if id == matter["id"]] * 5
        await self._try(matter, action, self.random.choice(able), status)

    async def _state_of(self, matter_id: str) -> tuple[str, dict[str, str], list[str]]:
        """The status of a matter, the current holder of each capacity, and the actions so far."""
        async with self.office.database.begin() as work:
            self.today = work.today
            status, done = await work.row(_STATE, id=matter_id)
            people = await work.rows(_PEOPLE, id=matter_id)
            return status, {row.capacity: row.holder for row in people}, done

    def _holders(self, capacity: Capacity, people: dict[str, str]) -> list[Caller]:
        if capacity is Capacity.ORGAN:
            return self.officers
        if capacity is Capacity.MEDIATOR_POOL:
            return self.mediators
        if capacity is Capacity.PARTY:
            return self.units
        holder = people.get(capacity.value, "")
        if holder in self.office.units:
            return [self.units[self.office.units.index(holder)]]
        role, _, number = holder.rpartition(" ")
        if role.endswith("officer"):
            return [self.officers[int(number)]]
        if role.endswith("outsider"):
            return [self.outsiders[int(number)]]
        return [self.mediators[int(number)]] if role.endswith("mediator") else []

    async def _try(self, matter: dict[str, Any], action: str, caller: Caller, status: str) -> None:
        path = matter["url"].removeprefix("http://suite.test")
        body = self._body(action, matter, status)
        answer = await ask_as_offered(caller, path, action, body)
        assert answer.status_code < 500, answer.text
        if answer.is_error:
            self.refused[answer.json()["code"]] += 1
            return
        self.done[action] += 1
        if action == "decision" and body and body["measure"]:
            self.done["a measure"] += 1
        if (case_id := answer.json().get("case_id")) and action == "opening":
            self.matters.append({"id": case_id, "url": f"/v1/violation-cases/{case_id}"})

    def _conduct(self) -> dict[str, Any]:
        provision = self.random.choice(["art_9", "art_13"])
        day = "2026-01-01"
        return {"provision": provision, "facts": "事实。", "from_on": day, "to_on": day}

    def _body(self, action: str, matter: dict[str, Any], status: str) -> dict[str, Any] | None:
        pick = self.random.choice
        said = {"text": "陈述。"}
        heard = {**said, "complete": self.random.random() < 0.8}
        cases = [m["id"] for m in self.matters if m["id"].startswith("cas")]
        term = "hearing" if status == "hearing" else "response"
        until = str(self.today + timedelta(days=self.random.randint(5, 60)))
        in_dispute = matter["id"].startswith("dsp")
        finding = {name: self.random.random() < 0.95 for name in ("breach", "adverse", "verified")}
        outcome = pick(["confirmed", "annulled"])
        bodies: dict[str, Any] = {
            "acceptance": {"offer": self.random.randint(1, 12)},
            "mediation-consent": None,
            "assignment": {"no_conflict": True}
            if in_dispute
            else {"no_conflict": True, "capacity": NEEDED.get(status, "investigator")},
            "challenge": None if in_dispute else {**said, "capacity": "investigator"},
            "rejection": {**said, "capacity": "investigator"},
            "extension": {
                **said,
                "deadline": "dispute.mediation_term" if in_dispute else "violation.response_term",
                "until": until,
            }
            if self.random.random() < 0.02
            else {**said, "deadline": "violation.hearing_term", "until": "2001-12-31"},
            "extension-request": {**said, "deadline": f"violation.{term}_term", "until": until},
            "extension-refusal": {**said, "deadline": f"violation.{term}_term"},
            "opening": {**said, "allegations": [self._conduct()]},
            "joining": {**said, "case_id": pick(cases) if cases else f"cas_{'0' * 32}"},
            "findings": {
                **said,
                "intended": None,
                "findings": [{"allegation": 1, "reasons": "理由。", **finding}],
            },
            "response": heard if matter["id"].startswith("cas") else said,
            "offer-refusal": {"offer": self.random.randint(1, 12)},
            "mediation-refusal": None,
            "reconsideration-request": heard,
            "decision": {**said, "measure": pick(["circular", "cancellation", "circular", None])},
            "publication": {"text": {"zh": "结果。"}},
            "addendum": {"text": {"zh": "更正。"}},
            "reconsideration": {
                **said,
                "outcome": outcome,
                "cancellation": pick(["never_ceased", None]) if outcome == "annulled" else None,
            },
        }
        body: dict[str, Any] | None = bodies.get(action, said)
        return body
