"""The names and columns of the files that people download."""

import io
import re
from typing import Any
from zipfile import ZipFile

import httpx
import pytest

from services.portal.views.downloads.cells import SheetWriter
from services.portal.views.downloads.columns import (
    ADDRESSEES,
    BY_POST,
    HEADINGS,
    REGISTER_HEADINGS,
    SHEETS,
)
from services.portal.views.downloads.file_names import media_type_of, with_extension
from shared.http.responses.files import BYTES, download_headers
from tests.support.pages.portal_app import portal_browser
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
        ("photo.dng", b"II*\0", "photo.dng"),
        ("材料", archive("a.txt"), "材料.zip"),
        ("记录", "会议\r\n".encode("gb18030"), "记录.txt"),
        ("unknown", b"\x00\x01", "unknown"),
    ],
    ids=lambda value: "content" if isinstance(value, bytes) else None,
)
def test_a_document_is_saved_with_its_extension(title: str, content: bytes, name: str) -> None:
    assert with_extension(title, content) == name


def old_office_file(stream: str) -> bytes:
    return b"\xd0\xcf\x11\xe0" + bytes(8) + stream.encode("utf-16-le")


OFFICE = "application/vnd.openxmlformats-officedocument"
TYPED_FILES = {
    "议程.v2.PDF": (b"%PDF-1.7", "application/pdf"),
    "a.png": (b"\x89PNG\r\n\x1a\n", "image/png"),
    "a.jpg": (b"\xff\xd8\xff\xe0", "image/jpeg"),
    "a.jpeg": (b"\xff\xd8\xff\xe1", "image/jpeg"),
    "a.gif": (b"GIF89a", "image/gif"),
    "a.webp": (b"RIFF\n\0\0\0WEBPVP8 ", "image/webp"),
    "a.bmp": (b"BM\x36\x10\0\0\0\0\0\0", "image/bmp"),
    "a.tif": (b"II*\0", "image/tiff"),
    "a.tiff": (b"MM\0*", "image/tiff"),
    "a.heic": (b"\0\0\0\x18ftypheic", "image/heic"),
    "a.heif": (b"\0\0\0\x18ftypmif1", "image/heic"),
    "a.avif": (b"\0\0\0\x1cftypavif", "image/avif"),
    "a.doc": (old_office_file("WordDocument"), "application/msword"),
    "a.xls": (old_office_file("Workbook"), "application/vnd.ms-excel"),
    "a.ppt": (old_office_file("PowerPoint Document"), "application/vnd.ms-powerpoint"),
    "a.docx": (archive("word/document.xml"), f"{OFFICE}.wordprocessingml.document"),
    "a.xlsx": (archive("xl/workbook.xml"), f"{OFFICE}.spreadsheetml.sheet"),
    "a.pptx": (archive("ppt/presentation.xml"), f"{OFFICE}.presentationml.presentation"),
}


@pytest.mark.parametrize("name", TYPED_FILES)
def test_a_type_is_named_only_if_the_content_agrees_with_the_name(name: str) -> None:
    content, media_type = TYPED_FILES[name]
    others = [other for other, other_type in TYPED_FILES.values() if other_type != media_type]

    assert media_type_of(name, content) == media_type
    assert {media_type_of(name, other) for other in [*others, b"", b"<html>" + content]} == {BYTES}


@pytest.mark.parametrize("name", TYPED_FILES)
def test_a_title_without_an_extension_gets_one_that_fits_the_type(name: str) -> None:
    content, media_type = TYPED_FILES[name]

    assert media_type_of(with_extension("营业执照", content), content) == media_type


@pytest.mark.parametrize(
    ("name", "content"),
    [
        ("a.html", b"<!doctype html>"),
        ("a.xml", b"<?xml version='1.0'?>"),
        ("a.svg", b"<svg/>"),
        ("pdf", b"%PDF-1.7"),
    ],
)
def test_no_other_type_is_named(name: str, content: bytes) -> None:
    assert media_type_of(name, content) == BYTES


async def test_a_file_with_a_named_type_is_still_a_sandboxed_attachment() -> None:
    def api(request: httpx.Request) -> httpx.Response:
        headers = {"Content-Type": BYTES, **download_headers("Agenda")}
        return httpx.Response(200, content=b"%PDF-1.7", headers=headers)

    async with portal_browser(api) as browser:
        file = await browser.get("/files/circulars/cir_1/documents/doc_1")

    assert file.headers["content-type"] == "application/pdf"
    assert file.headers["content-disposition"] == "attachment; filename*=UTF-8''Agenda.pdf"
    assert file.headers["x-content-type-options"] == "nosniff"
    assert file.headers["content-security-policy"] == "sandbox"


async def test_a_file_retains_the_type_that_the_api_names() -> None:
    def api(request: httpx.Request) -> httpx.Response:
        headers = {"Content-Type": "application/zip", **download_headers("replies.zip")}
        return httpx.Response(200, content=archive("a.pdf"), headers=headers)

    async with portal_browser(api) as browser:
        file = await browser.get("/files/notices/ntc_1/reply-files")

    assert file.headers["content-type"] == "application/zip"


def exported_cell(column: str, value: object) -> str:
    file = SheetWriter("disputes", "en", ZONE, names={}).write([column], [{column: value}], "csv")
    _heading, cell = file.decode().splitlines()
    return cell


def test_the_register_leaves_an_english_name_blank_that_repeats_the_chinese_one() -> None:
    members = [{"legal_name_zh": "甲", "legal_name_en": name} for name in ("甲", "A Ltd.")]

    file = SheetWriter("members", "zh", ZONE, names={}).write(list(members[0]), members, "csv")

    assert file.decode().splitlines()[1:] == ["甲,", "甲,A Ltd."]


def test_a_member_whose_name_is_unknown_is_exported_as_its_id() -> None:
    assert exported_cell("member_id", "mem_1") == "mem_1"


def test_a_deadline_that_is_on_hold_is_exported_without_its_date() -> None:
    deadline = {"rule": "term", "due_on": "2026-10-28", "status": "running", "is_on_hold": True}

    assert exported_cell("deadlines", [deadline]) == "term: On hold"


def test_the_id_of_a_matter_is_shortened_only_in_the_id_column() -> None:
    matter_id = "cas_01a11a86bd51787f8a130c383dc0b2e5"

    assert exported_cell("id", matter_id) == "#C0B2E5"
    assert exported_cell("description", matter_id) == matter_id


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

    def rows_of(path: str) -> tuple[dict[str, Any], dict[str, Any]]:
        operation, components = lists[path]
        schemas = components["schemas"]
        page = operation["responses"]["200"]["content"]["application/json"]["schema"]
        return fields_of(fields_of(page, schemas)["items"], schemas), schemas

    for path, sheet in SHEETS.items():
        row_fields, schemas = rows_of("members" if path == BY_POST else path)
        if path == BY_POST:  # the export takes the reason from the member's receipt
            receipt, _schemas = rows_of("notices/*/receipts")
            row_fields = {**row_fields, "email_failure": receipt["email_failure"]}
        if path == ADDRESSEES:  # the export derives the status
            row_fields = {**row_fields, "status": row_fields["acknowledged_at"]}

        for parent, _, name in (field.rpartition(".") for field in sheet.fields.split()):
            fields = fields_of(row_fields[parent], schemas) if parent else row_fields
            assert name in fields or f"{name}_zh" in fields, (path, name)
