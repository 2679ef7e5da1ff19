"""Matters of a unit after a merger (Art. 28)."""

from deploy.demo.association import CONDUCT, TEXT
from services.cases.docket.store.roster import memberships_of
from services.cases.handlers import when_register_changed
from services.cases.memberships.usecases import replace_by_successor
from shared.contracts.membership import Ending
from shared.kernel.actor import Scope, Subject
from shared.stores.roster.changes import rebuild_roster
from tests.support.cases.office import CaseOffice
from tests.support.suite import ISSUER

A, B, C, D = range(4)


async def test_successor_replaces_the_unit_as_respondent_and_party(office: CaseOffice) -> None:
    opening = {"respondent": office.units[A], "text": TEXT, "allegations": [CONDUCT]}
    case = await office.officer().post("/v1/violation-cases", opening, expect=201)
    parties = {"parties": [office.units[A], office.units[C]], "text": TEXT}
    dispute = await office.unit(B).post("/v1/disputes", parties, expect=201)
    between = {"parties": [office.units[D]], "text": TEXT}
    ended = await office.unit(A).post("/v1/disputes", between, expect=201)
    async with office.database.begin() as tx:
        await replace_by_successor(tx, office.units[A], office.units[D])

    respondent = (await office.officer().get(f"/v1/violation-cases/{case['id']}"))["participants"]
    present = [p["member_id"] for p in respondent if p["until"] is None]
    assert present == [office.units[D]]
    assert (await office.unit(D).get(f"/v1/disputes/{dispute['id']}"))["allowed_actions"]
    assert (await office.unit(D).get(f"/v1/disputes/{ended['id']}"))["status"] == "ended"


async def test_membership_with_a_reversed_termination_counts_as_one_period(
    office: CaseOffice,
) -> None:
    """Otherwise a single violation would be split into two allegations."""
    office.register.end(office.units[A])
    office.register.reinstate(office.units[A])
    async with office.database.begin() as tx:
        await when_register_changed(tx, office.register.changes[-2:])
        assert [one.left_on for one in await memberships_of(tx, office.units[A])] == [None]


async def test_a_rebuilt_roster_does_not_repeat_old_mergers(office: CaseOffice) -> None:
    """The unit has merged, is a member again, and has a new dispute."""
    register, (a, b, _, successor) = office.register, office.units[:4]
    register.end(a, Ending.MERGED, into=successor)
    register.accede(a)
    register.appoint(a, Subject(ISSUER, f"rep of {a}"), Scope.CASES)
    async with office.database.begin() as tx:
        await when_register_changed(tx, register.changes[-3:])
    parties = {"parties": [b], "text": TEXT}
    dispute = await office.unit(A).post("/v1/disputes", parties, expect=201)
    async with office.database.begin() as tx:
        await rebuild_roster(tx)
        await when_register_changed(tx, register.changes)
    found = await office.unit(A).get(f"/v1/disputes/{dispute['id']}")
    assert {p["member_id"] for p in found["participants"]} == {a, b}
