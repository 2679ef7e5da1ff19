"""Helpers that drive disputes, reports and violation cases through the API. Shared by the demo and the tests."""

from collections.abc import Awaitable, Callable, Sequence
from datetime import date
from typing import Any

import httpx

from deploy.demo.caller import Caller, path_of
from deploy.issuer import DevelopmentIssuer
from shared.kernel.actor import Role

Matter = dict[str, Any]

TEXT = "对方未经许可使用我单位的数据。Another unit used our data without permission."
REASONS = "该单位未经许可使用其他单位的数据，事实清楚。The member used another member's data without permission."
NO_CONFLICT = {"no_conflict": True}
CONDUCT = {
    "provision": "art_13",
    "facts": "未经许可使用其他单位的数据。Another unit's data were used without permission.",
    "from_on": "2026-01-01",
    "to_on": "2199-12-31",
}
RESPONSE_TERM = "violation.response_term"
HEARING_TERM = "violation.hearing_term"
APPEAL_TERM = "violation.reconsideration_term"


def finding(allegation: int, **overrides: bool) -> dict[str, Any]:
    """Build a finding that meets all three conditions of Art. 23, unless ``overrides`` changes them."""
    conditions = {"breach": True, "adverse": True, "verified": True, **overrides}
    return {"allegation": allegation, "reasons": "证据确凿。It is proved.", **conditions}


class Association:
    """API clients for an association's staff and members, with shortcuts for the common steps of a case.

    ``units`` contains the member ids. Each member's representative has the subject ``dev:<id>``. ``advance(days)``
    advances the test clock. ``staff`` is a suffix appended to the subject of every staff member.
    """

    def __init__(
        self,
        http: httpx.AsyncClient,
        issuer: DevelopmentIssuer,
        units: Sequence[str],
        advance: Callable[[int], Awaitable[object]],
        staff: str = "",
    ) -> None:
        self.units = units
        self._http = http
        self._issuer = issuer
        self._advance = advance
        self._staff = staff

    def as_(self, sub: str, *roles: Role, member: str | None = None) -> Caller:
        """Return an API client authenticated as ``sub`` with ``roles``, optionally acting for ``member``."""
        return Caller(self._http, self._issuer.token(sub=sub, roles=roles), member)

    def unit(self, index: int) -> Caller:
        """Return an API client for the representative of the member ``units[index]``."""
        unit = self.units[index]
        return self.as_(f"dev:{unit}", member=unit)

    def officer(self, number: int = 1) -> Caller:
        """Return an API client for the case officer with the given number."""
        return self.as_(f"officer-{number}{self._staff}", Role.CASE_OFFICER)

    def mediator(self, number: int = 1) -> Caller:
        """Return an API client for the mediator with the given number."""
        return self.as_(f"mediator-{number}{self._staff}", Role.MEDIATOR)

    def with_role(self, role: Role) -> Caller:
        """Return an API client for a user who has ``role``."""
        return self.as_(f"{role.value}{self._staff}", role)

    async def advance_days(self, days: int) -> None:
        """Advance the test clock by ``days`` days."""
        await self._advance(days)

    async def dispute(self, *indexes: int) -> Matter:
        """File a dispute between the members at the given positions in ``units``. The first of them is the filer."""
        filer, *others = indexes
        body = {"parties": [self.units[index] for index in others], "text": TEXT}
        filed: Matter = await self.unit(filer).post("/v1/disputes", body, expect=201)
        return filed

    async def report(
        self, reporter: int, respondent: int, text: str = TEXT, **overrides: str
    ) -> Matter:
        """File a violation report by one member against another. Both are given as positions in ``units``.

        ``overrides`` replaces fields of the allegation.
        """
        allegation = {
            "citation": "英文版第十三条 Art. 13 of the English text",
            "facts": text,
            "from_on": "2026-01-01",
            "to_on": "2026-02-01",
            **overrides,
        }
        body = {"respondent": self.units[respondent], "allegations": [allegation], "text": text}
        filed: Matter = await self.unit(reporter).post("/v1/reports", body, expect=201)
        return filed

    async def case(self, respondent: int, **overrides: Any) -> Matter:
        """Open a violation case without a report, as officer 3. ``overrides`` replaces fields of the request body."""
        opening = {
            "respondent": self.units[respondent],
            "text": "抽查发现。An inspection found it.",
            "allegations": [CONDUCT],
            **overrides,
        }
        opened: Matter = await self.officer(3).post("/v1/violation-cases", opening, expect=201)
        return opened

    async def assign(self, officer: int, case: Matter, capacity: str) -> None:
        """Assign a case to an officer in the given capacity, such as investigator or decider."""
        await self.officer(officer).act(case, "assignment", {"capacity": capacity, **NO_CONFLICT})

    async def open_papers(self, case: Matter) -> None:
        """Have the respondent's representative look at a case, so that the time for its latest paper can run out."""
        current = await self.officer(3).get(path_of(case))
        (member,) = (
            participant["member_id"]
            for participant in current["participants"]
            if participant["capacity"] == "respondent" and not participant["until"]
        )
        viewing = {"version": current["version"]}
        await self.as_(f"dev:{member}", member=member).request(
            "POST", f"{path_of(case)}/viewing", viewing, expect=204
        )

    async def let_time_run_out(self, case: Matter, rule: str) -> None:
        """Have the respondent open its papers, and advance the clock to the day after its deadline ``rule``."""
        await self.open_papers(case)

        officer = self.officer(3)
        deadlines = (await officer.get(path_of(case)))["deadlines"]
        (due_on,) = (deadline["due_on"] for deadline in deadlines if deadline["rule"] == rule)
        today = (await officer.get(f"{path_of(case)}/postings"))["as_of"]
        await self.advance_days((date.fromisoformat(due_on) - date.fromisoformat(today)).days + 1)

    async def investigate(
        self,
        case: Matter,
        *findings: dict[str, Any],
        officer: int = 1,
        intended: str | None = None,
    ) -> Matter:
        """Take a violation case through its investigation, up to the hearing. The respondent submits no response.

        This advances the clock. ``intended`` is the sanction that the investigator proposes.
        """
        await self.assign(officer, case, "investigator")
        request_body = {"text": "请答辩。Please answer."}
        # "service" is the action that serves the allegations on the respondent.
        await self.officer(officer).act(case, "service", request_body)
        await self.let_time_run_out(case, RESPONSE_TERM)

        body = {
            "text": "调查结束。Complete.",
            "findings": list(findings) or [finding(1)],
            "intended": intended,
        }
        investigated: Matter = await self.officer(officer).act(case, "findings", body)
        return investigated

    async def hear(self, case: Matter, intended: str | None) -> None:
        """Investigate a violation case, advance past the hearing deadline, and assign officer 2 to decide it."""
        await self.investigate(case, intended=intended)
        await self.let_time_run_out(case, HEARING_TERM)
        await self.assign(2, case, "decider")

    async def decide(self, case: Matter, measure: str | None) -> Matter:
        """Take a violation case to its decision. A cancellation takes effect after the time to appeal."""
        await self.hear(case, measure)

        body = {"text": REASONS, "measure": measure}
        decision: Matter = await self.officer(2).act(case, "decision", body)
        return decision
