"""A notice to a member requires the same scope as the resource that it links to (Art. 24, 26)."""

import pytest

from services.notifications.notices.domain.coverage import URGENT_KINDS, scope_for
from services.notifications.notices.wording import TEMPLATES
from shared.kernel.actor import Scope


@pytest.mark.parametrize(
    ("kind", "scope"),
    [
        ("cases.matter.updated.v1", Scope.CASES),
        ("cases.inspection.announced.v1", Scope.CASES),
        ("cases.matter.result_published.v1", Scope.CIRCULARS),
        ("amendments.proposal.opened.v1", Scope.VOTE),
        ("amendments.convention.promulgated.v1", Scope.CIRCULARS),
        ("membership.member.record_changed.v1", Scope.ALL),
        ("membership.bulletin.published.v1", Scope.CIRCULARS),
        ("notifications.circular.issued.v1", Scope.CIRCULARS),
    ],
)
def test_notice_requires_the_scope_needed_to_act_on_it(kind: str, scope: Scope) -> None:
    assert scope_for(kind) is scope


def test_urgent_notices_exist_and_are_for_the_legal_representative() -> None:
    assert {scope_for(kind) for kind in URGENT_KINDS} == {Scope.ALL}
    assert URGENT_KINDS.issubset(TEMPLATES)
