"""The names and columns of the files that people download."""

import io
from typing import Any
from zipfile import ZipFile

import pytest
from services.portal.file_names import with_ending
from services.portal.sheets import ADDRESSEES, BY_POST, LETTERS, SHEETS
from services.portal.words import Words

from tests.support.postgres import ZONE


def archive(part: str) -> bytes:
    out = io.BytesIO()
    with ZipFile(out, "w") as file:
        file.writestr(part, "")
    return out.getvalue()


@pytest.mark.parametrize(
    ("title", "content", "name"),
    [
        ("营业执照", b"%PDF-1.7", "营业执照.pdf"),
        ("Licence.PDF", b"%PDF-1.7", "Licence.PDF"),
        ("Picture of example.com", b"\x89PNG\r\n\x1a\n", "Picture of example.com.png"),
        ("a.jpeg", b"\xff\xd8\xff\xe0", "a.jpeg"),
        ("合同 v1.2", archive("word/document.xml"), "合同 v1.2.docx"),
        ("合同.wps", archive("word/document.xml"), "合同.wps"),
        ("材料", archive("a.txt"), "材料.zip"),
        ("记录", "会议\r\n".encode("gb18030"), "记录.txt"),
        ("unknown", b"\x00\x01", "unknown"),
    ],
    ids=lambda value: "content" if isinstance(value, bytes) else None,
)
def test_a_document_is_saved_with_its_ending(title: str, content: bytes, name: str) -> None:
    assert with_ending(title, content) == name


def test_every_column_has_a_chinese_heading_of_its_own() -> None:
    words = Words("zh", ZONE)
    for sheet in (*SHEETS.values(), LETTERS):
        names = [column.rpartition(".")[2] for column in sheet.columns.split()]
        headings = [words.plain(name, sheet.path) for name in names]
        assert [heading for heading in headings if heading.isascii()] == []
        assert len(set(headings)) == len(headings), sheet.path


def fields_of(schema: dict[str, Any], named: dict[str, Any]) -> dict[str, Any]:
    """The fields of an object, also of one in a list or of one that can be null."""
    if "$ref" in schema:
        return fields_of(named[schema["$ref"].rpartition("/")[2]], named)
    inner = schema.get("items") or schema.get("anyOf", [None])[0]
    return fields_of(inner, named) if inner else schema["properties"]


def test_every_column_is_a_field_of_its_list(documents: list[dict[str, Any]]) -> None:
    """Else it would be empty, and nobody would notice."""
    seen = set()
    read_from = {BY_POST: "members"}
    for document in documents:
        named = document["components"]["schemas"]
        for path, methods in document["paths"].items():
            parts = ("*" if part.startswith("{") else part for part in path.split("/")[2:])
            at = "/".join(parts)
            for sheet in (s for s in SHEETS.values() if read_from.get(s.path, s.path) == at):
                seen.add(sheet.path)
                page = methods["get"]["responses"]["200"]["content"]["application/json"]["schema"]
                item = fields_of(fields_of(page, named)["items"], named)
                if sheet.path == ADDRESSEES:  # the sheet makes it from this field
                    item = {**item, "status": item["acknowledged_at"]}
                for above, _, name in (c.rpartition(".") for c in sheet.columns.split()):
                    fields = fields_of(item[above], named) if above else item
                    assert name in fields or f"{name}_zh" in fields, (sheet.path, name)
    assert seen == SHEETS.keys()
