"""Gives a user's file the extension and the media type that it needs to be opened."""

import re

from shared.http.responses.files import BYTES
from shared.kernel.file_types import OFFICE_FILES, PDF, PICTURES, file_type_of

_NAMED_TYPES = (PDF, *PICTURES, *OFFICE_FILES)
"""Never add HTML, XML or SVG: a browser that displays the file would run its scripts."""

_EXTENSION = re.compile(r"\.[a-z][a-z0-9]{1,4}$", re.IGNORECASE)
_NOT_IN_TEXTS = re.compile(rb"[\x00-\x08\x0e-\x1f]")


def with_extension(title: str, content: bytes) -> str:
    """Return the name under which ``content`` is saved: ``title``, with an extension if the type is known.

    An extension in the title is trusted unless the content leaves no doubt about the type.
    """
    file_type = file_type_of(content)
    if file_type and not file_type.is_container:
        has_extension = title.lower().endswith(file_type.extensions)
    else:
        has_extension = _EXTENSION.search(title) is not None

    if has_extension:
        return title
    if file_type:
        return title + file_type.extensions[0]
    return title if _NOT_IN_TEXTS.search(content) else f"{title}.txt"


def media_type_of(name: str, content: bytes) -> str:
    """Return the type of a PDF, image or Office file whose content agrees with its name, and otherwise ``BYTES``.

    The browsers inside iPhone apps are reported to show no file without a media type.
    """
    for file_type in _NAMED_TYPES:
        if name.lower().endswith(file_type.extensions) and file_type.matches(content):
            return file_type.media_type
    return BYTES
