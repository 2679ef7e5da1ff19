"""The picture of a ballot: one square for each member, and a line after the number that is needed."""

from dataclasses import dataclass
from math import ceil, sqrt

from services.portal.client.amendments.proposals import Proposal

MAX_SQUARES = 3000
ASPECT_RATIO = 9


class Grid:
    """Squares that are filled column by column. In a large association, each stands for several members."""

    def __init__(self, members: int) -> None:
        self.per_square = ceil(members / MAX_SQUARES) or 1
        self.rows = max(1, round(sqrt(members / self.per_square / ASPECT_RATIO)))
        self.columns = ceil(members / self.per_square / self.rows) or 1

    def path(self, start: int, end: int) -> str:
        """Return an SVG path over the members from ``start`` to ``end``. Its dashes are the squares."""
        position = self._squares(start)
        last = self._squares(end)
        lines = []
        while position < last:
            column, row = divmod(position, self.rows)
            height = min(self.rows - row, last - position)
            lines.append(f"M{column + 0.5:g} {row}v{height}")
            position += height
        return "".join(lines)

    def line_after(self, members: int) -> str:
        """Return an SVG path that separates the first ``members`` from the rest."""
        column, row = divmod(self._squares(members), self.rows)
        if row == 0:
            return f"M{column} -.4V{self.rows + 0.4:g}"
        return f"M{column + 1} -.4V{row}H{column}V{self.rows + 0.4:g}"

    def _squares(self, members: int) -> int:
        return ceil(members / self.per_square)


@dataclass(frozen=True)
class VoterGroup:
    """The members that voted or acted alike. ``name`` is a choice, ``seconded``, ``silent`` or ``unknown``."""

    name: str
    count: int
    path: str


@dataclass(frozen=True)
class BallotPicture:
    grid: Grid
    groups: list[VoterGroup]
    members: int
    needed: int


def picture_of(proposal: Proposal) -> BallotPicture | None:
    """Return a grid of the members, grouped by vote once counted, or by support while seconders are sought.

    While the votes are secret, it shows only the number needed to pass. Return None if there is nothing to draw.
    """
    tally = proposal.tally
    needed = proposal.needed.needed
    members = tally.units if tally else proposal.needed.of
    if not (proposal.has_ballot and needed and members):
        return None

    if tally:
        counts = {"for": tally.consenting, "against": tally.against, "abstain": tally.abstaining}
        counts["silent"] = members - sum(counts.values())
    elif proposal.status in ("gathering", "lapsed"):
        counts = {"seconded": proposal.supporters, "unknown": members - proposal.supporters}
    elif proposal.is_unfinished:
        counts = {"unknown": members}
    else:
        return None

    grid = Grid(members)
    groups = []
    start = 0
    for name, count in counts.items():
        groups.append(VoterGroup(name, count, grid.path(start, start + count)))
        start += count
    return BallotPicture(grid, groups, members, needed)
