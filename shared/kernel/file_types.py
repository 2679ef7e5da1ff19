"""The types of files that people upload, recognized by their content, because names are often wrong."""

import re
from dataclasses import dataclass, replace


@dataclass(frozen=True, slots=True)
class FileType:
    """A file format. The first of its ``extensions`` is the usual one.

    - ``signature``: a pattern for the first bytes.
    - ``is_container``: other formats, not all of them listed here, begin with the same bytes.
    - ``part``: the name of a part that tells this format from the others in its container.
    """

    media_type: str
    extensions: tuple[str, ...]
    signature: bytes
    is_container: bool = False
    part: bytes = b""

    def matches(self, content: bytes) -> bool:
        return re.match(self.signature, content, re.DOTALL) is not None and self.part in content

    def holding(self, part: bytes, media_type: str, extension: str) -> FileType:
        """Return the format of the files in this container that have ``part``."""
        return replace(self, media_type=media_type, extensions=(extension,), part=part)


PDF = FileType("application/pdf", (".pdf",), rb"%PDF-")
PNG = FileType("image/png", (".png",), rb"\x89PNG\r\n\x1a\n")
JPEG = FileType("image/jpeg", (".jpg", ".jpeg"), rb"\xff\xd8\xff")
PICTURES = (
    PNG,
    JPEG,
    FileType("image/gif", (".gif",), rb"GIF8"),
    FileType("image/webp", (".webp",), rb"RIFF.{4}WEBP"),
    FileType("image/bmp", (".bmp",), rb"BM.{4}\x00{4}"),
    FileType("image/tiff", (".tif", ".tiff"), rb"II\*\x00|MM\x00\*", is_container=True),
    FileType("image/heic", (".heic", ".heif"), rb".{4}ftyp(?:hei[cx]|mif1)"),
    FileType("image/avif", (".avif",), rb".{4}ftypavif"),
)

ZIP = FileType("application/zip", (".zip",), rb"PK\x03\x04", is_container=True)
OLD_OFFICE = FileType("application/x-ole-storage", (), rb"\xd0\xcf\x11\xe0", is_container=True)
ENCRYPTED_OFFICE = replace(OLD_OFFICE, part="EncryptedPackage".encode("utf-16-le"))
"""Office uses its old container also for a .docx or .xlsx file that has a password."""

_OFFICE = "application/vnd.openxmlformats-officedocument"
XLSX = ZIP.holding(b"xl/workbook.xml", f"{_OFFICE}.spreadsheetml.sheet", ".xlsx")
XLS = OLD_OFFICE.holding("Workbook".encode("utf-16-le"), "application/vnd.ms-excel", ".xls")
OFFICE_FILES = (
    ZIP.holding(b"word/document.xml", f"{_OFFICE}.wordprocessingml.document", ".docx"),
    XLSX,
    ZIP.holding(b"ppt/presentation.xml", f"{_OFFICE}.presentationml.presentation", ".pptx"),
    OLD_OFFICE.holding("WordDocument".encode("utf-16-le"), "application/msword", ".doc"),
    XLS,
    OLD_OFFICE.holding(
        "PowerPoint Document".encode("utf-16-le"), "application/vnd.ms-powerpoint", ".ppt"
    ),
)

FILE_TYPES = (
    PDF,
    *PICTURES,
    *OFFICE_FILES,
    ZIP.holding(b"OFD.xml", "application/ofd", ".ofd"),
    ZIP,
    FileType("application/vnd.rar", (".rar",), rb"Rar!\x1a"),
    FileType("application/x-7z-compressed", (".7z",), rb"7z\xbc\xaf"),
)
"""All formats that have an extension. A container comes after the formats that use it."""


def file_type_of(content: bytes, among: tuple[FileType, ...] = FILE_TYPES) -> FileType | None:
    """Return the first of the formats ``among`` that the content matches."""
    return next((file_type for file_type in among if file_type.matches(content)), None)
