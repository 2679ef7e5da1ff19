"""The association's interpretations of the convention, which can also change house rules."""

from datetime import date, datetime

from services.portal.client.amendments.proposal_drafts import RuleChangeInput, TextInput
from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Input, Listing, Model, Text


class Interpretation(Model):
    """An interpretation of a provision.

    ``stale_since`` is the first later version of the convention that changed the provision.
    """

    id: str
    number: int
    provision_id: str
    convention_version: int
    text: Text
    reasons: Text
    effective_on: date
    in_own_case: bool
    stale_since: int | None
    supersedes: str | None
    superseded_by: str | None
    issued_at: datetime


class InterpretationInput(Input):
    provision_id: str
    text: TextInput
    reasons: TextInput
    effective_on: date | None
    in_own_case: bool = False
    supersedes: str | None = None
    rule_changes: tuple[RuleChangeInput, ...] = ()


class InterpretationsApi(Endpoints):
    async def listing(
        self, cursor: str | None = None, *, provision: str = ""
    ) -> Listing[Interpretation]:
        return await self._get(
            Listing[Interpretation], "interpretations", provision=provision, cursor=cursor, limit=50
        )

    async def get(self, id: str) -> Interpretation:
        return await self._get(Interpretation, "interpretations", id)

    async def issue(self, body: InterpretationInput) -> Interpretation:
        return await self._send("POST", Interpretation, "interpretations", body=body)
