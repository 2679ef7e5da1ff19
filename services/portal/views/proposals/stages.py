"""The progress line of a proposal."""

from datetime import date, timedelta

from services.portal.client.amendments.proposals import Proposal
from services.portal.web.i18n import pgettext
from services.portal.web.progress import Stage, progress_line

CURRENT_STAGES = {
    "gathering": "seconding",
    "notice": "notice",
    "open": "voting",
    "closed": "voting",
    "adopted": "publication",
}


def stages_of(proposal: Proposal) -> list[Stage]:
    """Build the progress line.

    A proposal that has failed shows only the stages that it is known to have reached, and its end.
    """
    labels = {"proposal": pgettext("proposal stage", "Proposal")}
    if proposal.member_id:
        labels["seconding"] = pgettext("proposal stage", "Seconding")
    # A misprint's correction or a meeting's decision gets a ballot only if enough members object.
    if proposal.without_ballot:
        labels["notice"] = pgettext("proposal stage", "Objections")
    else:
        labels["notice"] = pgettext("proposal stage", "Notice")
    if proposal.has_ballot:
        labels["voting"] = pgettext("proposal stage", "Voting")

    if proposal.is_unfinished or proposal.status == "promulgated":
        labels["publication"] = pgettext("proposal stage", "Publication")
    else:
        if not proposal.tally:
            reached = ("proposal", "seconding") if proposal.status == "lapsed" else ("proposal",)
            labels = {name: label for name, label in labels.items() if name in reached}
        labels["end"] = pgettext("proposal stage", "End")

    dates: dict[str, date | None] = {"proposal": proposal.created_at}
    dates |= dict.fromkeys(("publication", "end"), proposal.updated_at)
    if proposal.closes_at:
        last_moment = proposal.closes_at - timedelta(seconds=1)
        closing_stage = "voting" if proposal.has_ballot else "notice"
        dates[closing_stage] = last_moment

    # The proposal was to pass without a ballot, but enough members have objected, so voting is about to open.
    is_awaiting_roll = (
        proposal.status == "notice" and proposal.without_ballot and proposal.has_ballot
    )
    current = "voting" if is_awaiting_roll else CURRENT_STAGES.get(proposal.status)
    return progress_line(labels, current, dates)
