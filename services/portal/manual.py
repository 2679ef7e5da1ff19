"""The manual for the office: ``help/zh.md`` and ``help/en.md``, with a chapter for each first heading.

Backticks quote what a page says. They hold a call of ``acts.txt``, a name of ``words.txt`` or a path of ``sections.txt``,
which are shown in their present words, or else the words of a template. A link is a path without the language.
A picture has its name in ``tests/support/pictures.py``.
"""

import re
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from markupsafe import Markup, escape

from services.portal.api import Visitor
from services.portal.pages import DECIDERS, OFFICERS, SECTIONS, Page
from services.portal.words import acts, names

CHAPTERS = {
    "/help": "/association /founding",
    "/help/daily": "/inbox /agenda /petitions /receivers /mandates /webhook-endpoints /deliveries",
    "/help/officers": "/officers /pending-acts /codes",
    "/help/members": "/members /imports /claim-codes",
    "/help/applications": "/applications /deletion-requests /my-data /join /endings /bulletins",
    "/help/circulars": "/circulars /notices",
    "/help/cases": "/disputes /reports /complain /violation-cases /case-results /inspections /assessments /recusals /statistics",
    "/help/amendments": "/convention /proposals /proposal-drafts /interpretations /rulebook",
    "/help/year": "/days-off /figures",
    "/help/trouble": "/operator",
}
"""The chapters in their order, each with the pages whose “Help” opens it."""

FURTHER_PAGES = tuple(Page(path, "help", {}) for path in CHAPTERS if path != "/help")
_OPENED_BY = {page[1:]: path for path, pages in CHAPTERS.items() for page in pages.split()}
_ONLY_FOR = {one.path: one.who for one in SECTIONS if one.who} | {
    "inbox": f"member {OFFICERS}",
    "pending-acts": f"{DECIDERS} case_officer",
    "figures": "secretary authority",
    "operator": "operator",
}


@dataclass(frozen=True, slots=True)
class Chapter:
    """Its title, and what stands below it."""

    title: str
    body: str

    def read_by(self, me: Visitor) -> Markup:
        """The HTML, without the links that would be refused. Who has not signed in is asked to, by the page of a link."""

        def link(found: re.Match[str]) -> str:
            who = _ONLY_FOR.get(found[1])
            return found[2] if who and me.token and not me.is_one_of(who) else found[0]

        html = re.sub(r'<a href="/\w+/([\w-]*)[^>]*>(.*?)</a>', link, self.body)
        return Markup(html)  # noqa: S704 - our own text


def chapter_for(path: str) -> str:
    """The path of the chapter about the page at ``path``."""
    page = path.strip("/").partition("/")[0]
    return _OPENED_BY.get("pending-acts" if page.endswith("-pending-acts") else page, "/help")


def source(language: str) -> str:
    """The whole manual as Markdown."""
    return (Path(__file__).with_name("help") / f"{language}.md").read_text(encoding="utf-8")


def listed_words(key: str) -> tuple[str, ...] | None:
    """The Chinese and English words that a list has for ``key``."""
    titles = (one.title for one in SECTIONS if key == f"/{one.path}")
    return acts().get(key, ())[:2] or names().get(key) or next(titles, None)


@cache
def chapters(language: str) -> dict[str, Chapter]:
    """The chapters by their paths."""
    from markdown_it import MarkdownIt  # noqa: PLC0415 - most processes never show the manual

    def quoted(found: re.Match[str]) -> str:
        key, words = found[1], listed_words(found[1])
        shown = f"“<b>{escape(words[language == 'en'] if words else key)}</b>”"
        return f"[{shown}]({key})" if key.startswith("/") else shown

    text = re.sub(r"`(.+?)`", quoted, source(language)).replace("](/", f"](/{language}/")
    text = re.sub(r"(!\[.+])\((\w+)\)", rf"\1(/pages/help/\2.{language}.png)", text)
    parts = (part.partition("\n") for part in re.split(r"(?m)^# ", text)[1:])
    render = MarkdownIt().render
    return {
        path: Chapter(title, render(body))
        for path, (title, _, body) in zip(CHAPTERS, parts, strict=True)
    }


FOR_TEMPLATES = {"chapter_for": chapter_for, "help_chapters": chapters}
