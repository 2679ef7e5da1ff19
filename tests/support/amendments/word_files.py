"""Builds Word files with automatic numbering, for tests of the convention's import."""

import io

import docx
from docx.enum.style import WD_STYLE_TYPE
from docx.oxml import parse_xml
from docx.oxml.ns import nsdecls


def element(xml):
    """Parse XML whose root element lacks the declaration of the namespace."""
    return parse_xml(xml.replace(">", f" {nsdecls('w')}>", 1))


def level(depth, format, pattern, more="", start=1):
    return (
        f'<w:lvl w:ilvl="{depth}"><w:start w:val="{start}"/><w:numFmt w:val="{format}"/>{more}'
        f'<w:lvlText w:val="{pattern}"/></w:lvl>'
    )


def definition(id, *levels):
    return f'<w:abstractNum w:abstractNumId="{id}">{"".join(levels)}</w:abstractNum>'


def instance(id, definition_id, overrides=""):
    return f'<w:num w:numId="{id}"><w:abstractNumId w:val="{definition_id}"/>{overrides}</w:num>'


def run(text, properties=""):
    return f'<w:r><w:rPr>{properties}</w:rPr><w:t xml:space="preserve">{text}</w:t></w:r>'


def paragraph(content, list_id=None, depth=0, style=None, more=""):
    """``content`` is text, or the XML of runs."""
    styled = f'<w:pStyle w:val="{style}"/>' if style else ""
    number = f'<w:numPr><w:ilvl w:val="{depth}"/><w:numId w:val="{list_id}"/></w:numPr>'
    runs = content if content.startswith("<") else run(content)
    return f"<w:p><w:pPr>{styled}{'' if list_id is None else number}{more}</w:pPr>{runs}</w:p>"


def table(*rows):
    cells = ("".join(f"<w:tc>{paragraph(cell)}</w:tc>" for cell in row) for row in rows)
    return f"<w:tbl>{''.join(f'<w:tr>{row}</w:tr>' for row in cells)}</w:tbl>"


def word_file(blocks, numbering=(), styles=None, header=""):
    """``styles`` maps the name of a paragraph style to its parent and to the id of its list."""
    document = docx.Document()
    part = document.part.numbering_part.element
    part[:] = [element(xml) for xml in numbering]
    for name, (parent, list_id) in (styles or {}).items():
        style = document.styles.add_style(name, WD_STYLE_TYPE.PARAGRAPH)
        style.base_style = document.styles[parent]
        if list_id:
            numbered = f'<w:pPr><w:numPr><w:numId w:val="{list_id}"/></w:numPr></w:pPr>'
            style.element.append(element(numbered))
    document.element.body[:0] = [element(xml) for xml in blocks]
    if header:
        document.sections[0].header.paragraphs[0].text = header
    file = io.BytesIO()
    document.save(file)
    return file.getvalue()


CHAPTERS = level(0, "chineseCountingThousand", "第%1章")
ARTICLES = level(1, "japaneseCounting", "第%2条", '<w:lvlRestart w:val="0"/>')
ITEMS = level(2, "chineseCounting", "（%3）")
OUTLINE_NUMBERING = [definition(1, CHAPTERS, ARTICLES, ITEMS), instance(1, 1)]
