"""The case officers and mediators who have signed in through an external identity provider.

The provider tells their roles only in their tokens, and does not report that somebody has left.
"""

from datetime import timedelta

from services.cases.docket.tables import sign_ins
from shared.db.transaction import Transaction
from shared.kernel.actor import Actor, Role

REMEMBERED_FOR = timedelta(days=365)
"""How long after the last sign-in a person counts as holding a role. A quiet office can go months without a matter."""

_HANDLER_ROLES = frozenset({Role.CASE_OFFICER, Role.MEDIATOR})


async def save_sign_in(tx: Transaction, officer: Actor) -> None:
    """Store the officer's roles, or forget an officer who handles no matters. Also forget those who stay away."""
    roles = sorted(role.value for role in officer.roles & _HANDLER_ROLES)
    if roles:
        await tx.save(sign_ins, {"subject": officer.subject, "roles": roles, "last_on": tx.today})
    else:
        await tx.run("DELETE FROM sign_ins WHERE subject = :subject", subject=str(officer.subject))

    await tx.run("DELETE FROM sign_ins WHERE last_on < :since", since=tx.today - REMEMBERED_FOR)


async def signed_in_with(tx: Transaction, role: Role) -> set[str]:
    """Return the subjects of the people who had ``role`` when they last signed in."""
    rows = await tx.rows(
        "SELECT subject FROM sign_ins WHERE :role = ANY (roles) AND last_on >= :since",
        role=role.value,
        since=tx.today - REMEMBERED_FOR,
    )
    return {row.subject for row in rows}
