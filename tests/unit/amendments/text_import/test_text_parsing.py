"""Parsing the published text of a convention."""

import json
import re

import pytest
from hypothesis import given, settings

from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import ConventionText
from services.amendments.text_import.domain.text import LeftOutRange, read_published_text
from services.amendments.text_import.errors import PublishedTextUnreadable
from tests.support.amendments.convention import TITLE, example_convention_text, published_page
from tests.support.amendments.published_texts import TEXT_WITH_PARAGRAPHS
from tests.support.data import DATA, real_convention
from tests.unit.amendments.generated import texts
from tests.unit.amendments.texts import a_text, published


@pytest.mark.parametrize("name", ["convention-no-space.txt", "convention-paragraphs.txt"])
def test_saved_sample_files_are_parsed_without_losing_sentences(name: str) -> None:
    expected = json.loads((DATA / "lists/expected.json").read_bytes())[name]
    read = read_published_text((DATA / "lists" / name).read_text("utf-8"), TITLE)
    text = "".join(str(provision.texts["zh"]) for provision in read.text.provisions)
    assert all(sentence in text for sentence in expected["must_say"])


def parse_errors(page: str) -> dict[int, str]:
    """Parse a page that must be rejected, and return the error codes by line number."""
    with pytest.raises(PublishedTextUnreadable) as refusal:
        read_published_text(page, TITLE)
    return {error["line"]: error["code"] for error in refusal.value.errors}


@settings(max_examples=60)
@given(texts())
def test_any_text_can_be_published_and_parsed_again(text: ConventionText) -> None:
    assert read_published_text(published(text), text.titles).text == text


def test_lines_around_the_text_are_left_out_and_listed() -> None:
    read = read_published_text(published_page(), TITLE)
    last = len(published_page().split("\n"))
    assert (read.left_out[0], read.left_out[-1]) == (
        LeftOutRange(1, 2, "before_the_text", "Home | About"),
        LeftOutRange(last, last, "after_the_text", "Log out"),
    )
    assert read.left_out[1].place == "between_the_languages"
    assert len(read.left_out) == 3
    assert [p.id for p in example_convention_text().provisions if not p.texts["en"]] == ["art_9_2"]


def test_all_errors_are_reported_with_their_line_numbers() -> None:
    page = published(a_text())
    lines = page.replace("第二条 ", "第五条 ").replace("（二）诚信", "二）诚信").split("\n")
    lines[3] = "(1) obey\u200b the law;"
    broken = "\n".join([*lines, "（a）还有"])
    assert len(parse_errors(broken)) >= 4


@pytest.mark.parametrize(
    ("old", "new", "reason", "at"),
    [
        ("第三条 ", "第五条 ", "a number is missing before this line", "第五条"),
        ("第三条 ", "第二条 ", "a repeated number, or", "第二条 自公布"),
        ("第三条 ", "第三条之二 ", "a number is missing before this line", "第三条之二"),
        ("（三）", "（四）", "a number is missing before this line", "（四）"),
        ("第三条 ", "第五条", "a number is missing before this line", "第五条"),
        ("三分之二以上同意。", "同意。\n\n本公约由协会解释。", "perhaps the last", "本公约由"),
        ("自公布之日", "自公布\u202e之日", "invisible characters", "第三条"),
        ("Article 3 ", "Article 9 ", "a translation without", "Article 9"),
        ("（一） 守法；\n", "（一） 守法；\n转发到微博\n", "neither a heading nor an item", "转发"),
        ("三分之二以上同意。", "三分之二以上\n同意。", "neither a heading", "同意。"),
    ],
)
def test_a_text_with_an_error_or_an_ambiguous_line_is_refused(
    old: str, new: str, reason: str, at: str
) -> None:
    page = published(a_text())
    assert old in page
    broken = page.replace(old, new)
    line = next(n for n, text in enumerate(broken.split("\n"), 1) if text.startswith(at))
    assert parse_errors(broken)[line].startswith(reason)


def test_an_article_can_have_several_paragraphs_also_after_its_items() -> None:
    read = read_published_text(TEXT_WITH_PARAGRAPHS, TITLE)
    assert read.left_out == ()
    assert {
        id: p.texts["zh"] for id, p in read.text.by_id.items() if "\n" in str(p.texts["zh"])
    } == {
        "art_2": "成员应当保护用户信息。\n发生泄露的，应当告知用户。\n第一条规定的机制适用于泄露。",
        "art_3": "成员不得有下列行为：\n有前款行为的，依照第二条处理。\n情节严重的，取消资格。",
        "art_4": "本公约自公布之日起施行。\n本公约由协会解释。",
    }
    assert [(p.line, p.provision_id) for p in read.paragraphs][:2] == [(4, "art_2"), (6, "art_2")]


def test_headings_need_no_space_after_them() -> None:
    spaced = TEXT_WITH_PARAGRAPHS.replace("第一条规定的", "前款规定的")
    close = re.sub("([章条]) ", r"\1", spaced)
    assert read_published_text(close, TITLE).text == read_published_text(spaced, TITLE).text
    one = TEXT_WITH_PARAGRAPHS.replace("第四条 ", "第四条")
    assert (
        read_published_text(one, TITLE).text
        == read_published_text(TEXT_WITH_PARAGRAPHS, TITLE).text
    )


def test_the_translation_is_optional_but_the_chinese_text_is_required() -> None:
    english, chinese = published(a_text()).split("\n\n")
    text = read_published_text(chinese, TITLE).text
    assert text.digest == read_published_text(f"{english}\n\n{chinese}", TITLE).text.digest
    assert not any(provision.texts["en"] for provision in text.provisions)
    assert parse_errors(english)[len(english.split("\n"))] == "no chapter or article in Chinese"


def test_ascii_punctuation_between_chinese_characters_becomes_full_width() -> None:
    page = published(a_text()).replace("成员应当：", "成员,应当:").replace("诚信；", "诚信 (1:2)")
    text = read_published_text(page.replace("\n", "\r\n"), TITLE).text
    assert text.get("art_2").texts["zh"] == "成员，应当："
    assert text.get("art_2_2").texts["zh"] == "诚信 (1:2)"


def test_the_published_page_of_the_reference_convention_can_be_parsed() -> None:
    read = read_published_text(real_convention(), TITLE)
    text = read.text
    assert [p.id for p in text.of_kind(ProvisionKind.ARTICLE)] == [f"art_{n}" for n in range(1, 32)]
    assert [len(text.children(f"ch_{n}")) for n in range(1, 5)] == [5, 13, 7, 6]
    assert [p.id for p in text.provisions if not p.texts["en"]] == ["art_9_2"]
    assert str(text.get("art_9_3").texts["en"]).startswith("when producing")
