"""Mandates as a service reads them from its roster."""

from collections.abc import Awaitable, Callable

from shared.db.database import Database
from shared.kernel.actor import FormerMemberAccess, Scope, Subject
from shared.stores.roster.changes import apply_register_changes
from shared.stores.roster.mandates import represented_lookup
from tests.support.membership.register import FakeRegister


async def test_only_mandates_of_the_latest_membership_that_was_not_annulled_give_access(
    new_database: Callable[[], Awaitable[Database]],
) -> None:
    """``before`` is appointed during the unit's first membership, and ``after`` during its second."""
    before, after = Subject("issuer", "before"), Subject("issuer", "after")
    represented = represented_lookup(after_exit="violation.after_exit_term")
    async with (await new_database()).begin() as tx:
        register = FakeRegister(tx.now)

        async def acting(unit: str) -> list[Subject]:
            await apply_register_changes(tx, register.changes)
            return [
                subject
                for subject in (before, after)
                if unit
                in await represented(tx, subject, Scope.CASES, FormerMemberAccess.LEFT, None)
            ]

        unit = register.accede()
        register.appoint(unit, before)
        register.end(unit)
        assert await acting(unit) == [before], "a former member retains access"

        register.accede(unit)
        assert await acting(unit) == [], "joining again ends the old mandates"
        register.appoint(unit, after)
        assert await acting(unit) == [after]

        register.end(unit, entered_by_mistake=True)
        assert after not in await acting(unit), "an annulled entry leaves no access"
        assert await acting(unit) == [before], "nor does it end the access of a former member"

        register.reinstate(unit)
        register.end(unit)
        assert await acting(unit) == [after], "a restored entry counts again"

        register.reinstate(unit)
        register.end(unit, entered_by_mistake=True)
        assert await acting(unit) == [before], "until it is annulled again"
