"""The Help pages: ``help/en.md`` and ``help/zh.md``, with one chapter for each top-level heading.

The files are plain Markdown. Bold text is reserved for the pages' labels, which a test checks against the catalogue.
"""

import re
from collections.abc import Iterator, Set
from dataclasses import dataclass
from functools import cache

from markupsafe import Markup
lazy from markdown_it import MarkdownIt

from services.portal.web.menu import MENU, menu_for
from services.portal.web.templating import PORTAL

FOR_MEMBERS = "/help/representatives"

CHAPTERS = {
    "/help": "/association /founding",
    "/help/daily": "/inbox /agenda /search /menu /petitions /receivers /mandates /webhook-endpoints /deliveries",
    "/help/officers": "/officers /pending-acts /disclaimers",
    "/help/members": "/members /imports /member-access /claim-codes /declared-names",
    "/help/applications": "/applications /deletion-requests /my-data /join /endings /bulletins",
    "/help/circulars": "/circulars /notices",
    "/help/cases": (
        "/disputes /reports /complain /violation-cases /case-results /inspections /assessments /recusals /statistics"
    ),
    "/help/amendments": "/convention /proposals /proposal-drafts /interpretations /rulebook",
    "/help/year": "/days-off /figures",
    "/help/trouble": "/operator",
    FOR_MEMBERS: "",
    "/help/authority": "/oversight-reports",
}
"""The chapters in their order, each with the pages on which the Help link opens it for staff."""

_CHAPTER_BY_PAGE = {page[1:]: path for path, pages in CHAPTERS.items() for page in pages.split()}
_PAGE_LINK = re.compile(r'<a href="/\w+/(?P<page>[\w-]*)[^>]*>(?P<text>.*?)</a>')


@dataclass(frozen=True)
class Chapter:
    """A chapter of Help.

    ``body`` is HTML, in which the heading of the n-th of the ``sections`` has the id ``section-n``.
    """

    title: str
    sections: list[str]
    body: str

    def html_for(self, roles: Set[str]) -> Markup:
        """Return the body without links to pages that need a role which the signed-in reader lacks.

        The public keeps all links, because those pages ask to sign in.
        """
        hidden = {link.path for section in MENU for link in section.links}
        hidden -= {link.path for section in menu_for({*roles, "public"}) for link in section.links}

        def unlink_if_hidden(link: re.Match[str]) -> str:
            return link["text"] if "signed-in" in roles and link["page"] in hidden else link[0]

        return Markup(_PAGE_LINK.sub(unlink_if_hidden, self.body))  # noqa: S704 - rendered from our own files


def chapter_for(path: str, is_staff: bool) -> str:
    """Return the path of the chapter that the Help link opens on the page at ``path``."""
    if not is_staff:
        return FOR_MEMBERS
    page = path.strip("/").partition("/")[0]
    return _CHAPTER_BY_PAGE.get("pending-acts" if page.endswith("-pending-acts") else page, "/help")


def source(language: str) -> str:
    """Return all chapters as Markdown."""
    return (PORTAL / "help" / f"{language}.md").read_text(encoding="utf-8")


@cache
def chapters(language: str) -> dict[str, Chapter]:
    """Return the chapters by path."""
    texts = re.split(r"(?m)^# ", source(language))[1:]
    return {path: _render(text) for path, text in zip(CHAPTERS, texts, strict=True)}


def passages(language: str) -> Iterator[tuple[str, str, str]]:
    """Yield the address, the title and the plain text of each section."""
    for path, chapter in chapters(language).items():
        _, *bodies = re.split("<h[2-6] ", chapter.body)
        for number, (title, body) in enumerate(zip(chapter.sections, bodies, strict=True), start=1):
            after_heading = body.partition("</h")[2].partition(">")[2]
            text = Markup(after_heading).striptags()  # noqa: S704 - our own files
            yield f"{path[1:]}#section-{number}", title, text


def _render(text: str) -> Chapter:
    """Render one chapter's Markdown, whose first line is the title, and give each heading an id."""
    title, _, body = text.partition("\n")
    markdown = MarkdownIt().enable("table")
    tokens = markdown.parse(body)

    sections = list[str]()
    for index, token in enumerate(tokens):
        if token.type == "heading_open":
            sections.append(tokens[index + 1].content)
            token.attrSet("id", f"section-{len(sections)}")
    return Chapter(title, sections, markdown.renderer.render(tokens, markdown.options, {}))
