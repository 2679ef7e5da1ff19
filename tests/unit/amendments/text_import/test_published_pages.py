"""Importing other industries' codes of conduct, as saved from their web pages."""

import pytest

from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import citation
from services.amendments.text_import.domain.proposed_marks import DOUBT_OTHER_LANGUAGE
from services.amendments.text_import.domain.text import PublishedText, read_published_text
from services.amendments.text_import.errors import PublishedTextUnreadable
from tests.support.amendments.published_texts import CHINESE_PAGE, ENGLISH_PAGE


def wordings(read: PublishedText) -> dict[str, str | None]:
    """The binding text of each provision."""
    return {p.id: p.texts[read.text.binding] for p in read.text.provisions}


def test_english_code_is_split_into_parts_sections_and_items() -> None:
    parsed = read_published_text(ENGLISH_PAGE, {"en": "Code of Conduct"})

    assert wordings(parsed) == {
        "ch_1": "GENERAL",
        "art_1": "Purpose\nThis code is made to keep freight safe.",
        "art_2": "Duties\nMembers shall:",
        "art_2_1": "deliver on time;",
        "art_2_2": "not overload, which means:",
        "art_2_2_1": "no more than 40 tonnes;",
        "art_2_2_2": "no passengers;",
        "art_2_3": "train drivers.",
        "art_3": "Amendments\nThis code is amended if two thirds of all members agree.",
        "ch_2": "Final provisions",
        "art_4": "Force\nThis code is in force from its publication.",
    }


def test_english_code_gets_no_chinese_text() -> None:
    parsed = read_published_text(ENGLISH_PAGE, {"en": "Code of Conduct"})

    assert {provision.texts["zh"] for provision in parsed.text.provisions} == {None}


def test_lines_before_the_first_part_and_the_signature_are_left_out() -> None:
    parsed = read_published_text(ENGLISH_PAGE, {"en": "Code of Conduct"})

    assert [(part.first_line, part.last_line) for part in parsed.left_out] == [(1, 5), (24, 25)]


def test_english_code_keeps_its_own_labels() -> None:
    parsed = read_published_text(ENGLISH_PAGE, {"en": "Code of Conduct"})

    labels = [parsed.text.label(parsed.text.get(id), "en") for id in ("ch_2", "art_2", "art_2_2")]
    assert labels == ["Part Two", "Section 2", "(b)"]


def test_chinese_text_with_parts_chapters_and_signature_is_parsed() -> None:
    parsed = read_published_text(CHINESE_PAGE, {"zh": "货运行业自律公约"})

    assert wordings(parsed) == {
        "ch_1": "总则",
        "ch_1_1": "一般规定",
        "art_1": "为建立自律机制，制定本公约。",
        "ch_1_2": "义务",
        "art_2": "成员应当：",
        "art_2_1": "守法；",
        "art_2_2": "诚信。",
        "ch_2": "附则",
        "ch_2_3": "施行",
        "art_3": "本公约自公布之日起施行。",
    }


def test_a_chapter_within_a_part_becomes_a_section_that_keeps_its_label() -> None:
    parsed = read_published_text(CHINESE_PAGE, {"zh": "货运行业自律公约"})

    section = parsed.text.get("ch_2_3")
    assert section.kind == ProvisionKind.SECTION
    assert parsed.text.label(section, "zh") == "第三章"
    assert parsed.text.get("art_3").parent == "ch_2_3"
    assert citation("ch_2_3") == "chapter 2, section 3"


def parse_errors(page: str, **titles: str) -> dict[str, str]:
    """Parse a page that must be rejected, and return the error codes keyed by the text of the line."""
    with pytest.raises(PublishedTextUnreadable) as refusal:
        read_published_text(page, {"zh": titles.get("zh"), "en": titles.get("en")})
    lines = page.split("\n")
    return {lines[error["line"] - 1]: str(error["code"]) for error in refusal.value.errors}


def test_unknown_heading_style_can_be_given_as_a_pattern_or_marked() -> None:
    page = "第一款 守法。\n第二款 诚信。"
    assert "第二款 诚信。" in parse_errors(page, zh="规则")
    named = read_published_text(page, {"zh": "规则"}, {"zh": {ProvisionKind.ARTICLE: "第{一}款"}})
    assert wordings(named) == {"art_1": "守法。", "art_2": "诚信。"}
    marked = read_published_text("# 第一款 守法。\n# 第二款 诚信。", {"zh": "规则"})
    assert wordings(marked) == {"art_1": "第一款 守法。", "art_2": "第二款 诚信。"}


@pytest.mark.parametrize("number", ["附件", "附件1", "附件2："])
def test_attachment_number_above_the_title_does_not_make_the_text_an_annex(number) -> None:
    page = f"{number}\n物流行业自律公约\n第一条 公平。\n第二条 友善。"
    read = read_published_text(page, {"zh": "公约"})
    assert wordings(read) == {"art_1": "公平。", "art_2": "友善。"}


def test_wrapped_line_is_not_a_title_and_repeated_text_is_not_a_table_of_contents() -> None:
    broken = parse_errors(ENGLISH_PAGE.replace("if two", "if\ntwo"), en="Code")
    assert broken["This code is amended if"].startswith("neither a heading")
    twice = parse_errors(
        CHINESE_PAGE[CHINESE_PAGE.index("第一编 总则\n第一章 一般规定\n第1条") :] * 2, zh="公约"
    )
    assert "a repeated number, or a number out of order" in twice.values()


def test_chinese_text_without_a_chinese_title_is_not_silently_dropped() -> None:
    page = "Article 1 Be fair.\nArticle 2 Be kind.\n第一条 公平。\n第二条 友善。"
    assert parse_errors(page, en="Code") == {"第一条 公平。": DOUBT_OTHER_LANGUAGE}


def test_an_english_text_is_not_taken_for_a_chinese_one() -> None:
    """The language of the title determines the binding language."""
    assert "no chapter or article in Chinese" in parse_errors(ENGLISH_PAGE, zh="Code").values()


BYLAWS = """\
ARTICLE I NAME
Section 1. The name of this body is the Guild.
ARTICLE II MEMBERS
Section 1. Every baker can be a member who:
(a) pays the dues;
(b) keeps the rules.
Section 2. Members vote in person.
Adopted on May 3, 2024
"""


def test_sections_of_articles_are_their_items_and_can_have_lists() -> None:
    assert wordings(read_published_text(BYLAWS, {"en": "Bylaws"})) == {
        "art_1": "NAME",
        "art_1_1": "The name of this body is the Guild.",
        "art_2": "MEMBERS",
        "art_2_1": "Every baker can be a member who:",
        "art_2_1_1": "pays the dues;",
        "art_2_1_2": "keeps the rules.",
        "art_2_2": "Members vote in person.",
    }


def test_different_number_style_is_a_subitem_only_if_it_starts_or_continues_a_list() -> None:
    items = "第一条 成员应当：\n（一）守法：\n（{}）纳税；\n（{}）持证。\n（二）诚信。\n第二条 自公布之日起施行。"
    read = read_published_text(items.format(1, 2), {"zh": "公约"})
    assert [p.texts["zh"] for p in read.text.within("art_1_1")] == ["守法：", "纳税；", "持证。"]
    assert "（3）持证。" in parse_errors(items.format(1, 3), zh="公约")
