"""Adds a file extension to a document whose title has none, so that it can be opened."""

import re

SIGNATURES = (
    (b"%PDF-", ("pdf",)),
    (b"\x89PNG\r\n", ("png",)),
    (b"\xff\xd8\xff", ("jpg", "jpeg")),
    (b"GIF8", ("gif",)),
    (b"Rar!\x1a", ("rar",)),
    (b"7z\xbc\xaf", ("7z",)),
)
"""The first bytes of a file type, and its extensions."""

ZIP = b"PK\x03\x04"
OLD_OFFICE = b"\xd0\xcf\x11\xe0"
CONTAINERS = (
    (ZIP, b"word/document.xml", "docx"),
    (ZIP, b"xl/workbook.xml", "xlsx"),
    (ZIP, b"ppt/presentation.xml", "pptx"),
    (ZIP, b"OFD.xml", "ofd"),
    (ZIP, b"", "zip"),
    (OLD_OFFICE, "WordDocument".encode("utf-16-le"), "doc"),
    (OLD_OFFICE, "Workbook".encode("utf-16-le"), "xls"),
)
"""Many file types share these containers, so an extension in the title is trusted. A part name identifies the rest."""

_EXTENSION = re.compile(r"\.[a-z][a-z0-9]{1,4}$", re.IGNORECASE)
_NOT_IN_TEXTS = re.compile(rb"[\x00-\x08\x0e-\x1f]")


def with_extension(title: str, content: bytes) -> str:
    """Return the name under which ``content`` is saved: ``title``, with an extension if the type is known."""
    for signature, extensions in SIGNATURES:
        if content.startswith(signature):
            has_extension = title.lower().endswith(
                tuple(f".{extension}" for extension in extensions)
            )
            return title if has_extension else f"{title}.{extensions[0]}"

    if _EXTENSION.search(title):
        return title

    for signature, part, extension in CONTAINERS:
        if content.startswith(signature) and part in content:
            return f"{title}.{extension}"
    return title if _NOT_IN_TEXTS.search(content) else f"{title}.txt"
