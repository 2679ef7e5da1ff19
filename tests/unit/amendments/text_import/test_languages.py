"""A translation is separated from the Chinese text, wherever it appears on the page."""

import pytest

from services.amendments.text_import.domain.languages import by_language
from services.amendments.text_import.domain.marks import find_labels, parse_marked_lines

ZH = ["第一条 成员应当守约。", "第二条 本公约自公布之日起生效。"]
EN = ["Article 1 Members keep their word.", "Article 2 It applies from its publication."]


def parts_of(texts):
    lines = parse_marked_lines("\n".join(texts))
    find_labels(lines, ())
    return {language: [line.text for line in part] for language, part in by_language(lines).items()}


@pytest.mark.parametrize(
    "texts",
    [ZH + EN, EN + ZH, [ZH[0], EN[0], ZH[1], EN[1]]],
    ids=["after", "before", "interleaved"],
)
def test_a_translation_is_separated(texts):
    assert parts_of(texts) == {"zh": ZH, "en": EN}


def test_english_list_in_a_chinese_article_is_not_a_translation():
    texts = [ZH[0], "1. HTTP", "2. SMTP", ZH[1]]
    assert parts_of(texts) == {"zh": texts}
