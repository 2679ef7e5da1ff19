"""Inspections: opening, answers, reminders and missed deadlines (Art. 19)."""

from typing import Any

import pytest
import pytest_asyncio

from services.cases.docket.store.roster import memberships_of
from shared.kernel.actor import Scope
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import STATEMENT

A, B, D = 0, 1, 3
ASKED = {**STATEMENT, "provisions": ["art_13"]}


@pytest.fixture(params=["members", "sector"])
def kind(request: pytest.FixtureRequest) -> str:
    """Whether the inspection names its units, or addresses their sector."""
    return str(request.param)


@pytest_asyncio.fixture(loop_scope="session")
async def path(office: CaseOffice, kind: str) -> str:
    """The path of an inspection that asks A and B, but not D."""
    audience: dict[str, Any] = {"kind": "members", "members": [office.units[A], office.units[B]]}
    if kind == "sector":
        asked = [await office.add_member("venue_operator", scope=Scope.CASES) for _ in range(2)]
        office.units[A], office.units[B] = asked
        audience = {"kind": "sector", "sector": "venue_operator"}
    opened = await office.officer().post(
        "/v1/inspections", {**ASKED, "audience": audience}, expect=201
    )
    return f"/v1/inspections/{opened['id']}"


async def pass_the_deadline_with_only_the_answer_of_a(office: CaseOffice, path: str) -> None:
    await office.unit(A).post(f"{path}/assessments", {"text": "已自查。"}, expect=201)
    await office.advance_days(31)


async def must_answer(office: CaseOffice, place: int, path: str) -> bool | None:
    """Return whether the unit still has to answer, or None if it cannot see the inspection. Its agenda must agree."""
    inspections = (await office.unit(place).get("/v1/inspections"))["items"]
    tasks = (await office.unit(place).get("/v1/cases-agenda?mine=true"))["items"]
    by_path = {f"/v1/inspections/{listed['id']}": listed["must_answer"] for listed in inspections}
    is_owed = by_path.get(path)
    assert [task["url"].endswith(path) for task in tasks] == ([True] if is_owed else [])
    return is_owed


async def test_inspection_tracks_which_units_still_have_to_answer(
    office: CaseOffice, path: str
) -> None:
    assert [await must_answer(office, place, path) for place in (A, B)] == [True, True]
    assert not await must_answer(office, D, path)

    await office.unit(A).post(f"{path}/assessments", {"text": "已自查。"}, expect=201)

    assert [await must_answer(office, place, path) for place in (A, B)] == [False, True]


@pytest.mark.slow
async def test_a_silent_unit_is_reminded_and_then_listed_as_overdue(
    office: CaseOffice, path: str
) -> None:
    officer = office.officer()

    await pass_the_deadline_with_only_the_answer_of_a(office, path)

    actions = [entry["action"] for entry in (await officer.get(f"{path}/docket"))["items"]]
    assert actions == ["opening", "reminder", "reminder", "missed"]
    (late,) = (await officer.get("/v1/inspections?overdue=true"))["items"]
    assert late["deadlines"][0]["status"] == "missed"
    (silent,) = (await officer.get(f"{path}/unanswered"))["items"]
    assert silent["member_id"] == office.units[B]


@pytest.mark.slow
async def test_a_late_answer_is_accepted(office: CaseOffice, path: str) -> None:
    await pass_the_deadline_with_only_the_answer_of_a(office, path)

    await office.unit(B).post(f"{path}/assessments", {"text": "迟交。"}, expect=201)

    answers = (await office.officer().get(f"{path}/assessments"))["items"]
    assert {answer["participants"][0]["member_id"] for answer in answers} == {
        office.units[A],
        office.units[B],
    }


async def test_no_unit_reads_the_answer_of_another(office: CaseOffice, path: str) -> None:
    await pass_the_deadline_with_only_the_answer_of_a(office, path)
    await office.unit(B).post(f"{path}/assessments", {"text": "迟交。"}, expect=201)

    (own,) = (await office.unit(B).get(f"{path}/assessments"))["items"]
    assert own["title"] == "迟交。"

    await office.unit(D).request("GET", f"{path}/assessments", expect=404)


async def test_inspected_units_cannot_see_which_other_units_were_asked(office: CaseOffice) -> None:
    """The other units are not revealed by the docket, by guessing names with the salt, or by the list's filter."""
    own, other = named = [office.units[A], office.units[B]]
    asked = {**ASKED, "audience": {"kind": "members", "members": named}}
    opened = await office.officer().post("/v1/inspections", asked, expect=201)
    path, unit = f"/v1/inspections/{opened['id']}", office.unit(A)
    for read in (path, f"{path}/docket", f"{path}/assessments", "/v1/cases-agenda"):
        assert other not in str(await unit.get(read))
    (entry,) = await unit.list_all(f"{path}/docket")
    assert (entry["details"]["audience"]["members"], entry["salt"]) == ([own], "")
    assert [len(await unit.list_all(f"/v1/inspections?unit={one}")) for one in named] == [1, 0]

    (entry,) = await office.officer().list_all(f"{path}/docket")
    assert (entry["details"]["audience"]["members"], len(entry["salt"])) == (named, 32)
    assert len(await office.officer().list_all(f"/v1/inspections?unit={other}")) == 1


async def test_an_annulled_entry_owes_no_answer_until_it_is_restored(office: CaseOffice) -> None:
    unit, officer = office.units[A], office.officer()
    asked = {**ASKED, "audience": {"kind": "members", "members": [unit]}}
    path = f"/v1/inspections/{(await officer.post('/v1/inspections', asked, 201))['id']}/unanswered"

    async def counts() -> tuple[int, int]:
        await office.sync_roster()
        async with office.database.begin() as tx:
            periods = await memberships_of(tx, unit)
        return len(await officer.list_all(path)), len(periods)

    office.register.end(unit, entered_by_mistake=True)
    assert await counts() == (0, 0)
    office.register.reinstate(unit)
    assert await counts() == (1, 1)


async def test_an_id_that_no_provision_can_have_is_refused(office: CaseOffice) -> None:
    body = {**STATEMENT, "provisions": ["art_013"], "audience": {"kind": "all"}}

    problem = await office.officer().post("/v1/inspections", body, expect=422)

    assert [error["code"] for error in problem["errors"]] == ["string_pattern_mismatch"]
