"""Notices cite only articles that exist in the association's convention."""

from zoneinfo import ZoneInfo

import pytest

from services.amendments.convention.domain.rules import entries_for_text
from services.notifications.notices.wording import RULEBOOK_VARIABLE, compile_template
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook

TWO_ARTICLE_RULEBOOK = Rulebook(
    2, entries_for_text(REFERENCE_RULEBOOK, {}, {"1", "2"}, are_stated=True)
)


@pytest.mark.parametrize(
    ("source", "zh", "en"),
    [
        ("'inspection.answer_term' | article", "工作规则", "rules of procedure"),
        ("basis | rule", "工作规则第2版", "rules of procedure version 2"),
        ("'art_901' | provision", "无编号的条款", "an unnumbered provision"),
        ("'art_2-1_3_1' | provision", "第2条之1第3项第1项", "Art. 2-1(3)(1)"),
    ],
)
def test_citation_filters_render_only_article_numbers_of_the_convention(
    source: str, zh: str, en: str
) -> None:
    fields = {
        RULEBOOK_VARIABLE: TWO_ARTICLE_RULEBOOK,
        "basis": TWO_ARTICLE_RULEBOOK.basis("amendment.adoption"),
    }
    template, zone = f"{{{{ {source} }}}}", ZoneInfo("UTC")
    assert compile_template(template, "zh", zone).render(fields) == zh
    assert compile_template(template, "en", zone).render(fields) == en
