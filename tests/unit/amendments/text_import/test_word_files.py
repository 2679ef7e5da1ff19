"""Word files are read as Word displays them."""

import pytest

from services.amendments.text_import.domain.word_numbering import NumberedList, NumberingLevel
from services.amendments.text_import.usecases.files import parse_file
from tests.support.amendments.word_files import (
    CHAPTERS,
    OUTLINE_NUMBERING,
    definition,
    instance,
    level,
    paragraph,
    run,
    table,
    word_file,
)


def numbers(numbering, *paragraphs):
    """Return the numbers of paragraphs that are given as their list and level."""
    found = parse_file(word_file([paragraph("x", *one) for one in paragraphs], numbering))
    return found.text.replace("x", "").split()


def test_articles_run_on_across_chapters_and_items_restart():
    found = numbers(OUTLINE_NUMBERING, *((1, depth) for depth in (0, 1, 2, 2, 1, 2, 0, 1)))
    assert found == ["第一章", "第一条", "（一）", "（二）", "第二条", "（一）", "第二章", "第三条"]


def test_list_numbers_are_rendered_in_each_number_format_of_word():
    expected = {
        "chineseCountingThousand": (110, "一百一十"),
        "chineseLegalSimplified": (12, "壹拾贰"),
        "ideographTraditional": (3, "丙"),
        "ideographDigital": (10, "一〇"),
        "decimalEnclosedCircle": (12, "⑫"),
        "decimalEnclosedCircleChinese": (2, "②"),
        "decimalFullWidth": (10, "１０"),
        "decimalZero": (7, "07"),
        "lowerLetter": (28, "bb"),
        "upperRoman": (14, "XIV"),
        "ordinal": (22, "22nd"),
    }

    for name, (start, shown) in expected.items():
        assert NumberedList({0: NumberingLevel(name, "%1", start)}, {}).advance(0) == shown


def test_lists_with_one_definition_continue_each_other_unless_they_restart():
    restart = '<w:lvlOverride w:ilvl="0"><w:startOverride w:val="7"/></w:lvlOverride>'
    other = f'<w:lvlOverride w:ilvl="0">{level(0, "decimal", "附件%1")}</w:lvlOverride>'
    numbering = [*OUTLINE_NUMBERING, instance(2, 1), instance(3, 1, restart), instance(4, 1, other)]
    found = numbers(numbering, (1,), (2,), (3,), (3,), (4,))
    assert found == ["第一章", "第二章", "第七章", "第八章", "附件9"]


def test_legal_numbering_is_arabic_and_a_level_can_restart_after_an_outer_one():
    legal = level(1, "decimal", "%1.%2", "<w:isLgl/>")
    letters = level(2, "lowerLetter", "(%3)", '<w:lvlRestart w:val="1"/>')
    numbering = [definition(1, CHAPTERS, legal, letters), instance(1, 1)]
    found = numbers(numbering, *((1, depth) for depth in (0, 1, 2, 1, 2, 0, 1, 2)))
    assert found == ["第一章", "1.1", "(a)", "1.2", "(b)", "第二章", "2.1", "(a)"]


def test_a_style_inherits_its_number_and_a_paragraph_can_switch_it_off():
    linked = level(1, "chineseCounting", "第%2条", '<w:pStyle w:val="Article"/>')
    blocks = [paragraph("甲。", style="Child"), paragraph("乙。", 0, style="Article")]
    styles = {"Article": ("Normal", 1), "Child": ("Article", None)}
    file = word_file(blocks, [definition(1, CHAPTERS, linked), instance(1, 1)], styles)
    assert parse_file(file).text == "第一条 甲。\n乙。"


def test_tracked_changes_are_read_as_accepted():
    deleted = "<w:del><w:r><w:delText>三</w:delText></w:r></w:del>"
    blocks = [
        paragraph(deleted, 1, 1, more="<w:rPr><w:del/></w:rPr>"),
        paragraph(f"{run('保存')}{deleted}<w:ins>{run('五')}</w:ins>{run('年。')}", 1, 1),
    ]
    found = parse_file(word_file(blocks, OUTLINE_NUMBERING))
    assert (found.text, found.warnings) == ("第一条 保存五年。", {"tracked_changes"})


@pytest.fixture
def parsed():
    """A file with a table of contents, a content control, hidden text, tables, a text box and a page header."""
    hidden, line_break = run("待定", "<w:vanish/>"), "<w:r><w:br/></w:r>"
    text_box = f"<w:r><w:pict><w:txbxContent>{paragraph('公平。')}</w:txbxContent></w:pict></w:r>"
    blocks = [
        paragraph("示例公约"),
        paragraph(f'<w:hyperlink w:anchor="_Toc1">{run("第一章 总则 1")}</w:hyperlink>'),
        f"<w:sdt><w:sdtContent>{paragraph('总则', 1)}</w:sdtContent></w:sdt>",
        paragraph(f"{run('守法。')}{hidden}{line_break}{run('会费：')}", 1, 1),
        table(["理事", "2000元"]),
        table(["第二条", "诚信。"]),
        paragraph(text_box),
    ]
    return parse_file(word_file(blocks, OUTLINE_NUMBERING, header="协会文件"))


def test_text_outside_ordinary_paragraphs_is_read_or_listed_as_left_out(parsed):
    assert [line for line in parsed.text.split("\n") if line] == [
        "示例公约",
        "// 第一章 总则 1",  # the table of contents is left out
        "第一章 总则",  # a content control
        "第一条 守法。",
        "会费：",  # after a line break
        "+ 理事 | 2000元",  # a table of data
        "第二条 诚信。",  # an article laid out as a table
        "公平。",  # a text box
        "// 待定",  # hidden text is left out
        "// 协会文件",  # the page header is left out
    ]


def test_the_title_is_the_first_paragraph_and_not_the_page_header(parsed):
    assert parsed.title == "示例公约"


def test_hidden_text_tables_and_text_boxes_cause_warnings(parsed):
    assert parsed.warnings == {"hidden_text", "tables", "text_boxes"}


@pytest.mark.parametrize(
    ("block", "warning"),
    [
        (paragraph(run("守法。", "<w:strike/>")), "struck_text"),
        (paragraph("守法。", 1), "unknown_numbering"),
    ],
)
def test_doubtful_text_is_read_with_a_warning(block, warning):
    found = parse_file(
        word_file([block], [definition(1, level(0, "hebrew1", "%1.")), instance(1, 1)])
    )
    assert found.text.endswith("守法。")
    assert found.warnings == {warning}


RAISED = '<w:vertAlign w:val="superscript"/>'
LOWERED = '<w:vertAlign w:val="subscript"/>'


@pytest.mark.parametrize(
    ("runs", "expected"),
    [
        (run("10") + run("4", RAISED) + run("CFU/g"), "10⁴CFU/g"),
        (run("10") + run("-6", RAISED), "10⁻⁶"),
        (run("10") + run("－１２", RAISED), "10⁻¹²"),
        (run("10") + f"<w:r><w:rPr>{RAISED}</w:rPr><w:noBreakHyphen/><w:t>6</w:t></w:r>", "10⁻⁶"),
        (run("SO") + run("2", LOWERED), "SO₂"),
        (run("10") + run("4", '<w:vertAlign w:val="baseline"/>'), "104"),
    ],
    ids=range(6),
)
def test_raised_and_lowered_digits_and_signs_keep_their_meaning(runs, expected):
    found = parse_file(word_file([paragraph(runs)]))

    assert (found.text, found.warnings) == (expected, set())


def test_an_exponent_in_a_formula_stays_raised():
    formula = f"<w:oMath><w:sSup><w:e>{run('10')}</w:e><w:sup>{run('4')}</w:sup></w:sSup></w:oMath>"

    assert parse_file(word_file([paragraph(formula)])).text == "10⁴"


@pytest.mark.parametrize(
    ("text", "format"), [("max", LOWERED), ("注", RAISED), ("4", '<w:position w:val="8"/>')]
)
def test_other_raised_or_lowered_text_is_read_with_a_warning(text, format):
    found = parse_file(word_file([paragraph(run("L") + run(text, format))]))

    assert (found.text, found.warnings) == (f"L{text}", {"raised_text"})
