"""Names the media type of a user's file. The browsers inside iPhone apps are reported to show no file without one."""

import re
from dataclasses import dataclass

from services.portal.views.downloads.file_names import OLD_OFFICE, ZIP
from shared.http.responses.files import BYTES


@dataclass(frozen=True)
class FileType:
    """``signature`` is a pattern for the first bytes. ``part`` tells apart the types that share a container."""

    media_type: str
    extensions: tuple[str, ...]
    signature: bytes
    part: bytes = b""


_OFFICE = "application/vnd.openxmlformats-officedocument"

FILE_TYPES = (
    FileType("application/pdf", (".pdf",), rb"%PDF-"),
    FileType("image/png", (".png",), rb"\x89PNG\r\n"),
    FileType("image/jpeg", (".jpg", ".jpeg"), rb"\xff\xd8\xff"),
    FileType("image/gif", (".gif",), rb"GIF8"),
    FileType("image/webp", (".webp",), rb"RIFF.{4}WEBP"),
    FileType("image/bmp", (".bmp",), rb"BM.{4}\x00{4}"),
    FileType("image/tiff", (".tif", ".tiff"), rb"II\*\x00|MM\x00\*"),
    FileType("image/heic", (".heic",), rb".{4}ftyphei[cx]"),
    FileType("application/msword", (".doc",), OLD_OFFICE, "WordDocument".encode("utf-16-le")),
    FileType("application/vnd.ms-excel", (".xls",), OLD_OFFICE, "Workbook".encode("utf-16-le")),
    FileType(
        "application/vnd.ms-powerpoint",
        (".ppt",),
        OLD_OFFICE,
        "PowerPoint Document".encode("utf-16-le"),
    ),
    FileType(f"{_OFFICE}.wordprocessingml.document", (".docx",), ZIP, b"word/document.xml"),
    FileType(f"{_OFFICE}.spreadsheetml.sheet", (".xlsx",), ZIP, b"xl/workbook.xml"),
    FileType(f"{_OFFICE}.presentationml.presentation", (".pptx",), ZIP, b"ppt/presentation.xml"),
)
"""Never add HTML, XML or SVG: a browser that displays the file would run its scripts."""


def media_type_of(name: str, content: bytes) -> str:
    """Return the type of a PDF, image or Office file whose content agrees with its name, and otherwise ``BYTES``."""
    for file_type in FILE_TYPES:
        if (
            name.lower().endswith(file_type.extensions)
            and re.match(file_type.signature, content, re.DOTALL)
            and file_type.part in content
        ):
            return file_type.media_type
    return BYTES
