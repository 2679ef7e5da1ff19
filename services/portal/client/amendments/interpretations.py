"""The association's interpretations of the convention, which can also change house rules."""

from datetime import date, datetime, timedelta

from services.portal.client.amendments.proposal_drafts import RuleChangeInput, TextInput
from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Input, Listing, Model, Text


class InterpretationNote(Model):
    """An interpretation, as it is shown beside its provision.

    ``stale_since`` is the first later version of the convention that changed the provision.
    """

    id: str
    number: int
    text: Text
    effective_on: date
    stale_since: int | None
    superseded_on: date | None = None

    @property
    def last_day(self) -> date | None:
        """The last day on which it applies. That is before ``effective_on`` if it was replaced before it began."""
        return self.superseded_on - timedelta(days=1) if self.superseded_on else None


class Interpretation(InterpretationNote):
    provision_id: str
    convention_version: int
    reasons: Text
    in_own_case: bool
    is_superseded: bool = False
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
