"""Reads what all services hold about a member, as far as the visitor may see it."""

import asyncio
from collections.abc import Awaitable, Callable
from dataclasses import dataclass
from functools import partial
from typing import TypeVar, get_args

from services.portal.client.certificates import Certificate, CertificateOrClearance
from services.portal.client.endpoints import all_pages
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

T = TypeVar("T")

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

    A list is None if the visitor may not read it, or if its service is unavailable.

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


async def read_sources(page: Page, member: Member, history: History) -> RecordSources:
    """Read all lists about a member concurrently, skipping those that the visitor may not see."""
    id = member.id
    api = page.api.member_record
    is_own = acts_for(page, member.id)

    async def read(
        listing: Callable[[str | None], Awaitable[Listing[T]]], *roles: str
    ) -> list[T] | None:
        # For a representative of another member, most of these lists would be about that other member.
        return await page.optional(all_pages(listing)) if is_own or page.has_role(*roles) else None

    async def read_deadlines(service: Service) -> list[MemberDeadline] | None:
        agenda = await page.optional(api.deadlines(service)) if is_own else None
        return agenda.items if agenda else None

    single_reads = asyncio.gather(
        read(partial(page.api.representatives.listing, id), "registrar"),
        read(partial(api.votes, id), "public", "signed-in"),
        read(partial(api.results, id), "case_officer", "authority"),
        read(partial(api.circulars, id), "secretary"),
        read(partial(page.api.certificates.listing, id), "registrar"),
        read(partial(page.api.certificates.clearances, id), "case_officer"),
    )
    matter_reads = (
        read(partial(api.matters, kind, id), *roles) for kind, roles in MATTER_READERS.items()
    )
    petition_reads = (
        read(partial(api.petitions, status), "secretary") for status in ("submitted", "forwarded")
    )
    audit_log_reads = (
        read(partial(api.audit_log, service, id), "secretary", "registrar", "authority")
        for service in get_args(AuditedService)
    )
    single_lists, matters, petitions, deadlines, audit_logs = await asyncio.gather(
        single_reads,
        asyncio.gather(*matter_reads),
        asyncio.gather(*petition_reads),
        asyncio.gather(*map(read_deadlines, get_args(Service))),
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
    )
