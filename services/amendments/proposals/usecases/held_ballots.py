"""Use cases for ballots that may have lost votes, after a restore or a repair of the databases.

A ballot whose closing time had passed by then is held. Two officers confirm its count or withdraw it, without seeing
the count.
"""

from services.amendments.convention import store as convention
from services.amendments.convention.domain.provision import binding_text
from services.amendments.proposals.domain.lifecycle import ProposalAction
from services.amendments.proposals.domain.proposal import Proposal
from services.amendments.proposals.errors import BallotNotHeld
from services.amendments.proposals.store import proposals
from services.amendments.proposals.usecases.ballots import count_ballot
from services.amendments.proposals.usecases.proposals import end_proposal
from shared.db.transaction import Transaction
from shared.kernel.actor import Role
from shared.kernel.pending import ApprovalQuestion, RequestedChange
from shared.kernel.text import Text
from shared.stores.approvals.pending import require_approval


async def note_data_loss(tx: Transaction) -> list[str]:
    """Mark each open ballot as one that may lack votes, and return a line about each for the operator."""
    lines = []
    for proposal_id in await proposals.ids_open(tx):
        proposal = await proposals.lock_proposal(tx, proposal_id)
        proposal.note_data_loss(tx.now)
        await proposals.save_proposal(tx, proposal)
        lines.append(_describe(proposal))
    return lines


def _describe(proposal: Proposal) -> str:
    if proposal.is_held:
        return (
            f"表决 {proposal.id} 可能缺票，已暂停计票，须由表决管理员确认计票或撤回。\n"
            f"The ballot {proposal.id} may lack votes, and is held. Ballot officers must confirm its count or withdraw it."
        )
    return (
        f"表决 {proposal.id} 仍在进行，可能缺票，须由表决管理员请成员单位核对投票。\n"
        f"The ballot {proposal.id} is still open, and may lack votes. Ballot officers must ask members to check theirs."
    )


async def confirm_count(tx: Transaction, proposal_id: str) -> None:
    """Count a held ballot with the votes that it has. Raises ``BallotNotHeld``."""
    proposal = await _lock_held(tx, proposal_id)
    outcome = Text(
        "按现存的投票计票，并公布结果", "Count the stored votes, and announce the result"
    )

    await _require_approval(tx, proposal, Text("确认计票", "Confirm the count"), outcome)
    await count_ballot(tx, proposal)


async def withdraw_ballot(tx: Transaction, proposal_id: str) -> None:
    """End a held ballot without a result, so that its amendment can be proposed again. Raises ``BallotNotHeld``."""
    proposal = await _lock_held(tx, proposal_id)
    outcome = Text("不计票，提案终止", "End the proposal without a count")

    await _require_approval(tx, proposal, Text("撤回表决", "Withdraw the ballot"), outcome)
    await end_proposal(tx, proposal, ProposalAction.BALLOT_WITHDRAWAL)


async def _lock_held(tx: Transaction, proposal_id: str) -> Proposal:
    await convention.lock_convention(tx)  # no version may be published during a count
    proposal = await proposals.lock_proposal(tx, proposal_id)
    if not proposal.is_held:
        raise BallotNotHeld
    return proposal


async def _require_approval(
    tx: Transaction, proposal: Proposal, action: Text, outcome: Text
) -> None:
    title_zh = binding_text(proposal.draft.title)
    title_en = proposal.draft.title.get("en") or title_zh
    held = Text("可能缺票，已暂停计票", "Held, because votes may be lost")

    question = ApprovalQuestion(
        title=Text(f"{action.zh}：{title_zh}", f"{action.en}: {title_en}"),
        changes=(RequestedChange(Text("表决", "Ballot"), held, outcome),),
        roles=frozenset({Role.BALLOT_OFFICER, Role.SECRETARY}),
        parties=frozenset({proposal.proposed_by}),
        slow_if_alone=True,
    )
    await require_approval(tx, question)
