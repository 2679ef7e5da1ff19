"""Rules for revocations, with which registrars end a mandate if no one at the unit can do so."""

from datetime import datetime

from services.membership.mandates.errors import NoRevocationPending, RevocationPending
from services.membership.members.domain.allowed_actions import (
    check_other_registrar,
    withheld_from_author,
)
from services.membership.register.domain.facts import Fact
from services.membership.register.domain.mandate import (
    Mandate,
    Revocation,
    ending_with,
)
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import check_name
from services.membership.register.domain.period import RegisterMoment
from services.membership.register.errors import MandateOver, MandateUnknown, ParticularsNotValid
from shared.kernel.actor import Subject
from shared.kernel.lifecycle import Withheld


def revoke(
    unit: Member,
    mandate_id: str,
    revocation: Revocation,
    at: RegisterMoment,
    *,
    has_four_eyes: bool,
) -> tuple[Fact, ...]:
    """Revoke a representative's mandate on behalf of a registrar, also that of a former member.

    With ``has_four_eyes``, the first call only records the request, and a second registrar's call ends the mandate.
    If it has begun, its holder's later mandates end too. This can leave the unit without a representative, in which
    case it needs a claim code.

    Raises ``MandateUnknown``, ``MandateOver``, ``ParticularsNotValid`` or ``SecondRegistrarNeeded``.
    """
    *later, mandate = revoked_together(unit, mandate_id, at.now)
    problems = tuple(check_name("evidence", revocation.evidence))
    if problems:
        raise ParticularsNotValid(problems)

    if has_four_eyes and mandate.revocation is None:
        unit.version += 1
        # The later mandates carry the request too, in case the current one expires before the approval.
        for requested in (*later, mandate):
            requested.revocation = requested.revocation or revocation
        return ()

    if mandate.revocation is not None:
        requested_by = mandate.revocation.entered_by
        check_other_registrar(requested_by, revocation.entered_by, has_four_eyes=has_four_eyes)
    return unit.end_mandates([*later, mandate], at.now)


def retract_revocation(unit: Member, mandate_id: str, now: datetime) -> None:
    """Drop a revocation that awaits approval. Raises ``MandateUnknown``, ``MandateOver`` or ``NoRevocationPending``."""
    *later, mandate = revoked_together(unit, mandate_id, now)
    if mandate.revocation is None:
        raise NoRevocationPending

    for requested in (*later, mandate):
        requested.revocation = None
    unit.version += 1


def is_revocable(unit: Member, mandate: Mandate, now: datetime) -> bool:
    """Check whether a mandate can still give access. After its membership, it opens what a former member may read."""
    is_of_membership = any(period.id == mandate.period_id for period in unit.memberships)
    return is_of_membership and not mandate.is_over_at(now)


def revoked_together(unit: Member, mandate_id: str, now: datetime) -> list[Mandate]:
    """Return the mandates that a revocation ends. The one with this id comes last."""
    mandate = next((mandate for mandate in unit.mandates if mandate.id == mandate_id), None)
    if mandate is None:
        raise MandateUnknown
    if not is_revocable(unit, mandate, now):
        raise MandateOver

    of_period = [other for other in unit.mandates if other.period_id == mandate.period_id]
    return ending_with(mandate, of_period, now)


def check_no_revocation_pending(unit: Member, by: Subject, now: datetime) -> None:
    """Raise ``RevocationPending`` if ``by`` is about to be revoked, and so must not pass access to another account."""
    if any(mandate.subject == by and mandate.revocation for mandate in unit.mandates_at(now)):
        raise RevocationPending


def withheld_revocation(mandate: Mandate, by: Subject, *, has_four_eyes: bool) -> Withheld:
    """Return the ``revocation`` action as withheld if the registrar ``by`` requested it and so cannot approve it.

    Otherwise, the result is empty.
    """
    requested_by = mandate.revocation.entered_by if mandate.revocation else None
    return withheld_from_author("revocation", requested_by, by, has_four_eyes=has_four_eyes)
