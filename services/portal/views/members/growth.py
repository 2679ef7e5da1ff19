"""The chart of the number of members over the years."""

import math
from collections.abc import Sequence
from datetime import date

from services.portal.client.membership.members import MemberCountPoint
from services.portal.web.page import Page

MAX_LABELS = 8


class GrowthChart:
    """A stepped line in a picture that is 1000 wide and 100 high. Each year has the same width.

    The line continues at least to the date ``until``.
    """

    def __init__(self, points: Sequence[MemberCountPoint], until: date) -> None:
        end = max(until, points[-1].on)
        self.years = range(points[0].on.year, end.year + 1)
        self.peak = max(1, *(point.members_count for point in points))

        steps = (
            f"H{self.x(point.on)}V{100 - 95 * point.members_count / self.peak:.1f}"
            for point in points
        )
        self.line = f"M0 100{''.join(steps)}H{self.x(end)}"

    def x(self, day: date) -> float:
        """Return the horizontal position of the end of ``day``, from 0 to 1000."""
        day_of_year = (day - date(day.year, 1, 1)).days + 1
        years_passed = day.year - self.years[0] + day_of_year / 366
        return round(years_passed / len(self.years) * 1000, 1)

    @property
    def labelled_years(self) -> range:
        """The years that get a label: as many as fit on a phone, evenly spaced and including the last."""
        step = math.ceil(len(self.years) / MAX_LABELS)
        return self.years[::-step]


async def growth_chart(page: Page, day: date, members_count: int) -> GrowthChart | None:
    """Return the chart for a page that shows ``members_count`` on ``day``, or None if there is nothing to draw.

    All visitors share it for a minute, or until that number changes.
    """
    chart: GrowthChart | None = page.site.charts.get((day, members_count))
    if chart is None:
        growth = await page.optional(page.api.members.growth())
        if growth and growth.points:
            chart = GrowthChart(growth.points, day)
            page.site.charts[day, members_count] = chart
    return chart
