"""Names for the files of members' replies in a ZIP archive that can be extracted on Windows, macOS and Linux."""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from unicodedata import normalize

from shared.kernel.text import is_invisible
from shared.slips.lines import CHOICE_SEPARATOR, AnswerKind, ReplySlipQuestion

MAX_PART_LENGTH = 50
# With the extension and a counter, a name stays below the usual limit of 255 bytes.
MAX_MEMBER_BYTES = 110
MAX_QUESTION_BYTES = 54
MAX_TITLE_BYTES = 48

_FORBIDDEN = frozenset('<>:"/\\|?*／＼')
_EXTENSION = re.compile(r"\.[A-Za-z0-9]{1,10}\Z")
_WINDOWS_DEVICE = re.compile(
    r"(CON|CONIN\$|CONOUT\$|PRN|AUX|NUL|(COM|LPT)[0-9¹²³]) *\.", re.IGNORECASE
)


class ReplyFileNames:
    """Generates the file names for one archive. They are unique even on a file system that ignores case."""

    def __init__(self, questions: Sequence[ReplySlipQuestion]) -> None:
        self._questions = [question for question in questions if question.kind is AnswerKind.FILE]
        self._used = Counter[str]()

    def add_reply(
        self,
        member_name: str,
        answers: Sequence[Mapping[str, str | int]],
        titles: Mapping[str, str],
    ) -> dict[str, str]:
        """Return the names of a reply's files by id, such as ``北京甲公司_第2行_照片_image.jpg``.

        Only a repeated question has a row. A file that answers several questions is named after the first.
        """
        names: dict[str, str] = {}
        for number, row in enumerate(answers, start=1):
            for question in self._questions:
                place = _safe_part(question.text, MAX_QUESTION_BYTES)
                if question.repeated:
                    place = f"第{number}行_{place}"

                for file_id in str(row.get(question.text, "")).split(CHOICE_SEPARATOR):
                    if file_id in titles and file_id not in names:
                        names[file_id] = self._add(member_name, place, titles[file_id])
        return names

    def _add(self, member_name: str, place: str, title: str) -> str:
        """Return a name that is not taken yet. A duplicate gets a counter, as in ``image (2).jpg``."""
        match = _EXTENSION.search(title)
        extension = match[0] if match else ""

        member_part = _safe_part(member_name, MAX_MEMBER_BYTES) or "单位"
        title_part = _safe_part(title.removesuffix(extension), MAX_TITLE_BYTES) or "附件"
        stem = f"{member_part}_{place}_{title_part}"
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
