"""The manual behind “Help” says what the pages say."""

import re
from pathlib import Path

import pytest
from jinja2 import Environment, FileSystemLoader
from services.portal.pages import ALL_PAGES

from services.portal import manual
from services.portal.app import HERE
from services.portal.languages import LANGUAGES
from tests.support.pictures import HELP_SCREENSHOTS
from tests.unit.portal.test_no_jargon import JARGON

each_language = pytest.mark.parametrize("language", LANGUAGES)


def outline(language: str) -> list[str]:
    """All that is the same in each language: headings, steps, listed words, links and pictures, in their order."""
    parts = re.findall(r"(?m)^#+ |^\d+\. |^- |`.+?`|]\(.+?\)", manual.source(language))
    return [one if one[0] != "`" or manual.listed_words(one[1:-1]) else "quote" for one in parts]


def test_both_languages_have_the_same_chapters_steps_links_and_pictures() -> None:
    for zh, en in zip(*(" ".join(outline(one)).split("# ") for one in LANGUAGES), strict=True):
        assert sorted(zh.split()) == sorted(en.split())
    assert len(manual.chapters("zh")) <= 10


@each_language
def test_every_quoted_button_is_on_a_page(language: str) -> None:
    files = [*HERE.glob("pages/**/*.html"), *Path("services/signin").glob("*.html")]
    templates = "".join(file.read_text(encoding="utf-8") for file in files)
    message = {*re.findall(r"(?<=[(, ]')[^'\n]+(?=')", templates)}
    message |= {text.strip(" ·") for text in re.findall(r">([^<>]+)<", templates)}
    quoted = re.findall(r"`(.+?)`", manual.source(language))
    assert [one for one in quoted if not manual.listed_words(one) and one not in message] == []


@each_language
def test_the_pictures_are_those_that_are_taken_and_each_is_small_and_described(
    language: str,
) -> None:
    shown = re.findall(r"!\[.{6,}]\((\w+)\)", manual.source(language))
    files = {file.name: file.stat().st_size for file in HERE.glob(f"static/help/*.{language}.png")}
    assert sorted(shown) == sorted(HELP_SCREENSHOTS)
    assert files.keys() == {f"{name}.{language}.png" for name in shown}
    assert max(files.values()) < 100_000


@each_language
def test_the_manual_has_no_jargon_and_no_markdown_is_left_over(language: str) -> None:
    for chapter in manual.chapters(language).values():
        text = re.sub(r"<.*?>", "", chapter.body)
        assert not JARGON.findall(text)
        assert not re.findall(r".{0,10}[*`\[\]].{0,10}", text)


@pytest.mark.parametrize(("message", "chapter"), [("", "/help"), ("Wrong code", "/help/trouble")])
def test_the_page_to_sign_in_has_help_in_both_languages(message: str, chapter: str) -> None:
    loader = FileSystemLoader(["services/signin", HERE / "pages"])
    template = Environment(loader=loader, autoescape=True).get_template("page.html")
    page = template.render(association={}, step="address", message=message)
    assert chapter in manual.CHAPTERS
    assert re.findall(r'href="(/\w+/help.*?)"', page) == [f"/zh{chapter}", f"/en{chapter}"]


def test_each_page_that_a_chapter_is_about_exists() -> None:
    named = {page[1:] for pages in manual.CHAPTERS.values() for page in pages.split()}
    assert named - {page.path.split("/")[1] for page in ALL_PAGES} == {"codes"}  # the provider's
