"""Finding the heading of an annex that has no number, as a single annex usually has none."""

from collections.abc import Sequence

from services.amendments.convention.domain.headings import ProvisionNumber
from services.amendments.text_import.domain.marks import LEFT_OUT, UNNUMBERED_ANNEX, MarkedLine

DOUBT_ANNEX = "perhaps an annex"

_FIRST = ProvisionNumber(1)


def find_annex_headings(lines: Sequence[MarkedLine]) -> dict[MarkedLine, bool]:
    """Return the unmarked lines ``附件`` and ``附件：…`` after the last article, each with whether clauses follow it.

    Without clauses, such a line may only name an annex that is printed elsewhere.
    """
    numbered = [line for line in lines if line.labels]
    if not numbered:
        return {}

    # The articles are numbered with a word, as in 第九条, or else like the first numbered line.
    labels = [label for line in numbered for label in line.labels if not label.is_annex]
    with_word = [label for label in labels if label.has_word]
    article_forms = {label.form for label in with_word or labels[:1]}

    headings = {}
    following = _Following()
    for line in reversed(lines[lines.index(numbered[0]) + 1 :]):
        if line.mark == LEFT_OUT:
            continue
        if line.mark or not UNNUMBERED_ANNEX.fullmatch(line.text):
            following.add(line, article_forms)
        elif not following.continues_articles:
            headings[line] = following.has_clauses
            following = _Following()
    return headings


class _Following:
    """What follows a line, up to the next annex. It is collected from the end of the text backwards."""

    def __init__(self) -> None:
        self.continues_articles = False
        self.has_clauses = False
        self._precedes_numbered_annex = False

    def add(self, line: MarkedLine, article_forms: set[str]) -> None:
        if any(label.is_annex for label in line.labels) and not line.is_sentence:
            self.continues_articles = False
            self.has_clauses = False
            self._precedes_numbered_annex = True
            return

        # The articles of an annex start again at 1.
        for label in line.labels:
            if label.form in article_forms:
                self.continues_articles = label.number != _FIRST

        # Above numbered annexes, a list without sentences is the list of their titles.
        starts_list = any(label.number == _FIRST for label in line.labels)
        if line.is_sentence or (starts_list and not self._precedes_numbered_annex):
            self.has_clauses = True
