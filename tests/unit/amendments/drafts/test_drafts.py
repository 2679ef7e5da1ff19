"""Draft proposals: who owns them, and how they are normalized against the current text (Art. 27, 29)."""

import pytest

from services.amendments.convention.domain.changes import (
    BaseVersion,
    InsertProvision,
    ProposalContent,
)
from services.amendments.drafts.domain import ProposalDraft, normalize_draft
from services.amendments.proposals.errors import BaseOutdated
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.unit.amendments.ballots import NOW
from tests.unit.amendments.texts import a_text, wording

WRITER, COLLEAGUE = (Subject("https://issuer.test", name) for name in ("wang", "li"))
SECRETARY = frozenset({Role.SECRETARY})
BASE = BaseVersion(2, a_text(), REFERENCE_RULEBOOK)
ANNEX = ProposalContent(
    (InsertProvision("anx_1", wording("附件\n\n　第一款。")),), (), wording("附件"), wording("理由")
)


@pytest.mark.parametrize(
    ("member_id", "actor", "is_author"),
    [
        ("mem_1", Actor(COLLEAGUE, member_id="mem_1"), True),
        ("mem_1", Actor(WRITER, member_id="mem_2"), False),
        ("mem_1", Actor(WRITER, SECRETARY), False),
        (None, Actor(WRITER, SECRETARY), True),
        (None, Actor(COLLEAGUE, SECRETARY), False),
        (None, Actor(WRITER), False),
    ],
)
def test_a_draft_belongs_to_its_unit_or_to_the_secretary_who_wrote_it(
    member_id: str | None, actor: Actor, is_author: bool
) -> None:
    draft = ProposalDraft("pdr_1", WRITER, member_id, 2, ANNEX, NOW)
    assert ("submission" in draft.allowed_actions(actor, is_outdated=False)) == is_author


def test_draft_is_stripped_of_blank_lines_and_gets_an_unused_number() -> None:
    (change,) = normalize_draft(ANNEX, 2, BASE, ["anx_1"]).changes
    assert change == InsertProvision("anx_2", wording("附件\n第一款。"))


def test_a_draft_is_based_on_the_latest_version() -> None:
    with pytest.raises(BaseOutdated):
        normalize_draft(ANNEX, 1, BASE, [])
