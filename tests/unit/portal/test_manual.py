"""Help names the buttons and menu entries that the pages have, and says the same in both languages."""

import re
from collections import defaultdict
from functools import cache

import pytest
from babel.messages.pofile import read_po
from lxml import html

from services.portal.languages import LANGUAGES
from services.portal.web import manual
from services.portal.web.i18n import CATALOGUE, using_language
from services.portal.web.menu import MENU
from services.portal.web.templating import PORTAL
from shared.kernel.rule_names import RULE_NAMES
from tests.support.pages.jargon import JARGON
from tests.support.pages.pictures import HELP_SCREENSHOTS
from tests.support.pages.portal_routes import all_addresses

each_language = pytest.mark.parametrize("language", LANGUAGES)
MAX_PICTURE_BYTES = 100_000


@cache
def page_labels():
    """Map each English text of the pages to its translations, of which there is one for each context."""
    labels = defaultdict(set, {en: {zh} for zh, en in RULE_NAMES.values()})
    with CATALOGUE.open("rb") as po:
        for message in read_po(po):
            labels[message.id].add(message.string)
    return dict(labels)


def select(language, xpath):
    chapters = manual.chapters(language).values()
    return html.fromstring("".join(chapter.body for chapter in chapters)).xpath(xpath)


def labels_in(element):
    return [" ".join(bold.text_content().split()) for bold in element.iter("strong")]


@each_language
def test_every_bold_label_is_a_text_of_the_pages(language):
    known = set(page_labels()) if language == "en" else set().union(*page_labels().values())
    labels = [label for bold in select(language, "//strong") for label in labels_in(bold)]
    assert labels
    assert [label for label in labels if label not in known] == []


def test_each_chinese_paragraph_has_the_translations_of_the_english_labels():
    paragraphs = [select(language, "//p | //li | //td") for language in ("en", "zh")]
    different = [
        (en, zh)
        for en, zh in zip(*(map(labels_in, one) for one in paragraphs), strict=True)
        if len(en) != len(zh) or any(page_labels().get(one, set()).isdisjoint(zh) for one in en)
    ]
    assert different == []


@pytest.mark.parametrize("path", manual.CHAPTERS)
def test_both_languages_have_the_same_sections_steps_links_and_pictures(path):
    def outline(language):
        body = manual.chapters(language)[path].body
        addresses = re.findall(r'(?:href|src)="(.*?)"', body)
        neutral = sorted(re.sub(rf"\b{language}\b", "*", address) for address in addresses)
        return re.findall(r"<(h2|p|ol|ul|li|tr)\b", body), neutral

    assert outline("zh") == outline("en")


@each_language
def test_links_to_the_pages_of_the_menu_have_the_labels_of_the_menu(language):
    with using_language(language):
        menu = {(str(one.label), f"/{language}/{one.path}") for part in MENU for one in part.links}
    labels, addresses = zip(*menu, strict=True)
    links = {(link.text_content(), link.get("href")) for link in select(language, "//a[strong]")}
    named = {
        (label, address) for label, address in links if label in labels or address in addresses
    }
    assert named
    assert named - menu == set()


@each_language
def test_every_screenshot_is_shown_described_and_small(language):
    expected = sorted(f"{name}.{language}.png" for name in HELP_SCREENSHOTS)
    shown = select(language, "//img[string-length(@alt) > 5]/@src")
    files = sorted(PORTAL.glob(f"static/help/*.{language}.png"))
    assert sorted(shown) == [f"/pages/help/{name}" for name in expected]
    assert [file.name for file in files] == expected
    assert [file.name for file in files if file.stat().st_size > MAX_PICTURE_BYTES] == []


@each_language
def test_the_text_has_no_jargon_and_no_unrendered_markdown(language):
    text = " ".join(select(language, "/*")[0].text_content().split())
    assert [match[0] for match in JARGON.finditer(text)] == []
    assert re.findall(r".{0,10}[*`|\[\]].{0,10}", text) == []


def test_every_page_that_opens_a_chapter_exists():
    named = {page[1:] for pages in manual.CHAPTERS.values() for page in pages.split()}
    assert named - {address.path.split("/")[1] for address in all_addresses()} == set()


@pytest.mark.parametrize(
    ("page", "is_staff", "chapter"),
    [
        ("", True, "/help"),
        ("circulars/new", True, "/help/circulars"),
        ("membership-pending-acts/act_1", True, "/help/officers"),
        ("oversight", True, "/help"),
        ("circulars", False, manual.FOR_MEMBERS),
    ],
)
def test_staff_get_the_chapter_about_the_page_and_others_the_guide_for_members(
    page, is_staff, chapter
):
    assert manual.chapter_for(page, is_staff) == chapter
