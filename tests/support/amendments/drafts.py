"""Builds drafts that amend the small convention of the unit tests."""

from services.amendments.convention.domain.changes import BaseVersion, ProposalContent, TextChange
from services.amendments.convention.domain.rules import SetRule
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from tests.unit.amendments.texts import a_text, wording

NEW_WORDING = wording("新的一条。", "A new one.")
BASE = BaseVersion(1, a_text(), REFERENCE_RULEBOOK)


def a_draft(*changes: TextChange, rules: tuple[SetRule, ...] = ()) -> ProposalContent:
    return ProposalContent(changes, rules, wording("修改公约"), wording("理由"))
