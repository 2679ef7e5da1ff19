"""A caller's allowed actions on a proposal depend on the earlier involvement of the person and the unit."""

import pytest

from services.amendments.proposals.domain.allowed_actions import CallerRelationship
from services.amendments.proposals.domain.lifecycle import ProposalStatus
from shared.kernel.actor import Actor, Role, Subject
from tests.unit.amendments.ballots import a_proposal

WHO = Subject("https://issuer.test", "wang")
UNIT = Actor(WHO, member_id="mem_2")
SECRETARY = Actor(WHO, frozenset({Role.SECRETARY}))
BALLOT_OFFICER = Actor(WHO, frozenset({Role.BALLOT_OFFICER}))


@pytest.mark.parametrize(
    ("actor", "status", "before", "allowed"),
    [
        (UNIT, "gathering", [], ["support"]),
        (UNIT, "gathering", ["supports_it"], ["support-retraction"]),
        (UNIT, "open", ["is_on_roll"], ["vote"]),
        (UNIT, "open", [], []),
        (BALLOT_OFFICER, "open", [], ["extension"]),
        (BALLOT_OFFICER, "open", ["took_part"], []),
        (BALLOT_OFFICER, "open", ["voted"], []),
        (SECRETARY, "notice", ["took_part"], ["withdrawal"]),
        (SECRETARY, "adopted", [], ["promulgation"]),
        (SECRETARY, "adopted", ["took_part"], []),
    ],
)
def test_allowed_actions_depend_on_role_status_and_earlier_involvement(
    actor: Actor, status: str, before: list[str], allowed: list[str]
) -> None:
    standing = CallerRelationship(**dict.fromkeys(before, True))
    proposal = a_proposal(member_id=None)
    assert standing.allowed_actions(actor, proposal, ProposalStatus(status)) == allowed


def test_secretary_cannot_withdraw_a_members_proposal() -> None:
    assert (
        CallerRelationship().allowed_actions(SECRETARY, a_proposal(), ProposalStatus.NOTICE) == []
    )
