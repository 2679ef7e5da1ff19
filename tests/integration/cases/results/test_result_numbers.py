"""A violation case gives the number of its published result to the callers who may read the result."""

import pytest

from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Scope, Subject
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import C, Case
from tests.support.suite import ISSUER


async def numbers(caller: Caller, case: Case) -> set[int | None]:
    """Return the result numbers that the case has when read alone and in the list."""
    alone = await caller.get(case.path)
    (listed,) = (
        one for one in await caller.list_all("/v1/violation-cases") if one["id"] == alone["id"]
    )
    return {alone["result_number"], listed["result_number"]}


async def test_officers_get_the_number_once_the_result_is_published(office: CaseOffice) -> None:
    first, second = await Case.open(office), await Case.open(office)
    for case in (first, second):
        await case.decide("circular")
    assert await numbers(office.officer(2), first) == {None}
    for case in (second, first):
        await case.publish("违反第十三条。")
    await first.as_officer(2, "addendum", {"text": {"zh": "违反公约第十三条。"}})
    assert await numbers(office.officer(2), first) == {2}
    assert await numbers(office.officer(2), second) == {1}


@pytest.mark.parametrize("has_left", [False, True])
async def test_a_representative_gets_the_number_only_with_access_to_the_result(
    office: CaseOffice, *, has_left: bool
) -> None:
    """The chair's mandate covers everything. The lawyer's covers only cases, which does not include results."""
    unit = office.units[C]
    office.register.appoint(unit, Subject(ISSUER, "chair"), Scope.ALL)
    await office.sync_roster()
    case = await Case.open(office)
    await case.decide("circular")
    result = await case.publish("违反第十三条。")
    if has_left:
        await office.end_membership(unit)

    chair, lawyer = office.app.as_("chair", member=unit), office.unit(C)
    assert await numbers(chair, case) == {(await chair.get(path_of(result)))["number"]}
    await lawyer.get(path_of(result), expect=404)
    assert await numbers(lawyer, case) == {None}
