"""The papers of a case that go by post, and the address to which they go."""

from collections.abc import Sequence
from datetime import date

from services.portal.client.cases.violation_cases import CASES
from services.portal.client.endpoints import Endpoints
from services.portal.client.models import Items, Listing, Model, Named


class Posting(Model):
    """A paper that must be posted. ``marked_after`` is the last docket entry before ``posted_on`` was recorded."""

    number: int
    addressee: str
    posted_on: date | None
    marked_after: int | None
    is_obsolete: bool
    kind: str = ""
    by_hand: bool = False
    was_issued_online: bool = False


class PaperOpening(Model):
    """A paper that starts the member's deadline, with the day on which the member opened it online."""

    number: int
    opened_on: date | None


class Postings(Model):
    """The papers of one case that go by post. ``needs_posting`` tells whether the next paper will have to be posted."""

    as_of: date
    needs_posting: bool
    papers: list[Posting]
    openings: list[PaperOpening] = []

    @property
    def opening_days(self) -> dict[int, date | None]:
        return {opening.number: opening.opened_on for opening in self.openings}


class UnpostedPaper(Named):
    case_id: str
    number: int
    action: str
    expulsion_on: date | None
    kind: str = ""


class PostalAddress(Model):
    postal_address: str | None
    postcode: str | None

    @property
    def lines(self) -> list[str]:
        """The postcode and the lines of the address. Empty if no address is on file."""
        if not self.postal_address:
            return []
        return [line for line in (self.postcode, *self.postal_address.splitlines()) if line]


class MemberAddress(PostalAddress):
    member_id: str


class PostingsApi(Endpoints):
    async def of_case(self, id: str) -> Postings:
        return await self._get(Postings, CASES, id, "postings")

    async def unposted(self, limit: int) -> Listing[UnpostedPaper]:
        return await self._get(Listing[UnpostedPaper], CASES, "unposted", limit=limit)

    async def mark_posted(self, id: str, number: int, posted_on: date, *, by_hand: bool) -> None:
        body = {"posted_on": posted_on, "by_hand": by_hand}
        await self._request("POST", CASES, id, "letters", number, "posting", body=body)

    async def mark_opened(self, id: str, version: int) -> None:
        await self._request("POST", CASES, id, "viewing", body={"version": version})

    async def address(self, member_id: str) -> PostalAddress:
        return await self._get(PostalAddress, "members", member_id, "postal-address")

    async def addresses(self, member_ids: Sequence[str]) -> Items[MemberAddress]:
        return await self._get(Items[MemberAddress], "register", "postal-addresses", id=member_ids)
