"""The labels of the parties in offers and settlements."""

from datetime import UTC, datetime

import pytest

from services.portal.client.cases.disputes import Dispute, DisputeEntry, DisputeEntryDetails
from services.portal.client.cases.matters import Handover, Participant
from services.portal.documents.party_labels import labels_for_new_offer, labels_in_settlement
from services.portal.web.i18n import using_language

OFFERED, MERGED, CONCLUDED = (datetime(2027, 1, day, tzinfo=UTC) for day in (1, 2, 3))


def dispute_after(**successors: str) -> Dispute:
    """Return a dispute between a, b and c after these mergers."""
    handovers = {
        party: [Handover(successor_id=successor, handed_over_at=MERGED)]
        for party, successor in successors.items()
    }
    parties = [
        Participant.model_construct(capacity="party", member_id=id, handovers=handovers.get(id, []))
        for id in "abc"
    ]
    return Dispute.model_construct(participants=parties)


@pytest.mark.parametrize(
    ("details", "mergers", "expected"),
    [
        (DisputeEntryDetails(), {}, {"c": "甲方", "b": "乙方"}),  # as in 0.3.0
        (DisputeEntryDetails(present_parties=[*"bc"]), {}, {"c": "甲方", "b": "乙方", "a": "丙方"}),
        (
            DisputeEntryDetails(present_parties=[*"abc"]),
            {"a": "d"},
            {"c": "甲方", "d": "乙方", "b": "丙方"},
        ),
        (
            DisputeEntryDetails(present_parties=[*"abc"]),
            {"a": "b"},
            {"c": "甲方", "b": "乙方、丙方"},
        ),
        (DisputeEntryDetails(party_order=[*"ba"]), {}, {"b": "甲方", "a": "乙方"}),
    ],
)
def test_settlement_keeps_the_labels_of_its_offer(details, mergers, expected) -> None:
    offer = DisputeEntry.model_construct(entered_at=OFFERED, details=details)
    with using_language("zh"):
        labels = labels_in_settlement(
            dispute_after(**mergers), offer, claimant="c", signers=expected, concluded_at=CONCLUDED
        )
    assert labels == expected


def test_successor_has_its_predecessors_label_in_a_new_offer() -> None:
    with using_language("zh"):
        labels = labels_for_new_offer(dispute_after(c="d"), claimant="c")
    assert labels == {"d": "甲方", "a": "乙方", "b": "丙方"}
