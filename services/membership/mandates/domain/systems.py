"""Rules for the read access of a member's systems, which only the legal representative can widen."""

from dataclasses import replace
from datetime import datetime

from services.membership.mandates.domain.revocation import check_no_revocation_pending
from services.membership.mandates.errors import (
    NotASystem,
    ReadingNotAllowed,
)
from services.membership.members.domain.allowed_actions import is_legal_representative
from services.membership.register.domain.facts import Fact
from services.membership.register.domain.mandate import (
    Mandate,
    MandateKind,
)
from services.membership.register.domain.member import Member
from shared.kernel.actor import Subject


def may_set_reading(member: Member, mandate: Mandate, by: Subject, now: datetime) -> bool:
    """Check whether the representative ``by`` may change the read access of the system that holds ``mandate``.

    ``by`` is assumed to have the scope ``all``, which is enough to revoke full read access. Only the legal
    representative may grant it.
    """
    return mandate.kind is MandateKind.MACHINE and (
        mandate.reads_all or is_legal_representative(member, by, now)
    )


def set_reading(
    member: Member, mandate_id: str, next_id: str, by: Subject, now: datetime, *, reads_all: bool
) -> tuple[Mandate, tuple[Fact, ...]]:
    """Grant or revoke full read access for a member's API client. Return its mandate and the facts to record.

    A mandate in the register is immutable, so the current mandate ends and a new one with the id ``next_id`` replaces
    it. Raises ``NotASystem``, ``ReadingNotAllowed``, ``RevocationPending`` or any error of ``Member.remove``.
    """
    current = member.require_removable_mandate(mandate_id, now, by)
    if current.kind is not MandateKind.MACHINE:
        raise NotASystem
    if reads_all and not is_legal_representative(member, by, now):
        raise ReadingNotAllowed
    if current.reads_all == reads_all:
        return current, ()
    if reads_all:
        check_no_revocation_pending(member, by, now)

    replacement = replace(
        current, id=next_id, valid_from=max(current.valid_from, now), reads_all=reads_all
    )
    return replacement, member.replace_mandates([current], replacement, now)
