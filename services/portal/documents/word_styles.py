"""The blank Word file that documents are written into: A4 with the margins and fonts of GB/T 9704.

All formatting is in named styles, so that an office can change the look of a whole file at once.
"""

from functools import cache
from io import BytesIO

import docx
from docx.enum.style import WD_STYLE_TYPE
from docx.enum.text import WD_ALIGN_PARAGRAPH, WD_TAB_ALIGNMENT
from docx.oxml import OxmlElement
from docx.oxml.ns import qn
from docx.oxml.xmlchemy import BaseOxmlElement
from docx.shared import Mm, Pt, RGBColor
from docx.styles.style import ParagraphStyle
from docx.styles.styles import Styles
from docx.text.paragraph import Paragraph

TYPE_WIDTH = Mm(156)
LETTERHEAD_SIZE = {"zh": 42, "en": 22}
"""The font size of the letterhead, in points."""

TITLE_LENGTH = 20
"""The number of Chinese characters that fit on one line of a title."""

RED = "D7000F"
_KEPT_STYLES = ("Normal", "Default Paragraph Font", "Normal Table", "No List", "Table Grid")

# Word rejects a file whose properties are not in the order of the schema.
_AFTER_BORDERS = ("w:shd", "w:tabs", "w:spacing", "w:ind", "w:jc", "w:outlineLvl")
_AFTER_SCALE = ("w:kern", "w:position", "w:sz", "w:szCs", "w:lang")


def element(tag: str, **attributes: object) -> BaseOxmlElement:
    """Create an element for a feature that python-docx has no method for."""
    created: BaseOxmlElement = OxmlElement(tag)
    for name, value in attributes.items():
        created.set(qn(f"w:{name}"), str(value))
    return created


def add_character_property(properties: BaseOxmlElement, tag: str, value: int) -> None:
    """Add ``w:spacing`` or ``w:w`` (the width in percent) to the properties of a run."""
    properties.insert_element_before(element(tag, val=value), *_AFTER_SCALE)


def move_to_foot_of_page(paragraph: Paragraph) -> None:
    """Put a paragraph into a frame. LibreOffice ignores a frame that is part of a style."""
    frame = element(
        "w:framePr",
        w=TYPE_WIDTH.twips,
        wrap="notBeside",
        hAnchor="margin",
        vAnchor="margin",
        yAlign="bottom",
    )
    paragraph.paragraph_format.element.pPr.insert_element_before(
        frame, "w:widowControl", "w:pBdr", *_AFTER_BORDERS
    )


def _use_current_word(settings: BaseOxmlElement) -> None:
    """Turn off compatibility mode, and select Chinese.

    python-docx's template is for Word 2010, with Japanese as its East Asian language.
    """
    for mode in settings.xpath("//w:compatSetting[@w:name='compatibilityMode']"):
        mode.set(qn("w:val"), "15")
    for languages in settings.xpath("w:themeFontLang"):
        languages.set(qn("w:eastAsia"), "zh-CN")


@cache
def blank_file(language: str) -> bytes:
    """Return an empty Word file with the page layout and the styles for ``language``."""
    file = docx.Document()
    for style in list(file.styles):
        if style.name not in _KEPT_STYLES:
            style.delete()
    _use_current_word(file.settings.element)

    section = file.sections[0]
    section.page_width = Mm(210)
    section.page_height = Mm(297)
    section.top_margin = Mm(37)
    section.bottom_margin = Mm(35)
    section.left_margin = Mm(28)
    section.right_margin = Mm(26)
    section.footer_distance = Mm(24)

    _Styles(file.styles, language).define()

    saved = BytesIO()
    file.save(saved)
    return saved.getvalue()


class _Styles:
    """A builder of the named paragraph styles for one language."""

    def __init__(self, styles: Styles, language: str) -> None:
        self._styles = styles
        self._language = language
        self._is_chinese = language == "zh"
        self._font_size: float = 16 if self._is_chinese else 11.5
        self._line_height: float = 28.95 if self._is_chinese else 17

    def define(self) -> None:
        self._define_text_styles()
        self._define_opening_styles()
        self._define_closing_styles()

    def _add(
        self,
        name: str,
        *,
        scale: float = 1,
        font: str = "",
        align: WD_ALIGN_PARAGRAPH = WD_ALIGN_PARAGRAPH.LEFT,
        before: float = 0,
        after: float = 0,
    ) -> ParagraphStyle:
        """Add a style. ``before`` and ``after`` are in lines, and ``scale`` is relative to the text's size."""
        is_builtin = name in ("Body Text", "Title", "Heading 1", "Footer")
        style: ParagraphStyle = self._styles.add_style(name, WD_STYLE_TYPE.PARAGRAPH, is_builtin)  # type: ignore[no-untyped-call]  # python-docx does not annotate it
        style.base_style = self._styles["Normal"]
        style.quick_style = True
        style.font.size = Pt(round(2 * self._font_size * scale) / 2)
        if font:
            _set_fonts(style, font)

        layout = style.paragraph_format
        layout.alignment = align
        layout.line_spacing = Pt(self._line_height * (1.15 if scale > 1 else scale))
        layout.space_before = Pt(before * self._line_height)
        layout.space_after = Pt(after * self._line_height)
        return style

    def _define_text_styles(self) -> None:
        normal = self._styles["Normal"]
        _set_fonts(normal, "仿宋")
        normal.font.size = Pt(self._font_size)
        normal.element.rPr.append(element("w:lang", val="en-GB", eastAsia="zh-CN"))
        normal.paragraph_format.space_after = Pt(0)
        normal.paragraph_format.line_spacing = Pt(self._line_height)
        normal.paragraph_format.widow_control = True

        gap = 0 if self._is_chinese else 0.45
        text = self._add("Body Text", after=gap)
        heading = self._add("Heading 1", font="黑体", before=gap)
        heading.paragraph_format.keep_with_next = True
        heading.font.bold = not self._is_chinese
        self._add("Flush Text", after=gap)
        enclosure = self._add("Enclosure")

        if self._is_chinese:
            add_character_property(normal.element.rPr, "w:spacing", -5)  # 28 characters a line
            text.paragraph_format.alignment = WD_ALIGN_PARAGRAPH.JUSTIFY
            text.paragraph_format.first_line_indent = Pt(2 * self._font_size)
            heading.paragraph_format.first_line_indent = Pt(2 * self._font_size)
            enclosure.paragraph_format.left_indent = Pt(2 * self._font_size)

        cell = self._add("Table Text", scale=0.875, before=0.2, after=0.2)
        cell.paragraph_format.line_spacing = Pt(self._font_size * 1.25)
        self._add("Small Text", scale=0.8).paragraph_format.line_spacing = Pt(
            self._font_size * 1.25
        )
        self._add("Gap").paragraph_format.line_spacing = Pt(self._line_height / 2)

    def _define_opening_styles(self) -> None:
        centre = WD_ALIGN_PARAGRAPH.CENTER
        is_chinese = self._is_chinese
        self._add("Address", scale=0.875).paragraph_format.line_spacing = Pt(self._font_size * 1.25)
        self._add("Remark", font="黑体", align=WD_ALIGN_PARAGRAPH.RIGHT).font.bold = not is_chinese
        self._add("Label", font="黑体")

        letterhead = self._add("Letterhead", font="宋体", align=centre, after=1)
        size = LETTERHEAD_SIZE[self._language]
        letterhead.font.size = Pt(size)
        letterhead.paragraph_format.line_spacing = Pt(size * 1.3)
        letterhead.font.bold = True
        letterhead.font.color.rgb = RGBColor.from_string(RED)
        number_line = self._add("Letterhead Number", align=centre, after=1)
        _add_borders(number_line, colour=RED, eighths_of_point=12, sides=["bottom"])

        self._add("Issuer", scale=1.125, font="宋体", align=centre).font.bold = True
        self._add("Title", scale=1.375, font="宋体", align=centre, after=0.7).font.bold = True
        self._add("Number", align=centre, after=0.7)

    def _define_closing_styles(self) -> None:
        signature = self._add("Signature Line", align=WD_ALIGN_PARAGRAPH.RIGHT)
        signature.paragraph_format.right_indent = Pt(2 * self._font_size)
        self._add("Signing Space", before=0.6)

        note = self._add("Later Note", scale=0.8, font="黑体")
        note.paragraph_format.line_spacing = Pt(self._font_size * 1.25)
        sides = ["top", "left", "bottom", "right"]
        _add_borders(note, colour="000000", eighths_of_point=6, sides=sides)

        imprint = self._add("Imprint", scale=0.875)
        imprint.paragraph_format.tab_stops.add_tab_stop(TYPE_WIDTH, WD_TAB_ALIGNMENT.RIGHT)
        _add_borders(imprint, colour="000000", eighths_of_point=8, sides=["top", "bottom"])
        self._add("Anchor").paragraph_format.line_spacing = Pt(1)
        self._add("Footer", scale=0.875, font="宋体")


def _set_fonts(style: ParagraphStyle, chinese: str) -> None:
    style.font.name = "Times New Roman"
    style.element.rPr.rFonts.set(qn("w:eastAsia"), chinese)


def _add_borders(
    style: ParagraphStyle, *, colour: str, eighths_of_point: int, sides: list[str]
) -> None:
    borders = element("w:pBdr")
    for side in sides:
        borders.append(
            element(f"w:{side}", val="single", sz=eighths_of_point, space=3, color=colour)
        )
    style.element.pPr.insert_element_before(borders, *_AFTER_BORDERS)
