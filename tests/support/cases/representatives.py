"""Appoints members' representatives in the register that the cases service sees."""

from shared.kernel.actor import Scope, Subject
from tests.support.cases.violation_case import C
from tests.support.suite import ISSUER


async def appoint_representative(office, sub, place=C, *, is_removed=False):
    """Make ``sub`` a representative of a member now."""
    office.register.now = await office.scalar("SELECT procedure_now()")
    mandate = office.register.appoint(office.units[place], Subject(ISSUER, sub), Scope.CASES)
    if is_removed:
        office.register.remove(office.units[place], mandate)
    await office.sync_roster()
    return mandate
