"""Registrars end the mandate of a person who has left the unit, if nobody else there can."""

from services.membership.domain.confirming import check_other_registrar, withheld_from_author
from services.membership.domain.errors import ParticularsNotValid
from services.membership.domain.facts import Fact, MandateRemoved
from services.membership.domain.mandate import Mandate, Revocation, check_not_ended
from services.membership.domain.mandate_errors import MandateUnknown
from services.membership.domain.member import Member
from services.membership.domain.particulars import check_name
from services.membership.domain.period import Moment
from shared.kernel.actor import Subject
from shared.kernel.lifecycle import Withheld


def revoke(
    unit: Member, mandate_id: str, revocation: Revocation, at: Moment, *, has_four_eyes: bool
) -> tuple[Fact, ...]:
    """End a mandate of the running period. With ``has_four_eyes``, the first registrar asks for it and the second one does it.

    The unit can be left without a representative. It then needs a claim code.

    Raises NotMember, MandateUnknown, MandateOver, ParticularsNotValid or SecondRegistrarNeeded.
    """
    mandate = _held(unit, mandate_id, at)
    check_not_ended(mandate, (), at.now)
    problems = tuple(check_name("evidence", revocation.evidence))
    if problems:
        raise ParticularsNotValid(problems)
    unit.version += 1
    if has_four_eyes and mandate.revocation is None:
        mandate.revocation = revocation
        return ()
    if mandate.revocation is not None:
        asked_by = mandate.revocation.entered_by
        check_other_registrar(asked_by, revocation.entered_by, has_four_eyes=has_four_eyes)
    mandate.removed_at = at.now
    return (MandateRemoved(mandate.id, mandate.period_id, at.now),)


def withheld_revocation(mandate: Mandate, by: Subject, *, has_four_eyes: bool) -> Withheld:
    """The end of a mandate, for the registrar who has asked for it."""
    asked_by = mandate.revocation.entered_by if mandate.revocation else None
    return withheld_from_author("revocation", asked_by, by, has_four_eyes=has_four_eyes)


def _held(unit: Member, mandate_id: str, at: Moment) -> Mandate:
    period = unit.running(at.now)
    for mandate in unit.mandates:
        if mandate.id == mandate_id and mandate.period_id == period.id:
            return mandate
    raise MandateUnknown
