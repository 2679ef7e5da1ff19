"""Each service's local copy of the rulebook."""

from collections.abc import Awaitable, Callable

from shared.contracts.amendments import RulebookEntry, RulebookInForce, TermValue
from shared.db.database import Database
from shared.kernel.ids import new_id
from shared.kernel.time_limits import Term
from shared.stores.rulebook.rulebooks import rulebook_in_force, save_rulebook_copy


async def test_stored_rulebook_gets_defaults_and_minimum_periods_of_a_later_release(
    new_database: Callable[[], Awaitable[Database]],
) -> None:
    """The stored rulebook has a response period below the minimum of 7 days, and lacks the hearing period."""
    database = await new_database()
    known = RulebookEntry(
        key="violation.response_term",
        value=TermValue(months=0, days=3),
        article="22",
        given_by="house",
    )

    async with database.begin() as tx:
        rulebook = RulebookInForce(
            rulebook_id=new_id("rbk"),
            rulebook_version=2,
            in_force_at=tx.now,
            entries=[known],
            sectors=[],
        )
        await save_rulebook_copy(tx, rulebook)
        stored = await rulebook_in_force(tx)

    assert stored.entries["violation.response_term"].value == Term(days=3)  # as stored
    assert stored.term("violation.response_term") == Term(days=7)  # the minimum
    assert stored.term("violation.hearing_term") == Term(days=14)  # the default
