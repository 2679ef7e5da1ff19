"""Draws the specimen of a business licence that the example's applicants attach."""

from io import BytesIO
from typing import Any

from pypdf import PdfWriter
from pypdf.generic import ContentStream, DictionaryObject, NameObject, StreamObject

WIDTH, HEIGHT = 842, 595
"""A4 in landscape, in points."""

BLACK, GREY, RED, PALE_RED = "0 0 0", "0.4 0.4 0.4", "0.7 0.1 0.1", "0.98 0.88 0.88"

_FONTS = b"""<< /Font <<
    /Latin << /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding >>
    /Chinese << /Type /Font /Subtype /Type0 /BaseFont /STSong-Light /Encoding /UniGB-UCS2-H /DescendantFonts [<<
        /Type /Font /Subtype /CIDFontType0 /BaseFont /STSong-Light
        /CIDSystemInfo << /Registry (Adobe) /Ordering (GB1) /Supplement 2 >>
        /FontDescriptor << /Type /FontDescriptor /FontName /STSong-Light /Flags 6 /FontBBox [-25 -254 1000 880]
            /ItalicAngle 0 /Ascent 880 /Descent -120 /CapHeight 880 /StemV 93 >>
    >>] >>
>> >>"""
"""Standard fonts that the PDF viewer supplies, so that the server needs none."""


def business_licence(application: dict[str, Any]) -> bytes:
    """Return a PDF file that stands for the scan of an applicant's business licence."""
    particulars = application["particulars"]
    facts = (
        ("名称", "Name", particulars["legal_name_zh"]),
        ("英文名称", "English name", particulars["legal_name_en"]),
        ("统一社会信用代码", "Unified social credit code", application["identifier"]),
        ("法定代表人", "Legal representative", particulars["legal_representative"]),
        ("经营范围", "Scope of business", "互联网信息服务；软件开发"),
    )

    drawing = [
        f"{RED} RG 3 w 30 30 {WIDTH - 60} {HEIGHT - 60} re S",
        f"1 w 38 38 {WIDTH - 76} {HEIGHT - 76} re S",
        "q 0.94 0.34 -0.34 0.94 0 0 cm",  # rotates the watermark by 20 degrees
        _text("SPECIMEN", x=200, y=70, size=120, colour=PALE_RED),
        "Q",
        _text("营业执照（样本）", x=270, y=480, size=40),
        _text("Business licence (specimen)", x=308, y=448, size=18, colour=GREY),
        _text("示例，并非真实证件", x=110, y=84, size=16, colour=RED),
        _text("An example, not a real document", x=110, y=64, size=12, colour=RED),
    ]
    for row, (chinese, english, value) in enumerate(facts):
        y = 380 - 56 * row
        drawing.append(_text(chinese, x=110, y=y, size=16))
        drawing.append(_text(english, x=110, y=y - 17, size=11, colour=GREY))
        drawing.append(_text(value, x=300, y=y, size=16))

    return _as_pdf("\n".join(drawing))


def _text(words: str, *, x: int, y: int, size: int, colour: str = BLACK) -> str:
    font, encoding = ("Latin", "ascii") if words.isascii() else ("Chinese", "utf-16-be")
    return f"BT {colour} rg /{font} {size} Tf {x} {y} Td <{words.encode(encoding).hex()}> Tj ET"


def _as_pdf(drawing: str) -> bytes:
    content = StreamObject()
    content.set_data(drawing.encode())

    writer = PdfWriter()
    page = writer.add_blank_page(WIDTH, HEIGHT)
    page[NameObject("/Resources")] = DictionaryObject.read_from_stream(BytesIO(_FONTS), None)
    page.replace_contents(ContentStream(content, writer))

    file = BytesIO()
    writer.write(file)
    return file.getvalue()
