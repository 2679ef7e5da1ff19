"""The chart of the number of members over the years."""

from collections.abc import Sequence
from datetime import date

from services.portal.client.membership.members import Point
from services.portal.web.page import Page

MAX_LABELS = 8


class GrowthChart:
    """A stepped line in a picture that is 1000 wide and 100 high. Each year has the same width.

    The line continues at least to the date ``until``.
    """

    def __init__(self, points: Sequence[Point], until: date) -> None:
        end = max(until, points[-1].on)
        self.years = range(points[0].on.year, end.year + 1)
        self.peak = max(1, *(point.members_count for point in points))
        steps = (f"H{self.x(p.on)}V{100 - 95 * p.members_count / self.peak:.1f}" for p in points)
        self.line = f"M0 100{''.join(steps)}H{self.x(end)}"

    def x(self, day: date) -> float:
        passed = day.year - self.years[0] + ((day - date(day.year, 1, 1)).days + 1) / 366
        return round(passed / len(self.years) * 1000, 1)

    @property
    def labelled_years(self) -> range:
        """As many years as fit on a phone, evenly spaced and including the last."""
        step = -(-len(self.years) // MAX_LABELS)
        return self.years[::-step]


async def growth_chart(page: Page, day: date, members_count: int) -> GrowthChart | None:
    """Return the chart for a page that shows ``members_count`` on ``day``, or None if there is nothing to draw.

    All visitors share it for a minute, or until that number changes.
    """
    chart: GrowthChart | None = page.site.charts.get((day, members_count))
    if chart is None:
        growth = await page.optional(page.api.members.growth())
        if growth and growth.points:
            chart = page.site.charts[day, members_count] = GrowthChart(growth.points, day)
    return chart
