"""The description of a document, and its two renderings: the page and the Word file."""

import re
from cProfile import Profile
from dataclasses import replace
from datetime import date
from io import BytesIO
from pstats import Stats
from zipfile import ZipFile
from zoneinfo import ZoneInfo

import pytest

from services.portal.documents.model import Annotations, Document, IssuerSignature, Paper
from services.portal.documents.office import enclosures, numbered, quoted
from services.portal.documents.word import file_name, word_file
from services.portal.views.documents.circulars import MAX_COPIES, copies_per_job
from services.portal.web.i18n import using_language
from services.portal.web.templating import environment
from shared.kernel.letter_text import DocumentLink, Paragraph, Table, letter_text
from tests.support.pages.documents import printed_text, read_word, squeezed

MARKUP = '<b>&amp; {{ 7*7 }} %(x)s </w:t> "=1+1"'
PLAIN = Document("通知", date(2027, 3, 1), [Paragraph("正文")])


def with_every_part(text):
    """Each part of the paper has its own number, followed by ``text``."""
    parts = (f"{number}{text}" for number in range(99))
    remark = next(parts)
    document = Document(
        label=next(parts),
        address=[next(parts)],
        letterhead=next(parts),
        number=next(parts),
        title=next(parts),
        unbroken=[text],
        day=date(2027, 3, 1),
        body=[
            Paragraph(next(parts), "heading"),
            Paragraph(next(parts), link=DocumentLink(text, "/zh/convention")),
            Table([(next(parts), next(parts))]),
            Table(headings=[next(parts)], rows=[[next(parts)]]),
            Paragraph(next(parts), "small"),
        ],
        enclosures=[Paragraph(next(parts))],
        issuer=IssuerSignature(next(parts), next(parts)),
        signers=[[next(parts)], [next(parts)]],
        note=next(parts),
    )
    annotations = Annotations(remark, heading=next(parts), notes=[next(parts), next(parts)])
    return Paper(replace(document, imprint=(next(parts), next(parts))), annotations)


def plain_paper(**changes):
    return Paper(replace(PLAIN, **changes))


def text_of_page(papers, language):
    template = environment(language, ZoneInfo("UTC")).get_template("documents/paper.html")
    return printed_text(f"<main>{''.join(map(template.module.paper, papers))}</main>")


def text_of_word_file(papers, language):
    return squeezed(read_word(word_file(papers, language)).text)


@pytest.mark.parametrize("rendered", [text_of_page, text_of_word_file])
@pytest.mark.parametrize("language", ["zh", "en"])
@pytest.mark.parametrize("text", ["甲", MARKUP])
def test_page_and_word_file_show_every_part_as_text(rendered, language, text):
    papers = [with_every_part(text), plain_paper(heading="协会", number="1号")]

    expected = "".join(f"{number}{text}" for number in range(24)) + "协会通知1号正文"
    assert rendered(papers, language) == squeezed(expected)


@pytest.mark.parametrize("rendered", [text_of_page, text_of_word_file])
def test_urgent_notes_stand_between_the_title_and_the_body(rendered):
    notes = Annotations(heading="附注", notes=["期限已改"], are_above_body=True)

    assert rendered([Paper(PLAIN, notes)], "zh") == "通知附注期限已改正文"


@pytest.mark.parametrize("rendered", [text_of_page, text_of_word_file])
def test_a_paper_without_notes_has_no_heading_for_them(rendered):
    assert rendered([Paper(PLAIN, Annotations(heading="附注"))], "zh") == "通知正文"


def body_xml(papers, language):
    xml = ZipFile(BytesIO(word_file(papers, language))).read("word/document.xml").decode()
    return xml.partition("<w:body>")[2].partition("<w:sectPr")[0]


@pytest.mark.parametrize("language", ["zh", "en"])
def test_a_document_looks_the_same_alone_and_among_others(language):
    """The same texts recur with other styles, neighbours and column widths."""
    letter = with_every_part("长" * 25)
    table = Table([("单位", "甲")])
    papers = [
        letter,
        Paper(replace(letter.document, address=["示例路2号"])),
        letter,
        plain_paper(body=[Paragraph("正文"), table]),
        plain_paper(body=[Paragraph("正文", "small"), replace(table, is_list=True)]),
        plain_paper(body=[Table([("单位", "乙")]), Paragraph("正文")]),
    ]
    page_break = "<w:pageBreakBefore/>"

    together = body_xml(papers, language)

    alone = "".join(body_xml([paper], language) for paper in papers)
    assert together.replace(page_break, "") == alone
    assert together.count(page_break) == len(papers) - 1, "only the page breaks between them differ"


def test_the_paragraphs_and_tables_that_copies_share_are_built_once():
    slip = plain_paper(body=[Paragraph("正文"), Table([("单位", "")])])

    with Profile() as profile:
        word_file([slip] * 10, "zh")

    calls = Stats(profile).get_stats_profile().func_profiles
    assert calls["add_row"].ncalls == "1"
    assert calls["_new_paragraph"].ncalls == "3", "the title, the text and the gap after the table"


def test_the_rows_of_a_list_are_copied_instead_of_built() -> None:
    members = Table(
        [(str(number), "甲公司") for number in range(50)], ("序号", "单位"), is_list=True
    )
    bulletin = Paper(Document("公告", date(2027, 1, 4), [members]))

    with Profile() as profile:
        word_file([bulletin], "zh")

    calls = Stats(profile).get_stats_profile().func_profiles
    assert calls["add_row"].ncalls == "2", "the headings, and a blank row"


def test_a_word_file_has_a4_pages_with_numbers_and_names_no_author():
    file = read_word(word_file([Paper(PLAIN)], "zh"))
    assert '<w:pgSz w:w="11906" w:h="16838"/>' in file.source
    assert file.footer == "— 1 —" * 2
    assert (file.properties["title"], file.properties["created"]) == (
        "通知",
        "2027-03-01T00:00:00Z",
    )
    assert not any(file.properties[name] for name in ("creator", "lastModifiedBy", "description"))
    assert read_word(word_file([plain_paper(address=["示例路1号"])], "zh")).footer == ""


def test_characters_that_word_or_a_file_system_rejects_are_left_out():
    document = replace(
        PLAIN, title='甲\x0b/乙:"' + "长" * 300, number="A/1", body=[Paragraph("正\x00文\ufffe")]
    )
    assert read_word(word_file([Paper(document)], "zh")).lines[-1] == "正文"
    name = file_name(document)
    assert name.startswith("A-1 甲-乙-长")
    assert len(name.encode()) < 255


def test_a_letter_has_a_salutation_headings_and_paragraphs():
    text = "各会员单位：\n\n一、时间：\n　　3月15日\n二、请各单位准时参加。\nPlease ask 王磊 for details"

    with using_language("zh"):
        assert [(paragraph.style, paragraph.language) for paragraph in letter_text(text)] == [
            ("flush", "zh"),
            ("heading", "zh"),
            ("text", "zh"),
            ("text", "zh"),
            ("text", ""),
        ]


def test_chinese_headings_have_chinese_numerals_below_one_hundred():
    with using_language("zh"):
        assert [numbered(n, "")[:-1] for n in (1, 10, 11, 20, 99, 100)] == [
            "一",
            "十",
            "十一",
            "二十",
            "九十九",
            "100",
        ]


def test_a_longer_circular_has_fewer_copies_in_a_print_job():
    assert copies_per_job([PLAIN]) == MAX_COPIES
    assert copies_per_job([replace(PLAIN, body=[Paragraph("长" * 28_000)])]) == 14
    assert copies_per_job([replace(PLAIN, body=[Paragraph("行")] * 25_000)]) == 1


def test_pasted_rows_become_a_table():
    text = "会议日程如下：\n时间\t内容\t地点\n9:00\t签到\n9:30\t选举\t三楼\n\t请准时参加。"
    with using_language("zh"):
        before, table, after = letter_text(text)
    assert (before.style, after.text) == ("text", "请准时参加。")
    assert [table.headings, *table.rows] == [
        ["时间", "内容", "地点"],
        ["9:00", "签到", ""],
        ["9:30", "选举", "三楼"],
    ]


def test_a_table_keeps_its_salutation_and_its_rows_with_one_cell():
    with using_language("zh"):
        first, table = letter_text("各会员单位：\n时间\t内容\n上午\t\n\t签到\n1.\t选举\n散会\t")
    assert first.style == "flush"
    assert table.rows == [["上午", ""], ["", "签到"], ["1.", "选举"], ["散会", ""]]


def test_a_list_from_word_is_not_a_table():
    with using_language("zh"):
        blocks = letter_text("1.\t签到\n（二）\t选举\n•\t合影\n•\t散会")
    assert [type(one) for one in blocks] == [Paragraph] * 4


def test_a_long_part_of_a_title_does_not_break_the_names_in_word():
    title = "长" * 38 + "云川市协会的通知"
    file = read_word(word_file([plain_paper(title=title, unbroken=["云川市协会"])], "zh"))
    assert "<w:br/><w:t>云川市协会的通知" in file.source


def test_a_title_breaks_around_names_and_other_titles():
    document = replace(
        PLAIN, title="云川市协会关于修订《自律公约》的通知", unbroken=["云川市协会", ""]
    )
    assert document.title_parts == ["云川市协会", "关于修订", "《自律公约》", "的通知"]
    with using_language("zh"):
        assert quoted("关于修订《自律公约》的通知") == "《关于修订〈自律公约〉的通知》"


def test_attachments_are_listed_without_their_file_extension():
    with using_language("zh"):
        listed = enclosures([DocumentLink("交通指南.PDF", ""), DocumentLink("章程 V1.2", "")])
    assert [one.text.strip() for one in listed] == ["附件：1. 交通指南", "2. 章程 V1.2"]


def test_an_attachment_whose_name_has_its_number_is_numbered_once():
    with using_language("zh"):
        listed = enclosures([DocumentLink("附件1：议程.pdf", ""), DocumentLink("附件3：地图", "")])
    assert [line.text.strip() for line in listed] == ["附件：1. 议程", "2. 附件3：地图"]


def test_a_word_file_is_in_the_current_mode_and_has_its_imprint_at_the_foot():
    content = word_file([plain_paper(imprint=("秘书处", "印发"))], "zh")
    settings = ZipFile(BytesIO(content)).read("word/settings.xml").decode()
    assert re.findall(r'"compatibilityMode"[^>]*w:val="(\d+)"', settings) == ["15"]
    assert re.findall(r'<w:themeFontLang[^>]*w:eastAsia="([\w-]+)"', settings) == ["zh-CN"]
    parts = ZipFile(BytesIO(content))
    assert b'w:yAlign="bottom"' in parts.read("word/document.xml") + parts.read("word/styles.xml")
