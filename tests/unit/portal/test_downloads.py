"""The names and columns of the files that people download."""

import io
import re
from typing import Any
from zipfile import ZipFile

import pytest

from services.portal.views.downloads.columns import (
    ADDRESSEES,
    BY_POST,
    HEADINGS,
    REGISTER_HEADINGS,
    SHEETS,
)
from services.portal.views.downloads.file_names import with_extension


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
def test_a_document_is_saved_with_its_extension(title: str, content: bytes, name: str) -> None:
    assert with_extension(title, content) == name


@pytest.mark.parametrize("path", SHEETS)
def test_every_column_has_a_distinct_chinese_heading(path: str) -> None:
    known = REGISTER_HEADINGS if path == "members" else HEADINGS
    headings = [known[field.rpartition(".")[2]].zh for field in SHEETS[path].fields.split()]
    assert [heading for heading in headings if heading.isascii()] == []
    assert len(set(headings)) == len(headings)


def fields_of(schema: dict[str, Any], named: dict[str, Any]) -> dict[str, Any]:
    """Return the properties of an object schema, which may be nullable or inside an array."""
    if "$ref" in schema:
        return fields_of(named[schema["$ref"].rpartition("/")[2]], named)
    inner = schema.get("items") or schema.get("anyOf", [None])[0]
    return fields_of(inner, named) if inner else schema["properties"]


def test_every_column_is_a_field_of_its_list(documents: list[dict[str, Any]]) -> None:
    """A misspelled column would be exported empty, without an error."""
    lists = {
        re.sub(r"{\w+}", "*", path.removeprefix("/v1/")): (methods["get"], document["components"])
        for document in documents
        for path, methods in document["paths"].items()
        if "get" in methods
    }

    for path, sheet in SHEETS.items():
        operation, components = lists["members" if path == BY_POST else path]
        schemas = components["schemas"]
        page = operation["responses"]["200"]["content"]["application/json"]["schema"]
        row_fields = fields_of(fields_of(page, schemas)["items"], schemas)
        if path == ADDRESSEES:  # the export derives the status
            row_fields = {**row_fields, "status": row_fields["acknowledged_at"]}

        for parent, _, name in (field.rpartition(".") for field in sheet.fields.split()):
            fields = fields_of(row_fields[parent], schemas) if parent else row_fields
            assert name in fields or f"{name}_zh" in fields, (path, name)
