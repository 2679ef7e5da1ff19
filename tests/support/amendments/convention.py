"""The test convention: four chapters and 31 articles, numbered like the reference convention."""

from typing import Any

from services.amendments.convention.domain.numerals import roman
from services.amendments.convention.domain.provision import ConventionText, Wording
from services.amendments.text_import.domain.text import read_published_text
from shared.kernel.chinese_numerals import chinese

CHAPTERS = ((1, 5), (6, 18), (19, 25), (26, 31))
ITEMS_OF_ARTICLE_9 = 4
TITLE: Wording = {"zh": "示例公约", "en": "Example Convention"}
HOLIDAYS_OFF = {"key": "holidays.CN", "value": {"days": 0}}


def published_page() -> str:
    """Return the test convention as text copied from a web page: first in English, then in Chinese.

    Item 2 of Art. 9 has no English translation.
    """
    english, original = [], []
    for chapter, (first, last) in enumerate(CHAPTERS, start=1):
        english.append(f"Chapter {roman(chapter)}: About {chapter}")
        original.append(f"第{chinese(chapter)}章 关于{chinese(chapter)}")
        for article in range(first, last + 1):
            english.append(f"Article {article}: The wording of Art. {article}.")
            original.append(f"第{chinese(article)}条 第{chinese(article)}条的示例文字。")
            for item in range(1, ITEMS_OF_ARTICLE_9 + 1) if article == 9 else ():
                original.append(f"（{chinese(item)}）第{chinese(item)}项的示例文字；")
                if item != 2:
                    english.append(f"({item}) the wording of item {item};")
    lines = [
        "Home | About",
        "Example Convention",
        "",
        *english,
        "",
        "Share:",
        "",
        *original,
        "",
        "Log out",
    ]
    return "\n".join(lines)


def example_convention_text() -> ConventionText:
    """Return the test convention, parsed into provisions."""
    return read_published_text(published_page(), TITLE).text


def convention_import_body(**parts: Any) -> dict[str, Any]:
    """Return the request body that imports the test convention. ``parts`` adds or replaces fields.

    Public holidays are off, so that a test can count calendar days.
    """
    dates = {} if parts.get("awaits_founding") else {"in_force_on": "2020-01-01"}
    rules = [*parts.pop("rule_changes", ()), HOLIDAYS_OFF]
    return {"text": published_page(), "title": TITLE, "rule_changes": rules, **dates, **parts}
