"""An HTTP client that follows links and submits forms like a browser without scripts or style sheets."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from urllib.parse import urldefrag, urlencode, urljoin

import httpx
from lxml import html
from lxml.html import HtmlElement

HEADERS = {"Accept": "text/html,*/*;q=0.8", "Accept-Language": "en"}
BOUNDARY = "boundary-7b1f0c94e2d34a56"
INLINE = {"a", "abbr", "b", "bdi", "code", "del", "em", "i", "ins", "mark", "span", "time", "u"}
WITHOUT_TEXT = {"script", "style", "template", "textarea", "title"}
UNREVEALED = (
    "ancestor::*[contains(@class, 'revealed')]"
    "/parent::*[@class='option']/label/input[not(@checked)]"
)
"""Finds the unticked option that hides a field, as ``forms.css`` does."""


@dataclass(frozen=True)
class File:
    name: str
    media_type: str
    content: bytes


class Window:
    """One person's cookies and current page. The elements of ``document`` hold what has been entered."""

    response: httpx.Response
    document: HtmlElement

    def __init__(self) -> None:
        self.http = httpx.AsyncClient(headers=HEADERS, timeout=60, verify=False, trust_env=False)
        self._files: dict[str, File] = {}

    @property
    def url(self) -> str:
        return urldefrag(str(self.response.url)).url

    @property
    def source(self) -> str:
        return self.response.text

    @property
    def cookies(self) -> dict[str, str]:
        return {one.name: (one.value or "").strip('"') for one in self.http.cookies.jar}

    def text(self, tag: str = "main") -> str:
        """Return the visible text of the first element with this tag."""
        return text_of(self.document.xpath(f"//{tag}")[0])

    def links(self, name: str, within: str = "//main") -> list[HtmlElement]:
        """Return the links below the XPath ``within`` whose name contains ``name``, in any letter case."""
        links = self.document.xpath(f"{within}//a[@href]")
        return [one for one in links if name.lower() in name_of(one).lower()]

    def starting_with(self, tag: str, name: str) -> list[HtmlElement]:
        """Return the buttons or links in ``<main>`` whose name begins with ``name``."""
        found = self.document.xpath(f"//main//{tag}[not(ancestor-or-self::*[@hidden])]")
        return [one for one in found if name_of(one).startswith(name)]

    async def goto(self, url: str) -> httpx.Response:
        return await self._load(self.http.build_request("GET", url))

    async def click(self, target: HtmlElement) -> httpx.Response:
        """Follow a link, or submit the form of a button. If the response is a download, the page stays."""
        if target.tag == "a":
            return await self.goto(urljoin(self.url, target.get("href")))
        return await self._load(self.request_of(target))

    def request_of(self, button: HtmlElement, url: str = "") -> httpx.Request:
        """Return the request that ``button`` sends, optionally to another ``url``."""
        form = form_of(button)
        url = url or urljoin(self.url, button.get("formaction", form.get("action", "")))
        values = [(name, re.sub(r"\r?\n", "\r\n", text or "")) for name, text in form.form_values()]
        if button.get("name"):
            values.append((button.get("name"), button.get("value", "")))
        if form.method == "GET":
            return self.http.build_request("GET", httpx.URL(url).copy_with(params=values))
        if form.get("enctype") == "multipart/form-data":
            names = form.xpath(".//input[@type='file']/@name")
            empty = File("", "application/octet-stream", b"")
            files = [(name, self._files.get(name, empty)) for name in names]
            kind, body = f"multipart/form-data; boundary={BOUNDARY}", _multipart(values, files)
        else:
            kind, body = "application/x-www-form-urlencoded", urlencode(values).encode()
        headers = {"Content-Type": kind, "Sec-Fetch-Site": "same-origin"}
        return self.http.build_request("POST", url, content=body, headers=headers)

    async def _load(self, request: httpx.Request) -> httpx.Response:
        response = await self.http.send(request, follow_redirects=True)
        if "text/html" in response.headers.get("content-type", ""):
            self.response, self.document, self._files = response, html.fromstring(response.text), {}
        return response

    def fill(self, form: HtmlElement, name: str, value: str | bool | File) -> None:
        """Fill in the first field with this name, or choose the option whose label begins with ``value``.

        A string for a file field attaches a small PDF file of that name.
        """
        fields = form.xpath(".//*[@name=$name][not(@type='hidden' or @disabled)]", name=name)
        assert fields, f"no field {name!r} in {text_of(form)}"
        field, kind = fields[0], fields[0].get("type")
        assert not field.xpath(UNREVEALED), f"{name!r} is hidden until its option is chosen"
        if isinstance(value, File):
            self._files[name] = value
        elif isinstance(value, bool):
            field.checked = value
        elif kind == "file":
            self._files[name] = File(value, "application/pdf", b"%PDF-1.7 " + value.encode())
        elif kind in ("checkbox", "radio"):
            chosen = _labelled(fields, value)
            for other in fields if kind == "radio" else ():
                other.checked = False
            chosen.checked = True
        elif field.tag == "select":
            field.value = _labelled(field.xpath(".//option"), value).get("value")
        else:
            field.value = value


def form_of(element: HtmlElement) -> HtmlElement:
    return element.xpath("ancestor::form")[0]


def text_of(element: HtmlElement) -> str:
    """Return the visible text of an element, with single spaces for all white space and between blocks."""
    return " ".join("".join(_pieces(element)).split())


def name_of(element: HtmlElement) -> str:
    """Return the name by which a screen reader calls a link, button, option or field."""
    if element.tag == "input":
        labels = element.xpath("ancestor::label | //label[@for=$id]", id=element.get("id", ""))
        return element.get("aria-label") or text_of(labels[0])
    return element.get("aria-label") or text_of(element)


def _pieces(element: HtmlElement) -> Iterator[str]:
    is_element = isinstance(element.tag, str)
    if not is_element or element.tag in WITHOUT_TEXT or "hidden" in element.attrib:
        return
    is_folded = element.tag == "details" and "open" not in element.attrib
    gap = "" if element.tag in INLINE else " "
    yield gap + (element.text or "")
    for child in element.findall("summary") if is_folded else element:
        yield from _pieces(child)
        yield child.tail or ""
    yield gap


def _labelled(choices: list[HtmlElement], label: str) -> HtmlElement:
    found = [one for one in choices if name_of(one).lower().startswith(label.lower())]
    assert found, f"no {label!r} among {[name_of(one) for one in choices]}"
    return found[0]


def _multipart(values: list[tuple[str, str]], files: list[tuple[str, File]]) -> bytes:
    """Encode a form. httpx would leave out the empty file name that a browser sends for an unused file field."""
    parts = [f'name="{name}"\r\n\r\n{text}'.encode() for name, text in values]
    for name, file in files:
        head = f'name="{name}"; filename="{file.name}"\r\nContent-Type: {file.media_type}\r\n\r\n'
        parts.append(head.encode() + file.content)
    start = f"--{BOUNDARY}\r\nContent-Disposition: form-data; ".encode()
    return b"".join(start + part + b"\r\n" for part in parts) + f"--{BOUNDARY}--\r\n".encode()
