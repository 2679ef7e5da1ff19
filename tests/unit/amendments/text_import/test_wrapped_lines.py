"""Text that was copied from a PDF file, with a line break at the end of each printed line."""

import pytest

from services.amendments.text_import.domain.marks import parse_marked_lines
from services.amendments.text_import.domain.proposed_marks import DOUBT_BROKEN_SENTENCE
from services.amendments.text_import.domain.text import read_published_text
from services.amendments.text_import.domain.typography import without_added_spaces
from services.amendments.text_import.domain.wrapped_lines import join_wrapped
from tests.support.amendments.published_texts import COPIED_FROM_PDF, CORRECT_PDF_TEXT
from tests.support.amendments.text_parsing import mark_page

QUOTED = "第一条 成员单位应当在每年第一季度结束以前向协会报告上一年度执行本公约“自律”"
LAST = "第二条 本公约自公布之日起施行。"


def text_of(page):
    return read_published_text(page, {"zh": "公约", "en": None}).text


def wrapped(page, width):
    """Wrap each paragraph after an indent of two characters, and never before punctuation."""
    lines = []
    for paragraph in page.splitlines():
        rest, room = paragraph, width - 2
        while rest:
            room -= rest[room : room + 1] in ("，", "。", "、", "；")
            lines.append(rest[:room])
            rest, room = rest[room:], width
    return "\n".join(lines)


def test_an_official_paper_with_28_characters_a_line_needs_no_correction():
    assert text_of(COPIED_FROM_PDF) == text_of(CORRECT_PDF_TEXT)


@pytest.mark.parametrize("width", [22, 25, 28, 36, 42])
def test_lines_are_judged_by_the_texts_own_width(width):
    assert text_of(wrapped(CORRECT_PDF_TEXT, width)) == text_of(CORRECT_PDF_TEXT)


@pytest.mark.parametrize("number", ["- 3 -", "第 3 页 共 4 页", "\n—3—\n\n示例茶叶行业自律公约\n"])
def test_a_sentence_continues_after_a_page_break(number):
    assert text_of(COPIED_FROM_PDF.replace("健康发\n", f"健康发\n{number}\n")) == text_of(
        CORRECT_PDF_TEXT
    )


def test_a_header_that_appears_once_is_not_joined_into_a_sentence():
    marked, doubts = mark_page(COPIED_FROM_PDF.replace("健康发\n", "健康发\n— 3 —\n茶叶协会文件\n"))
    assert doubts
    assert " 茶叶协会文件\n" in marked


def test_a_line_that_ends_with_a_quotation_mark_is_joined_or_questioned():
    assert mark_page(f"{QUOTED}\n条款的情况。\n{LAST}")[1] == {2: DOUBT_BROKEN_SENTENCE}
    marked, doubts = mark_page(COPIED_FROM_PDF.replace("标注为本\n", "标注“本”\n"))
    assert "标注“本”产区的茶叶。" in marked
    assert not doubts


@pytest.mark.parametrize("end", ["条款。（2020年修订）", "条款，并注明“已报告。”"])
def test_a_bracket_or_quotation_mark_after_a_full_stop_ends_the_paragraph(end):
    marked, doubts = mark_page(f"{QUOTED}{end}\n报告应当盖章。\n{LAST}")
    assert "\n+ 报告应当盖章。" in marked
    assert not doubts


def test_names_of_equal_length_are_not_taken_for_wrapped_lines():
    names = [f"云川市第{n}茶叶种植加工销售有限责任公司" for n in "一二三四五六"]
    lines = parse_marked_lines("\n".join([LAST, "附件一 名单", *names, "以上共六家。"]))
    join_wrapped(lines, [])
    assert [line.text for line in lines[2:-1]] == names


def test_the_space_after_a_provisions_number_stays():
    assert without_added_spaces("第 3 条 10 日内用 APP 报告。") == "第3条 10日内用APP报告。"


def test_radicals_are_read_as_the_characters_that_they_look_like():
    assert text_of(CORRECT_PDF_TEXT.replace("一", "\u2f00").replace("行", "\u2f8f")) == text_of(
        CORRECT_PDF_TEXT
    )


def test_a_long_paragraph_may_end_with_a_bracket_if_no_line_is_wrapped():
    first = "第一条 协会应当将调查处理结果在协会网站和有关媒体上向全体成员单位及社会公众予以公布（以下简称公示）"
    published = read_published_text(f"{first}\n公示期为七日。\n{LAST}", {"zh": "公约", "en": None})
    assert [paragraph.line for paragraph in published.paragraphs] == [2]
    assert published.warnings == ((2, DOUBT_BROKEN_SENTENCE),)
