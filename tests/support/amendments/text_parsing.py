"""Parses the published text of a convention, as its import does."""

import re

from services.amendments.convention.domain.labels import CHINESE
from services.amendments.convention.domain.provision import Wording
from services.amendments.text_import.domain.text import PublishedText, read_published_text
from services.amendments.text_import.errors import PublishedTextUnreadable


def title_of(page: str) -> Wording:
    """A title in the language of the page."""
    return {"zh": "公约"} if CHINESE.search(page) else {"en": "Code"}


def mark_page(page: str) -> tuple[str, dict[int, str]]:
    """Parse the page, and return it with line marks, together with the error codes by line number."""
    try:
        return read_published_text(page, title_of(page)).marked, {}
    except PublishedTextUnreadable as refusal:
        return str(refusal.facts["marked"]), {e["line"]: e["code"] for e in refusal.errors}


def parse_accepting_guesses(page: str) -> PublishedText:
    """Parse the page, accepting all of the parser's guesses."""
    return read_published_text(re.sub(r"(?m)^\? ", "", mark_page(page)[0]), title_of(page))


def letters_and_digits(text: str) -> list[str]:
    """Return the letters and digits of the text, without line marks and ids."""
    return re.findall(r"\w", re.sub(r"\{[\w-]+\}", "", text).casefold())
