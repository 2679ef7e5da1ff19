"""Statistics for the board and the supervising authority: each service counts what happened in a period."""

import csv
import io

import pytest

from tests.support.requests.world import Who, World

pytestmark = pytest.mark.asyncio(loop_scope="session")


async def get_statistics(world: World, service: str, query: str = "") -> dict[str, int]:
    """Return a service's statistics by name, requested as the supervising authority."""
    found = await world.as_(Who.AUTHORITY).get(f"/v1/{service}-figures{query}")
    return {one["name"]: one["count"] for one in found["figures"]}


async def test_new_members_and_circulars_are_counted_only_in_their_period(world: World) -> None:
    before = await get_statistics(world, "membership"), await get_statistics(world, "notifications")
    await world.create_member_with_representatives()
    await world.circular("issue")
    after = await get_statistics(world, "membership"), await get_statistics(world, "notifications")
    assert after[0]["members_joined"] == before[0]["members_joined"] + 1
    assert after[0]["members_count"] == before[0]["members_count"] + 1
    assert after[1]["circulars_issued"] == before[1]["circulars_issued"] + 1
    long_ago = "?from_day=2001-01-01&to_day=2001-12-31"
    for service in ("membership", "cases", "amendments", "notifications"):
        past = await get_statistics(world, service, long_ago)
        assert {count for name, count in past.items() if not name.endswith("_now")} == {0}


@pytest.mark.parametrize("accept", ["text/csv", "text/csv, */*"])
async def test_statistics_are_available_as_csv(world: World, accept: str) -> None:
    secretary = world.as_(Who.SECRETARY)
    answer = await secretary.request(
        "GET", "/v1/cases-figures", headers={"Accept": accept}, expect=200
    )
    rows = {row["name"]: int(row["count"]) for row in csv.DictReader(io.StringIO(answer.text))}
    assert rows == await get_statistics(world, "cases")
