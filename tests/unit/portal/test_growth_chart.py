"""The chart of the number of members."""

from datetime import date

import httpx
import pytest

from services.portal.client.membership.members import MemberCountPoint
from services.portal.views.members.growth import MAX_LABELS, GrowthChart
from tests.support.pages.portal_app import not_found, portal_browser


def chart_of(*points: tuple[int, int]) -> GrowthChart:
    counts = [MemberCountPoint(on=date(year, 7, 1), members_count=count) for year, count in points]
    return GrowthChart(counts, until=date(points[-1][0], 12, 31))


def test_the_line_steps_to_each_count_and_continues_to_today() -> None:
    assert chart_of((2020, 10), (2021, 5)).line == "M0 100H250.0V5.0H748.6V52.5H998.6"


def test_a_register_that_is_empty_again_has_a_flat_line() -> None:
    assert chart_of((2020, 0)).line == "M0 100H500.0V100.0H1000.0"


@pytest.mark.parametrize("first_year", [2027, 2020, 2019, 2002, 1950])
def test_the_labels_fit_on_a_phone_and_include_the_last_year(first_year: int) -> None:
    labelled = chart_of((first_year, 1), (2027, 2)).labelled_years
    assert 2027 in labelled
    assert len(labelled) <= MAX_LABELS


async def test_visitors_share_the_chart_until_the_number_of_members_changes() -> None:
    register, reads = {"as_of": "2020-06-01", "members_count": 7}, []

    def api(request: httpx.Request) -> httpx.Response:
        if request.url.path == "/v1/register/growth":
            reads.append(request)
            point = {"on": "2020-01-01", "members_count": register["members_count"]}
            return httpx.Response(200, json={"points": [point]})
        is_register = request.url.path == "/v1/register"
        return httpx.Response(200, json=register) if is_register else not_found(request)

    async with portal_browser(api) as browser:
        for count in (7, 7, 8):
            register["members_count"] = count
            assert f"Peak: {count}" in (await browser.get("/en/")).text

    assert len(reads) == 2, "one read for both visitors at 7 members, and one at 8"
