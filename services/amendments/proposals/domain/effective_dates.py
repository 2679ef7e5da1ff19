"""The earliest day on which a proposal can take effect, given the stages that it still has to pass (Art. 27, 31)."""

from datetime import date, timedelta
from zoneinfo import ZoneInfo

from services.amendments.proposals.domain.lifecycle import STAGES, ProposalStatus
from services.amendments.proposals.domain.proposal import Proposal
from shared.kernel.rulebook import Rulebook
from shared.kernel.time_limits import civil_day

DAY = timedelta(days=1)


def day_after_ballot(rulebook: Rulebook, called_on: date) -> date:
    """Return the day after the close of a ballot that is called on ``called_on``, and is not delayed."""
    opens_on = rulebook.last_day(STAGES[ProposalStatus.NOTICE].term, called_on) + DAY
    return rulebook.last_day(STAGES[ProposalStatus.OPEN].term, opens_on) + DAY


def earliest_effective_day(
    proposal: Proposal, rulebook: Rulebook, today: date, zone: ZoneInfo
) -> date:
    """Return the first day on which an unfinished proposal can take effect, whichever date it specifies."""
    if proposal.status is ProposalStatus.GATHERING:
        return day_after_ballot(rulebook, today)
    if proposal.status is ProposalStatus.ADOPTED:
        return today

    stage_ends = (
        civil_day(stage.ends_at, zone) for stage in proposal.projected_stages(rulebook, zone)
    )
    return max([today, *stage_ends])
