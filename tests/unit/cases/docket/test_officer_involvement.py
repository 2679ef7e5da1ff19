"""Actions that a case officer cannot take because of earlier involvement (Art. 22, 23)."""

import pytest

from services.cases.docket.domain.involvement import Involvement
from services.cases.docket.domain.procedures import VIOLATION_CASE

FACTS = ("accused", "accused_in_file", "was_contested")


@pytest.mark.parametrize(
    ("held", "did", "status", "withheld"),
    [
        ([], "", "hearing", {}),
        (["decider"], "", "hearing", {}),
        (["investigator"], "", "hearing", {"decision": "has_another_capacity"}),
        (["decider"], "", "reconsideration", {"reconsideration": "has_another_capacity"}),
        ([], "accused", "hearing", {"decision": "took_part", "discontinuance": "took_part"}),
        ([], "accused_in_file", "hearing", {"decision": "took_part"}),
        ([], "accused", "published", {}),
    ],
)
def test_involved_officer_cannot_decide_or_review_the_case(
    held: list[str], did: str, status: str, withheld: dict[str, str]
) -> None:
    involvement = Involvement(held, **{name: name == did for name in FACTS})
    found = involvement.withheld(VIOLATION_CASE, status)
    assert {action: refusal.code for action, refusal in found.items()} == withheld
