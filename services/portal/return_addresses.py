"""The addresses to which a visitor is sent after signing in or out."""

import re
from pathlib import PurePosixPath
from urllib.parse import parse_qsl, urlencode, urlsplit

from starlette.requests import Request

from services.portal.languages import LANGUAGES
from shared.http.errors.problems import language_of

MEMBER_CHOICE_PAGE = "mandates"
"""The page on which a person chooses a member to act for."""

LINKED_MEMBER = "for"
"""The query parameter with which the link in an e-mail names the member that it was sent to."""

DOWNLOAD_PAGE = "download"
"""The page that offers a file after signing in."""

SIGNED_OUT_PAGE = "signed-out"
"""The page that says that the provider's session could not be ended."""

_FILE_EXTENSIONS = {".csv", ".docx", ".ics", ".json", ".md", ".txt", ".xlsx", ".xml", ".zip"}

_OWN_ADDRESS = re.compile(
    r"""
    /(?:\w[\w.:@%~+-]*/)*(?:\w[\w.:@%~+-]*)?  # each segment starts with a letter or digit: none is empty, . or ..
    (?:[?\#][^\x00-\x1f\x7f]*)?               # the query and the fragment cannot change the site
    """,
    re.VERBOSE,
)


def safe_return_path(to: str) -> str:
    """Return ``to`` if it is certainly a path of this site, else the home page.

    Browsers drop tabs, read a backslash as a slash, and resolve dots. So this lists what is allowed.
    """
    return to if _OWN_ADDRESS.fullmatch(to) else "/"


def language_prefix_of(address: str) -> str:
    """Return the ``zh`` of ``/zh/members``. The caller checks that it is a language."""
    return address[1:3]


def is_download(address: str) -> bool:
    """Check whether an address of these pages answers with a file."""
    path = urlsplit(address).path
    return path.startswith("/files/") or PurePosixPath(path).suffix in _FILE_EXTENSIONS


def download_offer_address(download: str, language: str) -> str:
    """Return the address of a page that offers a file. A browser would save the file, and go on showing the last page."""
    return f"/{language}/{DOWNLOAD_PAGE}?{urlencode({'to': download})}"


def linked_member(address: str) -> str:
    """Return the id of the member that an address names, or an empty string. Anybody can make up such a link."""
    query = address.partition("#")[0].partition("?")[2]
    return dict(parse_qsl(query)).get(LINKED_MEMBER, "")


def member_choice_address(destination: str) -> str:
    """Return the address of the page on which a visitor chooses a member before going on to ``destination``."""
    language = language_prefix_of(destination)
    if language not in LANGUAGES:
        language = "zh"
    address = f"/{language}/{MEMBER_CHOICE_PAGE}"

    path_without_language = destination[3:].partition("?")[0]
    if path_without_language in ("", "/", f"/{MEMBER_CHOICE_PAGE}"):
        return address
    return f"{address}?{urlencode({'to': destination})}"


def language_for(request: Request, to: str) -> str:
    """Return the language of the page ``to``, or else that of the browser."""
    language = language_prefix_of(to)
    if language in LANGUAGES:
        return language
    return language_of(request.headers.get("accept-language", ""), otherwise="zh")
