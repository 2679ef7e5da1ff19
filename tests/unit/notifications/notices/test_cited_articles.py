"""Notices cite only articles that exist in the association's convention."""

from zoneinfo import ZoneInfo

import pytest

from services.amendments.convention.domain.rules import based_on_text
from services.notifications.notices.wording import RULEBOOK, compiled
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook

OF_A_SHORT_TEXT = Rulebook(2, based_on_text(REFERENCE_RULEBOOK, {}, {"1", "2"}, are_stated=True))


@pytest.mark.parametrize(
    ("source", "zh", "en"),
    [
        ("'inspection.answer_term' | article", "协会规则", "rules of the association"),
        ("basis | rule", "规则第2版", "rulebook version 2"),
        ("'art_901' | provision", "无编号的条款", "a provision without a number"),
        ("'art_2-1_3_1' | provision", "第2条之1第3项第1项", "Art. 2-1(3)(1)"),
    ],
)
def test_a_phrase_has_only_numbers_of_the_text(source: str, zh: str, en: str) -> None:
    fields = {RULEBOOK: OF_A_SHORT_TEXT, "basis": OF_A_SHORT_TEXT.basis("amendment.adoption")}
    template, zone = f"{{{{ {source} }}}}", ZoneInfo("UTC")
    assert compiled(template, "zh", zone).render(fields) == zh
    assert compiled(template, "en", zone).render(fields) == en
