"""Inspections: opening, answers, reminders and missed deadlines (Art. 19)."""

from typing import Any

import pytest

from services.cases.docket.store.roster import memberships_of
from shared.kernel.actor import Scope
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import STATEMENT

A, B, D = 0, 1, 3
ASKED = {**STATEMENT, "provisions": ["art_13"]}


@pytest.mark.parametrize("kind", ["members", "sector"])
async def test_inspection_tracks_which_units_still_have_to_answer(
    office: CaseOffice, kind: str
) -> None:
    """A answers in time, B does not, and D is not asked. After reminders, the inspection is listed as overdue and B
    answers late.
    """
    audience: dict[str, Any] = {"kind": "members", "members": [office.units[A], office.units[B]]}
    if kind == "sector":
        asked = [await office.add_member("venue_operator", scope=Scope.CASES) for _ in range(2)]
        office.units[A], office.units[B] = asked
        audience = {"kind": "sector", "sector": "venue_operator"}
    officer = office.officer()
    opened = await officer.post("/v1/inspections", {**ASKED, "audience": audience}, expect=201)
    path = f"/v1/inspections/{opened['id']}"

    async def waits_for(place: int) -> bool | None:
        """Return whether the unit still has to answer, or None if it cannot see the inspection."""
        found = (await office.unit(place).get("/v1/inspections"))["items"]
        due = (await office.unit(place).get("/v1/cases-agenda?mine=true"))["items"]
        waits = {one["id"]: one["must_answer"] for one in found}.get(opened["id"])
        assert [one["url"].endswith(path) for one in due] == ([True] if waits else [])
        return waits

    assert [await waits_for(place) for place in (A, B)] == [True, True]
    assert not await waits_for(D)
    await office.unit(A).post(f"{path}/assessments", {"text": "已自查。"}, expect=201)
    assert [await waits_for(place) for place in (A, B)] == [False, True]

    await office.advance_days(31)
    actions = [entry["action"] for entry in (await officer.get(f"{path}/docket"))["items"]]
    assert actions == ["opening", "reminder", "reminder", "missed"]
    (late,) = (await officer.get("/v1/inspections?overdue=true"))["items"]
    assert late["deadlines"][0]["status"] == "missed"
    (silent,) = (await officer.get(f"{path}/unanswered"))["items"]
    assert silent["member_id"] == office.units[B]

    await office.unit(B).post(f"{path}/assessments", {"text": "迟交。"}, expect=201)
    answers = (await officer.get(f"{path}/assessments"))["items"]
    assert {one["participants"][0]["member_id"] for one in answers} == {
        office.units[A],
        office.units[B],
    }
    (own,) = (await office.unit(B).get(f"{path}/assessments"))["items"]
    assert own["title"] == "迟交。"
    status = 404 if kind == "members" else 200
    answer = await office.unit(D).request("GET", f"{path}/assessments")
    assert (answer.status_code, answer.json().get("items", [])) == (status, [])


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
