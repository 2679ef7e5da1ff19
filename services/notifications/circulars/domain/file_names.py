"""Names for the files of members' replies in a ZIP archive that can be extracted on Windows, macOS and Linux."""

import re
from collections import Counter
from unicodedata import normalize

from shared.kernel.text import is_invisible

MAX_PART_LENGTH = 50
# With the extension and a counter, a name stays below the usual limit of 255 bytes.
MAX_MEMBER_BYTES = 130
MAX_TITLE_BYTES = 90

_FORBIDDEN = frozenset('<>:"/\\|?*／＼')
_EXTENSION = re.compile(r"\.[A-Za-z0-9]{1,10}\Z")
_WINDOWS_DEVICE = re.compile(
    r"(CON|CONIN\$|CONOUT\$|PRN|AUX|NUL|(COM|LPT)[0-9¹²³]) *\.", re.IGNORECASE
)


class ReplyFileNames:
    """Generates the file names for one archive. They are unique even on a file system that ignores case."""

    def __init__(self) -> None:
        self._used = Counter[str]()

    def add(self, member_name: str, title: str) -> str:
        """Return a name such as ``北京甲公司_回执.pdf``, or ``北京甲公司_回执 (2).pdf`` if that is taken."""
        match = _EXTENSION.search(title)
        extension = match[0] if match else ""

        member_part = _safe_part(member_name, MAX_MEMBER_BYTES) or "单位"
        title_part = _safe_part(title.removesuffix(extension), MAX_TITLE_BYTES) or "附件"
        stem = f"{member_part}_{title_part}"
        if _WINDOWS_DEVICE.match(stem):
            stem = f"_{stem}"

        # ``_used`` maps each taken name to its last duplicate number, so that the search continues from there.
        name = stem + extension
        unnumbered_name = name.casefold()
        while self._used[name.casefold()]:
            self._used[unnumbered_name] += 1
            name = f"{stem} ({self._used[unnumbered_name]}){extension}"
        self._used[name.casefold()] = 1
        return name


def _safe_part(text: str, max_bytes: int) -> str:
    """Remove invisible characters, replace those that a file name cannot contain, and shorten the text."""
    visible = normalize("NFC", "".join(char for char in text if not is_invisible(char)))
    safe = "".join("_" if char in _FORBIDDEN else char for char in visible).lstrip(" ._")
    return safe[:MAX_PART_LENGTH].encode()[:max_bytes].decode(errors="ignore").rstrip(" ._")
