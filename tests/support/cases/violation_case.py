"""Helper that takes a violation case through its steps in tests of the cases service."""

from typing import Any

from deploy.demo.association import CONDUCT, NO_CONFLICT, finding
from tests.support.cases.office import CaseOffice

CASES = "/v1/violation-cases"

C = 2
STATEMENT = {"text": "说明。"}
COMPLETE_RESPONSE = {**STATEMENT, "complete": True}
FINDINGS = {**STATEMENT, "findings": [finding(1)], "intended": "circular"}
DECISION = {**STATEMENT, "measure": "circular"}
ANY_VERSION = {"If-Match": "*"}


class Case:
    """A violation case under test, by default against the member at index ``C``.

    Officer 5 opens the case, officer 1 investigates, officer 2 decides and officer 3 reviews the decision.
    """

    def __init__(self, office: CaseOffice, path: str) -> None:
        self.office = office
        self.path = path
        self.unit = office.unit(C)

    @classmethod
    async def open(cls, office: CaseOffice, respondent: int = C, **overrides: Any) -> Case:
        """Open a new violation case against the member at index ``respondent``. ``overrides`` replaces request
        fields.
        """
        opening = {
            **STATEMENT,
            "respondent": office.units[respondent],
            "allegations": [CONDUCT],
            **overrides,
        }
        opened = await office.officer(5).post("/v1/violation-cases", opening, expect=201)
        return cls(office, f"/v1/violation-cases/{opened['id']}")

    @property
    def id(self) -> str:
        return self.path.rpartition("/")[2]

    async def do(self, caller: Any, action: str, body: Any = None, expect: int = 200) -> Any:
        """POST ``action`` to the case as ``caller``, assert the status ``expect`` and return the response body."""
        return await caller.post(
            f"{self.path}/{action}", body or STATEMENT, expect=expect, headers=ANY_VERSION
        )

    async def as_officer(
        self, number: int, action: str, body: Any = None, expect: int = 200
    ) -> Any:
        """POST ``action`` to the case as the case officer with this number, and return the response body."""
        return await self.do(self.office.officer(number), action, body, expect)

    async def assign(self, number: int, capacity: str, expect: int = 200) -> Any:
        """Assign the case to the officer with this number, in a role (``capacity``) such as investigator or decider."""
        body = {"capacity": capacity, **NO_CONFLICT}
        return await self.as_officer(number, "assignment", body, expect)

    async def serve(self) -> None:
        """Assign officer 1 as the investigator and serve the allegations on the respondent."""
        await self.assign(1, "investigator")
        await self.as_officer(1, "service")

    async def decide(self, measure: str | None, found: Any = None) -> None:
        """Take the case through service, response and findings to a decision with the sanction ``measure``.

        ``found`` replaces the investigator's default finding. A cancellation takes effect at once.
        """
        await self.serve()
        await self.do(self.unit, "response", COMPLETE_RESPONSE)
        await self.as_officer(1, "findings", {**FINDINGS, "findings": [found or finding(1)]})
        await self.office.advance_days(15)
        await self.assign(2, "decider")
        decision = await self.expulsion_at_once() if measure == "cancellation" else STATEMENT
        await self.as_officer(2, "decision", {**decision, "measure": measure})

    async def expulsion_at_once(self) -> dict[str, str]:
        """Return the body of a ruling that cancels the membership today."""
        async with self.office.database.begin() as tx:
            return {**STATEMENT, "measure": "cancellation", "effective_on": str(tx.today)}

    async def publish(self, zh: str = "结果。", by: int = 2, **more: Any) -> Any:
        """Publish the case result as officer number ``by`` (by default the decider) and return the published result."""
        await self.as_officer(by, "publication", {"text": {"zh": zh}, **more})
        return (await self.office.officer(5).get("/v1/case-results"))["items"][0]

    async def deadline(self, name: str) -> tuple[str, str]:
        """Return the due date and status of the deadline ``violation.<name>_term``, as the respondent sees them."""
        deadlines = (await self.unit.get(self.path))["deadlines"]
        return next(
            (d["due_on"], d["status"]) for d in deadlines if d["rule"] == f"violation.{name}_term"
        )
