"""PDF files, and the errors for files that cannot be read."""

import io
import zlib
from zipfile import ZipFile

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from pypdf import PdfWriter
from pypdf.generic import DictionaryObject, NameObject, NumberObject, StreamObject

from services.amendments.text_import.domain.extraction import Extraction
from services.amendments.text_import.domain.pdf_layout import PdfPage, PrintedRow, read_pages
from services.amendments.text_import.errors import TextFileUnreadable
from services.amendments.text_import.usecases.files import parse_file
from tests.support.amendments.published_texts import CORRECT_PDF_TEXT
from tests.support.amendments.text_parsing import mark_page
from tests.support.amendments.word_files import OUTLINE_NUMBERING, paragraph, word_file
from tests.support.data import DATA

PDF = (DATA / "conventions" / "libreoffice.pdf").read_bytes()
STAMPED = (DATA / "conventions" / "stamped.pdf").read_bytes()
HEADER = "\n// 示例茶叶协会文件"
OLD_FORMAT = b"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"


def changed_pdf(change):
    writer, file = PdfWriter(clone_from=io.BytesIO(PDF)), io.BytesIO()
    change(writer)
    writer.write(file)
    return file.getvalue()


def zipped(parts):
    file = io.BytesIO()
    with ZipFile(file, "w") as archive:
        for name, content in parts.items():
            archive.writestr(name, content)
    return file.getvalue()


def page(*lines):
    """Each line is its text and its indent in characters."""
    return PdfPage(
        [PrintedRow(text, 70 + 16 * x, 700 - 29 * n, 16) for n, (text, x) in enumerate(lines)]
    )


@pytest.fixture(scope="module")
def word_parts():
    with ZipFile(io.BytesIO(word_file([paragraph("守法。", 1, 1)], OUTLINE_NUMBERING))) as archive:
        needed = (
            "_rels/.rels",
            "word/_rels/document.xml.rels",
            "word/document.xml",
            "word/numbering.xml",
        )
        return {name: archive.read(name) for name in needed} | {"word/styles.xml": b"<styles/>"}


def test_a_pdf_from_chromium_has_its_paragraphs_and_no_radicals():
    found = parse_file((DATA / "conventions" / "chromium.pdf").read_bytes())
    assert (found.text, found.title) == (CORRECT_PDF_TEXT + HEADER, "示例茶叶行业自律公约")


def test_quotation_marks_that_are_drawn_separately_return_to_their_place():
    assert (
        parse_file(PDF).text
        == f"{CORRECT_PDF_TEXT}第九条 本公约所称“茶叶”，不包括“代用茶”。\n{HEADER}"
    )


def test_an_intact_pdf_with_embedded_fonts_is_not_called_repaired():
    assert parse_file(PDF).warnings == {"pdf_paragraphs"}


def test_only_an_indent_starts_a_paragraph():
    lines = [
        ("第一条 成员单位应当如实标注产地，遵守", 2),
        ("第二条的规定，并且保存进货和销售的记录。", 0),
    ]
    lines += [("记录应当真实。", 0), ("违反规定的，予以通报。", 2), ("第 二 条 保 存 2 年。", 2)]
    assert read_pages([page(*lines)]).text.split("\n") == [
        "第一条 成员单位应当如实标注产地，遵守第二条的规定，并且保存进货和销售的记录。记录应当真实。",
        "违反规定的，予以通报。",
        "第二条 保存2年。",
    ]


def test_a_page_without_text_blocks_the_import_until_somebody_decides():
    found = parse_file(changed_pdf(lambda pdf: pdf.insert_blank_page(index=1)))
    marked, doubts = mark_page(found.text)
    assert "pages_without_text" in found.warnings
    assert any("page 2" in marked.split("\n")[line - 1] for line in doubts)


def test_a_scan_and_a_garbled_text_layer_are_refused():
    stamp = PdfPage([PrintedRow("扫描全能王 创建", 400, 20, 9)], has_graphics=True)
    assert read_pages([stamp]) == read_pages([stamp] * 3) == "scan"
    assert read_pages([page(("\ue021\x03\ue044" * 9, 0))]) == "garbled"
    assert read_pages([page(*[(f"犐狀狋犲狉ঈ௹{n}" * 5, 0) for n in range(9)])]) == "garbled"


def test_only_a_password_for_opening_is_an_obstacle():
    assert parse_file(changed_pdf(lambda pdf: pdf.encrypt("secret"))) == "password"
    assert parse_file(changed_pdf(lambda pdf: pdf.encrypt("", "owner"))) == parse_file(PDF)


@pytest.mark.parametrize(
    ("file", "reason"),
    [
        (OLD_FORMAT, "old_word_file"),
        (OLD_FORMAT + "EncryptedPackage".encode("utf-16-le"), "password"),
        (b"\xff\xd8\xff\xe0", "picture"),
        (b"\0\0\0\x18ftypmif1", "picture"),
        (b"{\\rtf1", "other_format"),
        (zipped({"OFD.xml": "<a/>"}), "other_format"),
        (PDF[:-5000], "damaged"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_a_format_is_recognized_by_its_content(file, reason):
    assert parse_file(file) == reason


def damaged(data, draw):
    start = draw(st.integers(0, len(data) - 1))
    length = draw(st.sampled_from([1, 8, 500, len(data)]))
    return data[:start] + draw(st.binary(max_size=8)) + data[start + length :]


def assert_text_or_clear_error(file):
    found = parse_file(file)
    if isinstance(found, Extraction):
        assert found.text.encode()
    else:
        assert found in TextFileUnreadable.reasons
    return found


@settings(max_examples=40)
@given(st.data())
def test_a_damaged_word_file_gives_its_whole_text_or_an_error(word_parts, data):
    found = assert_text_or_clear_error(damaged(zipped(word_parts), data.draw))
    assert not isinstance(found, Extraction) or found.text == "第一条 守法。"


@settings(max_examples=40)
@given(st.data())
def test_damaged_xml_in_a_word_file_gives_a_text_or_an_error(word_parts, data):
    name = data.draw(st.sampled_from(sorted(word_parts)))
    assert_text_or_clear_error(zipped(word_parts | {name: damaged(word_parts[name], data.draw)}))


@settings(max_examples=20)
@given(st.data())
def test_a_damaged_pdf_gives_an_error_or_a_text_that_hides_no_loss(data):
    found = assert_text_or_clear_error(damaged(PDF, data.draw))
    if isinstance(found, Extraction) and not {"pages_without_text", "repaired"} & found.warnings:
        assert found == parse_file(PDF)


def test_a_full_line_that_ends_with_a_semicolon_goes_on():
    file = (DATA / "conventions" / "semicolon-at-line-end.pdf").read_bytes()
    (article,) = (line for line in parse_file(file).text.splitlines() if "第二条" in line)
    assert "；逾期不改正的" in article


def test_a_stamped_pdf_has_the_same_text_as_without_the_stamp():
    assert parse_file(STAMPED).text == parse_file(PDF).text


@pytest.mark.parametrize("content", [b"/Fx1 Do", b"/Missing Do", b"BT (cut off"])
def test_a_broken_stamp_only_causes_a_warning(content):
    writer = PdfWriter(clone_from=io.BytesIO(STAMPED))
    for stamped in writer.pages:
        stamp = stamped["/Resources"]["/XObject"]["/Fx1"]
        stamp.set_data(content)
        stamp["/Resources"].update(stamped["/Resources"])
    file = io.BytesIO()
    writer.write(file)

    found = parse_file(file.getvalue())
    assert "所称“茶叶”，不包括“代用茶”。" in found.text
    assert "repaired" in found.warnings


def drawn_pdf(operators):
    """Return a file of one page that draws text in Helvetica with these operators."""
    font = {"/Type": "/Font", "/Subtype": "/Type1", "/BaseFont": "/Helvetica"}
    font = DictionaryObject({NameObject(key): NameObject(value) for key, value in font.items()})
    content = StreamObject()
    content.set_data(f"BT /F1 10 Tf {operators} ET".encode())

    writer, file = PdfWriter(), io.BytesIO()
    blank = writer.add_blank_page(595, 842)
    fonts = DictionaryObject({NameObject("/F1"): font})
    blank[NameObject("/Resources")] = DictionaryObject({NameObject("/Font"): fonts})
    blank.replace_contents(content)
    writer.write(file)
    return file.getvalue()


@pytest.mark.parametrize(
    "line",
    [
        "[(Dues) -333 (are) -333 (payable) -333 (in) -333 (March.)] TJ",
        "[(Dues) -222 (are) -500 (pa) 28 (yable) -250 (in) -333 (March.)] TJ",
        "[(Dues) -333 (are)] TJ 45 0 Td [(payable) -333 (in) -333 (March.)] TJ",
        "[(Dues are payable in March.)] TJ",
    ],
)
@pytest.mark.parametrize("new_text_object", ["ET BT", ""])
def test_gaps_between_english_words_are_spaces_beside_a_margin_number(line, new_text_object):
    file = drawn_pdf(f"1 0 0 1 100 700 Tm {line} {new_text_object} 1 0 0 1 70 700 Tm (12) Tj")

    assert parse_file(file).text == "12 Dues are payable in March."


def test_changed_words_in_a_compressed_page_are_refused_because_of_its_checksum():
    page = b"BT /F1 10 Tf 100 700 Td (Dues are 100 a year.) Tj ET"
    stored = zlib.compress(page, level=0)  # leaves the words readable, so that one can be changed
    writer, file = PdfWriter(clone_from=io.BytesIO(drawn_pdf(""))), io.BytesIO()
    content = StreamObject()
    content.set_data(stored)
    content[NameObject("/Filter")] = NameObject("/FlateDecode")
    writer.pages[0].replace_contents(content)
    writer.write(file)
    assert parse_file(file.getvalue()).text == "Dues are 100 a year."

    assert parse_file(file.getvalue().replace(b"are 100", b"are 900")) == "damaged"


def test_a_gap_that_holds_a_character_is_no_space():
    line = "1 0 0 1 100 700 Tm [(A member) -500 (s dues are payable.)] TJ ET BT"
    margin_number = "ET BT 1 0 0 1 70 700 Tm (12) Tj"

    found = parse_file(drawn_pdf(f"{line} 1 0 0 1 141 700 Tm (-) Tj {margin_number}"))

    assert found.text == "12 A member-s dues are payable."


@pytest.mark.parametrize(
    ("operators", "text"),
    [
        ("100 700 Td [(The dues are 30) 10000 (12)] TJ", "12 The dues are 30"),
        ("300 700 Td [(12) 21000 (30 days are allowed)] TJ", "30 days are allowed 12"),
    ],
    ids=["left", "right"],
)
def test_a_step_back_keeps_a_margin_number_apart_from_the_text(operators, text):
    assert parse_file(drawn_pdf(operators)).text == text


@pytest.mark.parametrize(
    ("spacing", "width"),
    [("", 62.2), ("-1 Tc", 48.2), ("-2 Tw", 58.2), ("70 Tz", 43.5), ("q 9 Tc Q", 62.2)],
)
def test_an_exponent_stays_with_its_number_after_narrow_letters(spacing, width):
    file = drawn_pdf(
        f"{spacing} 100 700 Td [(The limit is) -333 (10)] TJ"
        f" /F1 7 Tf {width} 3.6 Td (4) Tj /F1 10 Tf 3.9 -3.6 Td [-333 (in tea.)] TJ"
    )

    assert parse_file(file).text == "The limit is 10⁴ in tea."


def with_content(change):
    """Return a file of one line beside a margin number, after ``change`` has got its page and content stream."""
    file = drawn_pdf("100 700 Td (Dues are payable.) Tj -30 0 Td (12) Tj")
    writer, changed = PdfWriter(clone_from=io.BytesIO(file)), io.BytesIO()
    change(writer.pages[0], writer.pages[0]["/Contents"])
    writer.write(changed)
    return changed.getvalue()


def test_a_form_without_resources_uses_the_fonts_of_its_page():
    def move_into_form(page, content):
        form = StreamObject()
        form.set_data(content.get_data())
        form[NameObject("/Subtype")] = NameObject("/Form")
        page["/Resources"][NameObject("/XObject")] = DictionaryObject({NameObject("/Fx1"): form})
        content.set_data(b"/Fx1 Do")

    found = parse_file(with_content(move_into_form))

    assert found == Extraction("12 Dues are payable.", frozenset({"pdf_paragraphs"}))


def test_compressed_data_that_ends_within_a_row_is_damaged():
    def cut_short(_page, content):
        content.set_data(zlib.compress(b"\0" + content.get_data() + b" "))
        parameters = {"/Predictor": 12, "/Columns": 80}
        content[NameObject("/Filter")] = NameObject("/FlateDecode")
        content[NameObject("/DecodeParms")] = DictionaryObject(
            {NameObject(key): NumberObject(value) for key, value in parameters.items()}
        )

    assert parse_file(with_content(cut_short)) == "damaged"


def limit_with(text, *, size=6.5, x=161.7, y=703.5):
    """Return the operators for a sentence that has ``text`` after the number 10, each part in its own text object."""
    return (
        "1 0 0 1 100 700 Tm (The limit is 10) Tj ET"
        f" BT /F1 {size} Tf 1 0 0 1 {x} {y} Tm ({text}) Tj ET"
        f" BT /F1 10 Tf 1 0 0 1 {x + 3.6} 700 Tm (/g.) Tj"
    )


NEW_FONT_SIZE = (
    "100 700 Td (The limit is 10) Tj /F1 6.5 Tf 61.7 3.5 Td (4) Tj /F1 10 Tf 3.6 -3.5 Td (/g.) Tj"
)
SCALED_FONT = (
    "1 0 0 1 100 700 Tm (The limit is 10) Tj .65 0 0 .65 161.7 703.5 Tm (4) Tj"
    " 1 0 0 1 165.3 700 Tm (/g.) Tj"
)


@pytest.mark.parametrize(
    ("operators", "number"),
    [
        (limit_with("4"), "10⁴"),
        (NEW_FONT_SIZE, "10⁴"),
        (SCALED_FONT, "10⁴"),
        (limit_with("-6"), "10⁻⁶"),
        (limit_with("2", y=699), "10₂"),
        (limit_with("4", y=700), "104"),
    ],
    ids=["text objects", "font size", "scaled font", "sign", "index", "on the baseline"],
)
def test_small_digits_off_the_baseline_are_exponents_and_indexes(operators, number):
    found = parse_file(drawn_pdf(operators))

    assert (found.text, found.warnings) == (f"The limit is {number}/g.", {"pdf_paragraphs"})


@pytest.mark.parametrize(
    "operators",
    [
        limit_with("th"),
        limit_with("4", size=10),
        limit_with("4", x=300),
        "100 700 Td (The dues are) Tj /F1 8 Tf 90 2 Td (3) Tj 4.4 0 Td (0) Tj",
        "1 0 0 1 100 700 Tm (The limit is 10) Tj 3 Ts (4) Tj",
    ],
    ids=["letters", "full size", "next cell", "next cell, digit by digit", "text rise"],
)
def test_other_text_off_the_baseline_is_read_with_a_warning(operators):
    found = parse_file(drawn_pdf(operators))

    assert found.text.isascii()
    assert "raised_text" in found.warnings


def test_the_uneven_lines_of_a_recognized_scan_have_no_exponents():
    assert "104/g" in parse_file(drawn_pdf(f"3 Tr {limit_with('4')}")).text
