"""Reads what all services hold about a member, as far as the visitor may see it."""

import asyncio
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from typing import get_args

from services.portal.client.certificates import Certificate, CertificateOrClearance
from services.portal.client.endpoints import OptionalCalls, all_pages
from services.portal.client.member_record import (
    AuditedService,
    Circular,
    Matter,
    MatterKind,
    MemberDeadline,
    Petition,
    Result,
    Vote,
)
from services.portal.client.membership.members import AuditEntry, History, Member
from services.portal.client.membership.representatives import Representative
from services.portal.client.models import Listing, Service
from services.portal.views.members.member_context import acts_for
from services.portal.web.page import Page

MATTER_READERS: dict[MatterKind, tuple[str, ...]] = {
    "disputes": ("mediator",),
    "reports": (),
    "violation-cases": ("case_officer",),
    "assessments": ("case_officer",),
}
"""The roles that can list one member's matters of each kind, besides the member itself."""


@dataclass(frozen=True)
class RecordSources:
    """The data from all services that makes up a member's record.

    A list is None if the visitor may not read it, or if its service is unavailable. The name of such a list is in
    ``hidden`` or in ``unavailable``.

    ``is_own`` is true if the visitor acts for this member.
    """

    member: Member
    history: History
    is_own: bool
    reads_proposals: bool
    representatives: list[Representative] | None
    votes: list[Vote] | None
    results: list[Result] | None
    circulars: list[Circular] | None
    certificates: list[Certificate] | None
    clearances: list[CertificateOrClearance] | None
    matters: dict[MatterKind, list[Matter] | None]
    petitions: list[list[Petition] | None]
    deadlines: list[list[MemberDeadline] | None]
    audit_logs: list[list[AuditEntry] | None]
    hidden: frozenset[str]
    unavailable: frozenset[str]


class _ListReader:
    """Reads the lists about a member, and records the names of those that are hidden or unavailable."""

    def __init__(self, page: Page, *, is_own: bool) -> None:
        self._page = page
        self._is_own = is_own
        self.hidden: set[str] = set()
        self.unavailable: set[str] = set()

    async def listing[T](
        self, name: str, read_page: Callable[[str | None], Awaitable[Listing[T]]], *roles: str
    ) -> list[T] | None:
        """Read all pages of a list, if the visitor acts for the member or has one of ``roles``."""
        # For a representative of another member, most of these lists would be about that other member.
        if not (self._is_own or self._page.has_role(*roles)):
            self.hidden.add(name)
            return None
        return await self._call(name, all_pages(read_page))

    async def deadlines(self, service: Service) -> list[MemberDeadline] | None:
        if not self._is_own:
            self.hidden.add("deadlines")
            return None

        agenda = await self._call("deadlines", self._page.api.member_record.deadlines(service))
        if agenda is None:
            return None
        # Confirming a correction that was sent after the deadline is a task, but the member is not late with it.
        return [due for due in agenda.items if due.rule != "circular.late_correction"]

    async def _call[T](self, name: str, call: Awaitable[T]) -> T | None:
        optional = OptionalCalls()
        result = await optional(call)

        if optional.failed:
            self._page.optional.failed = True
            self.unavailable.add(name)
        elif result is None:
            self.hidden.add(name)
        return result


async def read_sources(page: Page, member: Member, history: History) -> RecordSources:
    """Read all lists about a member concurrently, skipping those that the visitor may not see."""
    id = member.id
    api = page.api.member_record
    is_own = acts_for(page, member.id)
    reader = _ListReader(page, is_own=is_own)
    read = reader.listing

    single_reads = asyncio.gather(
        read("representatives", partial(page.api.representatives.listing, id), "registrar"),
        read("votes", partial(api.votes, id), "public", "signed-in"),
        read("results", partial(api.results, id), "case_officer", "authority"),
        read("circulars", partial(api.circulars, id), "secretary"),
        read("certificates", partial(page.api.certificates.listing, id), "registrar"),
        read("clearances", partial(page.api.certificates.clearances, id), "case_officer"),
    )
    matter_reads = (
        read(kind, partial(api.matters, kind, id), *roles) for kind, roles in MATTER_READERS.items()
    )
    petition_reads = (
        read("petitions", partial(api.petitions, status), "secretary")
        for status in ("submitted", "forwarded")
    )
    audit_log_reads = (
        read("acts", partial(api.audit_log, service, id), "secretary", "registrar", "authority")
        for service in get_args(AuditedService)
    )
    single_lists, matters, petitions, deadlines, audit_logs = await asyncio.gather(
        single_reads,
        asyncio.gather(*matter_reads),
        asyncio.gather(*petition_reads),
        asyncio.gather(*map(reader.deadlines, get_args(Service))),
        asyncio.gather(*audit_log_reads),
    )

    representatives, votes, results, circulars, certificates, clearances = single_lists
    reads_proposals = page.may("vote") or page.has_role("secretary", "ballot_officer", "authority")
    return RecordSources(
        member=member,
        history=history,
        is_own=is_own,
        reads_proposals=reads_proposals,
        representatives=representatives,
        votes=votes,
        results=results,
        circulars=circulars,
        certificates=certificates,
        clearances=clearances,
        matters=dict(zip(MATTER_READERS, matters, strict=True)),
        petitions=petitions,
        deadlines=deadlines,
        audit_logs=audit_logs,
        hidden=frozenset(reader.hidden),
        unavailable=frozenset(reader.unavailable),
    )
