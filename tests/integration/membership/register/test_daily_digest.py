"""The daily digest of the register, with which the other services check their rosters."""

import pytest

from services.membership.register.usecases import publish_digest
from shared.db.transaction import Transaction
from tests.support.membership.office import DAY, MembershipOffice


async def make_digest_due(tx: Transaction) -> None:
    """Forget that the timer has already published today's digest."""
    await tx.run("UPDATE register_head SET digested_on = NULL")


@pytest.mark.parametrize("obsolete_because", ["replaced", "unit_left"])
@pytest.mark.slow
async def test_an_obsolete_scheduled_change_does_not_stop_the_digest(
    office: MembershipOffice, obsolete_because: str
) -> None:
    """The digest waits until all changes that are due have been published. An obsolete change never will be."""
    unit = await office.member()
    day = f"{await office.today() + 30 * DAY}"

    async def schedule(name: str) -> None:
        change = {"legal_name_zh": name, "valid_from": day}
        await office.chair(unit).request(
            "PATCH", unit.path, change, headers={"If-Match": "*"}, expect=200
        )

    await schedule("新字号公司")
    if obsolete_because == "replaced":
        await schedule("更新字号公司")
    else:
        await office.withdraw(unit)
    await office.advance(35 * DAY)  # past the scheduled day

    async with office.database.begin() as tx:
        await make_digest_due(tx)
        assert await publish_digest(tx) == 1, "one digest is published"
