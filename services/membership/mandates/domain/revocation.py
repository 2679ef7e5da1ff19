"""Rules for revocations, with which registrars end a mandate if no one at the unit can do so."""

from services.membership.members.domain.allowed_actions import (
    check_other_registrar,
    withheld_from_author,
)
from services.membership.register.domain.facts import Fact
from services.membership.register.domain.mandate import (
    Mandate,
    Revocation,
    check_not_ended,
    ending_with,
)
from services.membership.register.domain.member import Member
from services.membership.register.domain.particulars import check_name
from services.membership.register.domain.period import RegisterMoment
from services.membership.register.errors import ParticularsNotValid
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
    """Revoke a representative's mandate in the current membership period on behalf of a registrar.

    With ``has_four_eyes``, the first call only records the request, and a second registrar's call ends the mandate.
    If it has begun, its holder's later mandates end too. This can leave the unit without a representative, in which
    case it needs a claim code.

    Raises ``NotMember``, ``MandateUnknown``, ``MandateOver``, ``ParticularsNotValid`` or ``SecondRegistrarNeeded``.
    """
    mandate = unit.require_mandate(mandate_id, at.now)
    check_not_ended(mandate, at.now)
    problems = tuple(check_name("evidence", revocation.evidence))
    if problems:
        raise ParticularsNotValid(problems)

    if has_four_eyes and mandate.revocation is None:
        unit.version += 1
        mandate.revocation = revocation
        return ()

    if mandate.revocation is not None:
        requested_by = mandate.revocation.entered_by
        check_other_registrar(requested_by, revocation.entered_by, has_four_eyes=has_four_eyes)
    return unit.end_mandates(ending_with(mandate, unit.held_mandates(at.now), at.now), at.now)


def withheld_revocation(mandate: Mandate, by: Subject, *, has_four_eyes: bool) -> Withheld:
    """Return the ``revocation`` action as withheld if the registrar ``by`` requested it and so cannot approve it.

    Otherwise, the result is empty.
    """
    requested_by = mandate.revocation.entered_by if mandate.revocation else None
    return withheld_from_author("revocation", requested_by, by, has_four_eyes=has_four_eyes)
