"""A violation case for the tests of the service cases, and who acts in it."""

from typing import Any

from deploy.demo.association import CONDUCT, NO_CONFLICT, finding
from tests.support.case_office import CaseOffice

C = 2
STATEMENT = {"text": "说明。"}
HEARD = {**STATEMENT, "complete": True}
FINDINGS = {**STATEMENT, "findings": [finding(1)], "intended": "circular"}
DECISION = {**STATEMENT, "measure": "circular"}
LATEST = {"If-Match": "*"}


class Case:
    """A case against the unit C, which officer 1 investigates, officer 2 decides and officer 3 reviews. Officer 5 opened it."""

    def __init__(self, office: CaseOffice, path: str) -> None:
        self.office = office
        self.path = path
        self.unit = office.unit(C)

    @classmethod
    async def opened(cls, office: CaseOffice, respondent: int = C, **but: Any) -> "Case":
        """A new case. ``but`` replaces fields of the request."""
        opening = {
            **STATEMENT,
            "respondent": office.units[respondent],
            "allegations": [CONDUCT],
            **but,
        }
        opened = await office.officer(5).post("/v1/violation-cases", opening, expect=201)
        return cls(office, f"/v1/violation-cases/{opened['id']}")

    @property
    def id(self) -> str:
        """Its id."""
        return self.path.rpartition("/")[2]

    async def do(self, caller: Any, action: str, body: Any = None, expect: int = 200) -> Any:
        """Take an action on the case."""
        return await caller.post(
            f"{self.path}/{action}", body or STATEMENT, expect=expect, headers=LATEST
        )

    async def as_officer(
        self, number: int, action: str, body: Any = None, expect: int = 200
    ) -> Any:
        """Take an action on the case as an officer."""
        return await self.do(self.office.officer(number), action, body, expect)

    async def take(self, number: int, capacity: str, expect: int = 200) -> Any:
        """Assign the case to an officer."""
        body = {"capacity": capacity, **NO_CONFLICT}
        return await self.as_officer(number, "assignment", body, expect)

    async def serve(self) -> None:
        """Let officer 1 investigate the case and serve the allegations."""
        await self.take(1, "investigator")
        await self.as_officer(1, "service")

    async def decide(self, measure: str | None, found: Any = None) -> None:
        """Serve and decide the case, after the respondent was heard."""
        await self.serve()
        await self.do(self.unit, "response", HEARD)
        await self.as_officer(1, "findings", {**FINDINGS, "findings": [found or finding(1)]})
        await self.office.days(15)
        await self.take(2, "decider")
        await self.as_officer(2, "decision", {**STATEMENT, "measure": measure})

    async def publish(self, zh: str = "结果。", by: int = 2, **more: Any) -> Any:
        """Publish the result as the officer ``by``, by default the decider. Returns it."""
        await self.as_officer(by, "publication", {"text": {"zh": zh}, **more})
        return (await self.office.officer(5).get("/v1/case-results"))["items"][0]

    async def term(self, word: str) -> tuple[str, str]:
        """The last day and the status of a deadline, as the respondent sees them."""
        deadlines = (await self.unit.get(self.path))["deadlines"]
        return next(
            (d["due_on"], d["status"]) for d in deadlines if d["rule"] == f"violation.{word}_term"
        )
