"""Uses the pages over HTTP, as one person after another. That takes a fraction of a browser's time."""

import asyncio
from collections.abc import Mapping
from datetime import date

import httpx
from lxml.html import HtmlElement

from tests.e2e.pages.window import File, Window, form_of, text_of
from tests.support.deployment.topologies import Suite

PATIENCE_SECONDS = 30
MAIN_BUTTON = "//main//form//button[contains(@class, 'primary')]"
Fields = Mapping[str, str | bool | File]
NOTHING: Fields = {}


class Walker:
    """Gives each person a window with its own cookies. ``page`` is the current window."""

    page: Window

    def __init__(self, suite: Suite) -> None:
        self.suite = suite
        self.url = str(suite.http.base_url).rstrip("/")
        self._windows: dict[str, Window] = {}

    async def become(self, hint: str) -> None:
        """Continue in the window of a person of the demonstration, or without signing in (``public``)."""
        if hint not in self._windows:
            self.page = self._windows[hint] = Window()
            if hint != "public":
                await self.sign_in(hint)
        self.page = self._windows[hint]

    async def sign_in(self, hint: str) -> None:
        """Sign in in this window. It also finds new mandates."""
        await self.page.goto(f"{self.url}/sign-in?login_hint={hint}&to=/en/")
        assert self.page.links("Sign out", within=""), self.page.text()

    async def aclose(self) -> None:
        for window in self._windows.values():
            await window.http.aclose()

    @property
    def path(self) -> str:
        """The path of this page, without the language."""
        return self.page.url.partition("/en")[2]

    async def today(self) -> date:
        """Return the day in the association's time zone, by the test clock."""
        answer = await self.suite.http.get("/v1/register")
        return date.fromisoformat(answer.json()["as_of"])

    async def on_page(self) -> None:
        """Called after each page has loaded."""

    async def before_submit(self, button: HtmlElement) -> None:
        """Called before a form is sent that must be accepted."""

    async def on_submit(self, url: str) -> None:
        """Called after a form has been accepted at ``url``."""

    async def open(self, path: str) -> None:
        """Open a page in English."""
        await self.page.goto(f"{self.url}/en{path}")
        await self.on_page()

    async def click(self, target: HtmlElement) -> None:
        """Click a link or button."""
        await self.page.click(target)
        await self.on_page()

    async def follow(self, name: str) -> None:
        """Click the first link whose text contains ``name``."""
        links = self.page.links(name)
        assert links, f"no link {name!r} in {self.page.text()}"
        await self.click(links[0])

    def links_in(self, css_class: str, containing: str = "") -> list[HtmlElement]:
        """Return the links in the elements that have this class and this text."""
        has_class = f"contains(concat(' ', @class, ' '), ' {css_class} ')"
        path = f"//main//*[{has_class}][contains(., $text)]//a"
        return self.page.document.xpath(path, text=containing)

    async def do(self, action: str, fields: Fields = NOTHING) -> None:
        """Go to the form of an action, fill in its fields by their names, and send it. Fail if it is rejected.

        Options are chosen by their label, never by their value.
        """
        await self._send(await self._filled(action, fields))
        await self.on_page()

    async def refused(self, action: str, fields: Fields, error: str) -> None:
        """Like ``do``, but the form must come back with this error."""
        await self.press(action, fields)
        (alert,) = self.page.document.xpath("//*[@role='alert']")
        assert error in text_of(alert)

    async def press(self, button: str, fields: Fields = NOTHING) -> None:
        """Fill in fields, and press a button that shows the form again, such as one that adds a row."""
        await self.click(await self._filled(button, fields))

    async def download(self, action: str, fields: Fields = NOTHING) -> bytes:
        """Like ``do``, for a form that responds with a file."""
        response = await self._send(await self._filled(action, fields))
        assert response.headers["content-disposition"].startswith("attachment")
        return response.content

    async def attach(self, action: str, name: str, media_type: str, content: bytes) -> None:
        """Send a file with the form of an action. ``name`` is the name of the file and its title."""
        button = await self._filled(action, NOTHING)
        form = form_of(button)
        if "title" in form.inputs:
            self.page.fill(form, "title", name)
        (field,) = form.xpath(".//input[@type='file']/@name")
        self.page.fill(form, field, File(name, media_type, content))
        await self._send(button)
        await self.on_page()

    async def sees(self, text: str) -> None:
        """Reload the page until it shows ``text``, because another service may not have received the event yet."""
        for _ in range(PATIENCE_SECONDS * 5):
            if text in self.page.text():
                await self.on_page()
                return
            if self.page.response.request.method != "GET":
                break
            await asyncio.sleep(0.2)
            await self.page.goto(self.page.url)
        raise AssertionError(f"{text!r} is missing in {self.page.text()}")

    async def _send(self, button: HtmlElement) -> httpx.Response:
        await self.before_submit(button)
        response = await self.page.click(button)
        assert response.is_success, self.page.text()
        await self.on_submit(str([*response.history, response][0].url))
        return response

    async def _filled(self, action: str, fields: Fields) -> HtmlElement:
        """Fill in the form of an action, and return its button.

        The text of the button, or of the link to its page, begins with ``action``.
        """
        buttons = self.page.starting_with("button", action)
        if not buttons:
            links = self.page.starting_with("a", action)
            assert links, f"no {action!r} in {self.page.text()}"
            await self.click(links[0])
            buttons = self.page.document.xpath(MAIN_BUTTON)
            assert buttons, f"no form in {self.page.text()}"
        for name, value in fields.items():
            self.page.fill(form_of(buttons[0]), name, value)
        return buttons[0]
