"""Uses the pages in Chromium without scripts, as one person after another. ``Walker`` does the same over HTTP."""

import asyncio
import re
from collections.abc import AsyncIterator, Callable, Mapping
from contextlib import asynccontextmanager
from datetime import date
from pathlib import Path

from playwright.async_api import Browser, ConsoleMessage, FilePayload, Locator, Page, expect

from shared.kernel.actor import TOKEN_ROLES
from tests.support.deployment.topologies import Suite

TIMEOUT_MS = 60_000
PATIENCE_SECONDS = 30
PHONE, DESK = 390, 1440
MAIN_BUTTON = "main form button.primary"
NOTHING: Mapping[str, str | bool] = {}


class Visitor:
    """Gives each person a browser window: a desktop for staff, a phone for others. ``page`` is the current window.

    ``violations`` holds what the content security policy has blocked, such as an inline style or a third-party image.
    """

    page: Page
    members_width, officers_width = PHONE, DESK
    locale = "en"

    def __init__(self, browser: Browser, suite: Suite) -> None:
        self.suite = suite
        self.url = str(suite.http.base_url).rstrip("/")
        self.violations: list[str] = []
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
            self.page.on("console", self._note_violation)
            self._windows[hint] = self.page
            if hint != "public":
                await self.sign_in(hint)
        self.page = self._windows[hint]

    async def close(self) -> None:
        for window in self._windows.values():
            await window.context.close()

    async def sign_in(self, hint: str) -> None:
        """Sign in in this window. It also finds new mandates."""
        await self.page.goto(f"{self.url}/sign-in?login_hint={hint}&to=/en/")
        await self.is_signed_in()

    async def is_signed_in(self) -> None:
        sign_out = self.page.get_by_role("link", name="Sign out", include_hidden=True)
        await expect(sign_out.first).to_be_attached()  # a phone shows it only on the page "More"

    async def sign_out(self) -> None:
        await self.open("/menu")
        await self.click(self.page.get_by_role("link", name="Sign out").first)

    def _note_violation(self, message: ConsoleMessage) -> None:
        if "Content Security Policy" in message.text:
            self.violations.append(f"{message.location['url']}: {message.text}")

    @property
    def path(self) -> str:
        """The path of this page, without the language."""
        return self.page.url.partition("/en")[2]

    async def open(self, path: str) -> None:
        """Open a page in English."""
        await self.page.goto(f"{self.url}/en{path}")

    async def click(self, target: Locator) -> None:
        """Click a link or button, and wait for the next page."""
        async with self.page.expect_navigation():
            await target.click()

    async def follow(self, name: str) -> None:
        """Click on the first link whose text contains ``name``."""
        await self.click(self.page.locator("main").get_by_role("link", name=name).first)

    async def follow_first(self, place: str = "tbody") -> None:
        """Click on the first link in the element ``place``, a CSS selector."""
        await self.click(self.page.locator(f"main {place} a").first)

    async def do(self, action: str, fields: Mapping[str, str | bool] = NOTHING) -> None:
        """Go to the page of an act, fill in its fields by their names, and send it. Fails if the API refuses.

        Choices are made by what people read, and never by a key.
        """
        await self._send(await self._filled(action, fields))

    async def refused(self, action: str, fields: Mapping[str, str | bool], error: str) -> None:
        """Like ``do``, but the form must come back with this error."""
        await self.click(await self._filled(action, fields))
        await expect(self.page.get_by_role("alert")).to_contain_text(error)

    async def press(self, button: str, fields: Mapping[str, str | bool] = NOTHING) -> None:
        """Fill in fields, and press a button that shows the form again, such as one that adds a row."""
        await self.click(await self._filled(button, fields))

    async def download(self, action: str, fields: Mapping[str, str | bool] = NOTHING) -> bytes:
        """Like ``do``, for a form that answers with a file."""
        button = await self._filled(action, fields)
        async with self.page.expect_download() as download:
            await button.click()
        return await asyncio.to_thread(Path(await (await download.value).path()).read_bytes)

    async def choose(
        self, action: str, fields: Mapping[str, str | bool], typed: str, unit: str
    ) -> None:
        """Like ``do``, for a form in which ``typed`` is no whole name. The page asks which unit is meant."""
        await self.click(await self._filled(action, fields))
        question = self.page.get_by_role("group", name=f"Which member is “{typed}”?")
        await question.get_by_role("radio", name=unit).check()
        await self._send(self.page.locator(MAIN_BUTTON).first)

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
        async with self.page.expect_navigation() as navigation:
            await button.click()
        response = await navigation.value
        assert response.ok, await self._text()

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
            link = main.get_by_role("link", name=name).first
            assert await link.count(), f"no {action!r} in {await self._text()}"
            await self.click(link)
            button = self.page.locator(MAIN_BUTTON).first
            assert await button.count(), f"no form in {await self._text()}"
        form = button.locator("xpath=ancestor::form")
        for field, value in fields.items():
            await self._fill(form, field, value)
        return button

    async def today(self) -> date:
        """The day in the time zone of the organ, by the test clock."""
        answer = await self.suite.http.get("/v1/register")
        return date.fromisoformat(answer.json()["as_of"])

    async def _text(self) -> str:
        return await self.page.inner_text("main")

    @staticmethod
    async def _fill(form: Locator, name: str, value: str | bool) -> None:
        """Fill in the first field with this name, or choose the option that begins with ``value``.

        A file field gets a small PDF file with the name ``value``.
        """
        fields = form.locator(f'[name="{name}"]')
        assert await fields.count(), f"no field {name!r} in {await form.inner_text()}"
        closed = fields.first.locator("xpath=ancestor::details[not(@open)]")
        while await closed.count():
            await closed.first.locator("summary").first.click()
        if isinstance(value, bool):
            await fields.first.set_checked(value)
        elif (kind := await fields.first.get_attribute("type")) == "file":
            file = FilePayload(
                name=value, mimeType="application/pdf", buffer=b"%PDF-1.7 " + value.encode()
            )
            await fields.first.set_input_files(file)
        elif kind in ("checkbox", "radio"):
            labelled = form.get_by_label(re.compile(rf"^\s*{re.escape(value)}", re.I))
            await fields.and_(labelled).first.check()
        elif kind is None and (options := await fields.first.locator("option").all_inner_texts()):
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


@asynccontextmanager
async def visiting[Kind: Visitor](
    browser: Browser, suite: Suite, kind: Callable[[Browser, Suite], Kind]
) -> AsyncIterator[Kind]:
    """Yield a visitor, and close its windows afterwards. Fail if a page has violated its content security policy."""
    visitor = kind(browser, suite)
    try:
        yield visitor
    finally:
        await visitor.close()
    assert visitor.violations == []
