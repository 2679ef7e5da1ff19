"""Reads a paper when it is issued, and checks later what has become of it."""

from dataclasses import dataclass

from tests.support.eventually import eventually
from tests.support.pages.documents import PrintedPaper, printed_papers, read_word
from tests.support.pages.portal_client import PortalClient


@dataclass(frozen=True)
class IssuedPaper:
    """The paper at ``index`` on the English page at ``path``. ``reader`` may download its Word file."""

    reader: PortalClient
    path: str
    first_seen: PrintedPaper
    index: int = 0

    @classmethod
    async def read(cls, reader: PortalClient, path: str, index: int = 0) -> IssuedPaper:
        return cls(reader, path, printed_papers(await reader.html(path))[index], index)

    async def now(self) -> PrintedPaper:
        return printed_papers(await self.reader.html(self.path))[self.index]

    async def with_note(self, words: str) -> PrintedPaper:
        """Wait for a note with these words, and assert that the body is unchanged."""
        paper = await self._wait_for_note(words)

        assert paper.body == self.first_seen.body
        assert paper.corrections == self.first_seen.corrections
        return paper

    async def with_correction(self, words: str) -> PrintedPaper:
        """Wait for a note with these words, and assert that it marks a change of the body."""
        paper = await self._wait_for_note(f"Correction: {words}")

        assert paper.body != self.first_seen.body
        return paper

    async def _wait_for_note(self, words: str) -> PrintedPaper:
        """Also assert that each note has a date, and is in the Word file."""

        async def noted() -> PrintedPaper | None:
            paper = await self.now()
            return paper if any(words in note for note in paper.notes) else None

        paper = await eventually(noted)
        word_file = read_word(await self.reader.download(f"/en{self.path}.docx"))

        assert [note for note in paper.notes if not note.startswith("[")] == []
        assert [note for note in paper.notes if note not in word_file.lines] == []
        return paper
