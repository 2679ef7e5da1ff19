"""An interpretation applies from its effective date until a successor does (Art. 30)."""

from datetime import timedelta

from deploy.demo.caller import path_of
from tests.support.amendments.convention_changes import INTERPRETATION
from tests.support.amendments.office import AmendmentsOffice, Json


def in_days(office: AmendmentsOffice, days: int) -> str:
    return str(office.register.today + timedelta(days=days))


async def issue_in_succession(office: AmendmentsOffice, *days: int) -> list[Json]:
    """Issue interpretations that apply after these numbers of days. Each supersedes the one before it."""
    issued: list[Json] = []
    for count in days:
        supersedes = issued[-1]["id"] if issued else None
        body = INTERPRETATION | {"effective_on": in_days(office, count), "supersedes": supersedes}
        issued.append(await office.secretary.post("/v1/interpretations", body, expect=201))
    return issued


async def numbers_at(office: AmendmentsOffice, path: str) -> list[int]:
    provisions = (await office.public.get(path))["provisions"]
    return [note["number"] for provision in provisions for note in provision["interpretations"]]


async def test_an_interpretation_is_superseded_only_from_its_successors_day(
    office: AmendmentsOffice,
) -> None:
    first, second = await issue_in_succession(office, 0, 30)

    before = await office.public.get(path_of(first))
    await office.at(f"{second['effective_on']}T00:00:00+08:00")
    after = await office.public.get(path_of(first))

    assert (before["superseded_by"], before["superseded_on"]) == (
        second["id"],
        second["effective_on"],
    )
    assert (before["is_superseded"], after["is_superseded"]) == (False, True)


async def test_the_text_of_a_day_has_only_the_interpretations_of_that_day(
    office: AmendmentsOffice,
) -> None:
    await issue_in_succession(office, 5, 30)
    days = [in_days(office, count) for count in (4, 5, 29, 30)]
    await office.at(f"{in_days(office, 60)}T12:00:00+08:00")

    for path in ("/v1/convention", "/v1/convention/articles/27"):
        found = [await numbers_at(office, f"{path}?on={day}") for day in days]
        assert found == [[], [1], [1], [2]]


async def test_the_current_text_announces_a_coming_interpretation(office: AmendmentsOffice) -> None:
    await issue_in_succession(office, 0, 30)

    assert await numbers_at(office, "/v1/convention") == [1, 2]


async def test_a_third_interpretation_that_starts_before_the_second_also_ends_the_first(
    office: AmendmentsOffice,
) -> None:
    first, _, third = await issue_in_succession(office, 0, 30, 10)

    assert (await office.public.get(path_of(first)))["superseded_on"] == third["effective_on"]
    assert await numbers_at(office, "/v1/convention") == [1, 3]
    assert await numbers_at(office, f"/v1/convention?on={in_days(office, 10)}") == [3]
