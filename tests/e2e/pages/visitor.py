"""Uses the pages in Chromium without scripts, as one person after another."""

import asyncio
import re
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from datetime import date
from typing import TypeVar

from playwright.async_api import Browser, FilePayload, Locator, Page, Request, expect

from shared.kernel.actor import TOKEN_ROLES
from tests.support.topologies import Suite

TIMEOUT_MS = 60_000
PATIENCE_SECONDS = 30
PHONE, DESK = 390, 1440
NOTHING: Mapping[str, str | bool] = {}


class Visitor:
    """Each person has a window: officers at a desk, others on a phone. ``page`` is the window of the present one.

    ``acts``: the method and path of every form that was sent. ``strangers``: the URLs of other hosts that a page has asked for.
    """

    page: Page
    members_width, officers_width = PHONE, DESK
    locale = "en"

    def __init__(self, browser: Browser, suite: Suite) -> None:
        self.suite = suite
        self.url = str(suite.http.base_url).rstrip("/")
        self.acts: set[str] = set()
        self.strangers: list[str] = []
        self._browser = browser
        self._windows: dict[str, Page] = {}

    async def become(self, hint: str) -> None:
        """Continue in the window of a person of the demonstration, or without signing in (``public``)."""
        if hint not in self._windows:
            is_officer = hint.startswith(tuple(TOKEN_ROLES))
            width = self.officers_width if is_officer else self.members_width
            context = await self._browser.new_context(
                java_script_enabled=False,
                locale=self.locale,
                viewport={"width": width, "height": 844},
            )
            self.page = await context.new_page()
            self.page.set_default_timeout(TIMEOUT_MS)
            self.page.on("request", self._note)
            self._windows[hint] = self.page
            if hint != "public":
                await self.sign_in(hint)
        self.page = self._windows[hint]

    async def sign_in(self, hint: str) -> None:
        """Sign in in this window. It also finds new mandates."""
        await self.page.goto(f"{self.url}/sign-in?login_hint={hint}&to=/en/")
        await expect(self.page.get_by_role("link", name="Sign out")).to_be_visible()

    def _note(self, request: Request) -> None:
        if not request.url.startswith(self.url):
            self.strangers.append(request.url)

    @property
    def path(self) -> str:
        """The path of this page, without the language."""
        return self.page.url.partition("/en")[2]

    async def open(self, path: str) -> None:
        """Open a page in English."""
        await self.page.goto(f"{self.url}/en{path}")

    async def follow(self, name: str) -> None:
        """Click on the first link whose text contains ``name``."""
        async with self.page.expect_navigation():
            await self.page.locator("main").get_by_role("link", name=name).first.click()

    async def follow_first(self, place: str = "tbody") -> None:
        """Click on the first link in the element ``place``, a CSS selector."""
        async with self.page.expect_navigation():
            await self.page.locator(f"main {place} a").first.click()

    async def do(self, action: str, fields: Mapping[str, str | bool] = NOTHING) -> None:
        """Go to the page of an act, fill in its fields by their names, and send it. Fails if the API refuses.

        Choices are made by what people read, and never by a key.
        """
        await self._send(await self._filled(action, fields))

    async def choose(
        self, action: str, fields: Mapping[str, str | bool], typed: str, unit: str
    ) -> None:
        """Like ``do``, for a form in which ``typed`` is no whole name. The page asks which unit is meant."""
        async with self.page.expect_navigation():
            await (await self._filled(action, fields)).click()
        question = self.page.get_by_role("group", name=f"Which unit is “{typed}”?")
        await question.get_by_role("radio", name=unit).check()
        await self._send(await self._filled(action, NOTHING))

    async def attach(self, action: str, name: str, media_type: str, content: bytes) -> None:
        """Send a file with the form of an action. ``name``: of the file, and its title."""
        button = await self._filled(action, NOTHING)
        form = button.locator("xpath=ancestor::form")
        if await form.locator('[name="title"]').count():
            await form.locator('[name="title"]').fill(name)
        file = FilePayload(name=name, mimeType=media_type, buffer=content)
        await form.locator('[type="file"]').set_input_files(file)
        await self._send(button)

    async def _send(self, button: Locator) -> None:
        async with self.page.expect_navigation():
            await button.click()
        assert await self.page.get_by_role("alert").count() == 0, await self._text()

    async def _filled(self, action: str, fields: Mapping[str, str | bool]) -> Locator:
        """The button of an act whose form is filled in. The text of the button, or of the link to its page, begins with ``action``."""
        name, main = re.compile(f"^{re.escape(action)}"), self.page.locator("main")
        closed = main.locator(
            "details:not([open])",
            has=self.page.get_by_role("button", name=name, include_hidden=True).or_(
                self.page.get_by_role("link", name=name, include_hidden=True)
            ),
        )
        if await closed.count():
            await closed.first.locator("summary").first.click()
        button = main.get_by_role("button", name=name).first
        if not await button.count():
            async with self.page.expect_navigation():
                await main.get_by_role("link", name=name).first.click()
            button = main.locator("button.main")
        form = button.locator("xpath=ancestor::form")
        for field, value in fields.items():
            await self._fill(form, field, value)
        act = form.locator('[name="act"]')
        if await act.count():
            self.acts.add(await act.first.get_attribute("value") or "")
        return button

    async def today(self) -> date:
        """The day in the time zone of the organ, by the test clock."""
        answer = await self.suite.http.get("/v1/register")
        return date.fromisoformat(answer.json()["as_of"])

    async def _text(self) -> str:
        return await self.page.inner_text("main")

    @staticmethod
    async def _fill(form: Locator, name: str, value: str | bool) -> None:
        """Fill in the first field with this name, or choose the option that begins with ``value``."""
        fields = form.locator(f'[name="{name}"]')
        closed = fields.first.locator("xpath=ancestor::details[not(@open)]")
        while await closed.count():
            await closed.first.locator("summary").first.click()
        if isinstance(value, bool):
            await fields.first.set_checked(value)
        elif await fields.first.get_attribute("type") in ("checkbox", "radio"):
            group = fields.first.locator("xpath=ancestor::fieldset[1]")
            await group.get_by_label(re.compile(f"^{re.escape(value)}", re.I)).first.check()
        elif await fields.first.evaluate("node => node.tagName") == "SELECT":
            options = await fields.first.locator("option").all_inner_texts()
            (chosen, *_) = (o for o in options if o.lower().startswith(value.lower()))
            await fields.first.select_option(label=chosen)
        else:
            await fields.first.fill(value)

    async def sees(self, text: str) -> None:
        """Reload the page until it shows ``text``, because another service may still have to hear of it."""
        for _ in range(PATIENCE_SECONDS * 5):
            if text in await self._text():
                return
            await asyncio.sleep(0.2)
            await self.page.reload()
        raise AssertionError(f"{text!r} is missing in {await self.page.inner_text('main')}")


class OfficersOnPhones(Visitor):
    """The same with the other widths."""

    members_width, officers_width = DESK, PHONE


Kind = TypeVar("Kind", bound=Visitor)


@asynccontextmanager
async def visiting(
    browser: Browser, suite: Suite, kind: Callable[[Browser, Suite], Kind]
) -> AsyncIterator[Kind]:
    """A visitor of the pages. Fails if a page has loaded something from another host."""
    visitor = kind(browser, suite)
    yield visitor
    assert visitor.strangers == []
