"""Requests for two-person approval. Each service stores its own."""

from datetime import date, datetime

from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Items, Listing, Model, Record, Service, Subject, Text
from shared.http.lists.paging import MAX_PAGE_SIZE


class ChangeToApprove(Model):
    """A value that a request would change. ``name`` is a label, or else the key of a field or a rule."""

    name: Text | str
    old: Text | str | None
    new: Text | str | None


class RuleValue(Model):
    """A ratio if it has a ``denominator``, or else a period."""

    numerator: int = 0
    denominator: int | None = None
    inclusive: bool = True
    months: int = 0
    days: int = 0


class RuleChange(Model):
    key: str
    value: RuleValue
    article: str | None = None


class SubmittedBody(Model):
    """The body of the submitted request. Its fields depend on the operation."""

    title: Text | None = None
    text: Text | str | None = None
    reasons: Text | str | None = None
    provision_id: str | None = None
    supersedes: str | None = None
    in_own_case: bool = False
    rule_changes: list[RuleChange] = []
    states_rules: bool = False
    awaits_founding: bool = False
    effective_on: date | None = None
    valid_on: date | None = None
    in_force_on: date | None = None
    held_on: date | None = None
    against: int | None = None
    abstaining: int | None = None
    minutes: str | None = None
    sha256: str | None = None
    name_confirmed: bool = False
    edition: int | None = None


class Approval(Record):
    """A request for a second officer's approval.

    ``about`` holds the paths of the affected resources, starting with their collection.
    """

    id: str
    url: str
    status: str
    title: Text
    changes: list[ChangeToApprove]
    about: list[str]
    entered: SubmittedBody | None = None
    entered_by: Subject
    created_at: datetime
    lapses_at: datetime
    alone_from: datetime | None
    decided_by: Subject | None
    decided_at: datetime | None
    reasons: str | None
    author_dismissed: bool = False


class CircularText(Model):
    title: Text
    body: Text


class ResultText(Model):
    edition: int
    text_zh: str
    text_en: str | None


class DeletableRecordCount(Model):
    """The number of stored records whose retention period under ``rule`` began in ``year``."""

    rule: str
    year: int
    count: int


class ApprovalsApi(Endpoints):
    async def waiting(self, service: Service) -> Listing[Approval]:
        return await self._get(
            Listing[Approval],
            f"{service}-pending-acts",
            waiting=True,
            brief=True,
            limit=MAX_PAGE_SIZE,
        )

    async def latest(self, service: Service) -> Listing[Approval]:
        return await self._get(Listing[Approval], f"{service}-pending-acts", brief=True, limit=20)

    async def get(self, service: Service, id: str) -> Approval:
        return await self._get(Approval, f"{service}-pending-acts", id)

    async def approve(self, service: Service, id: str) -> None:
        await self._request("POST", f"{service}-pending-acts", id, "agreement")

    async def decline(self, service: Service, id: str, reasons: str) -> None:
        await self._request(
            "POST", f"{service}-pending-acts", id, "declining", body={"reasons": reasons}
        )

    async def withdraw(self, service: Service, id: str) -> None:
        await self._request("POST", f"{service}-pending-acts", id, "retraction")

    async def circular_text(self, id: str) -> CircularText:
        return await self._get(CircularText, "circulars", id)

    async def result_texts(self, number: str) -> Listing[ResultText]:
        return await self._get(Listing[ResultText], "case-results", number, "editions")

    async def deletable(self) -> Items[DeletableRecordCount]:
        return await self._get(Items[DeletableRecordCount], "register", "deletable")
