"""Generate the screenshots for the README and the Help pages in each language (``make pictures``)."""

import asyncio
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date
from email import message_from_bytes, policy
from pathlib import Path
from tempfile import TemporaryDirectory

from playwright.async_api import Page
from rich.console import Console

from deploy.demo.meeting import INVITATION
from deploy.postgres.server import EmbeddedPostgres
from deploy.trial.demo_runner import fill_example
from deploy.trial.suite import EmbeddedSuite, prepare, serving
from services.notifications.mail.domain.contents import MailedCircular, circular_content
from services.notifications.notices.domain.notice import Wording
from services.portal.web.templating import PORTAL
from shared import logs
from shared.emails.layout import EmailLayout
from shared.kernel.association import Association, SenderIdentity
from tests.support.pages.browser import chromium

FOLDER = Path("docs/pictures")
SUFFIXES = {"en": ".png", "zh": ".zh-CN.png"}
HIDING_CSS = ".demo-bar, .try { display: none !important }"
MARGIN = 12

PHONE, NARROW, WITH_MENU, DESKTOP = 390, 720, 960, 1280
"""Window widths in pixels. Narrow screenshots are readable on a phone and make small files."""


@dataclass(frozen=True)
class Screenshot:
    """The page at ``path`` as ``person`` sees it, from the element ``first`` down to the element ``last``.

    Elements are CSS selectors and not labels, so that new wording does not break them. Without ``last``, the picture
    shows the whole window. ``link`` is the text, in each language, of a link to follow first.
    """

    person: str
    path: str
    first: str = "body"
    last: str = ""
    width: int = NARROW
    height: int = 2000
    link: Mapping[str, str] | None = None


README_SCREENSHOTS = {
    "ballot": Screenshot("member-a", "/try/vote", last=".count-panel", width=DESKTOP),
    "notice": Screenshot("case_officer", "/case-results/1", ".paper", ".paper"),
}
HELP_SCREENSHOTS = {
    "home": Screenshot("secretary", "/", width=WITH_MENU, height=720),
    "import": Screenshot("registrar", "/imports", "main .panel", "main .panel"),
    "application": Screenshot("registrar", "/try/application", ".page-header", ".next-step"),
    "replies": Screenshot(
        "secretary", "/circulars", ".page-header", "tbody tr:nth-child(2)", link=INVITATION["title"]
    ),
    "report": Screenshot("secretary", "/figures", ".halves + .panel", ".halves + .panel"),
    "ballot": Screenshot("secretary", "/try/recount", ".page-header", ".count-panel"),
    "member": Screenshot("member-a", "/", width=PHONE, height=780),
}
MAILED_CIRCULAR = MailedCircular(
    title=Wording("关于召开2027年会员大会的通知", None),
    body=Wording(
        "各成员单位：\n协会定于3月15日召开会员大会，日程如下：\n"
        "时间\t内容\t地点\n9:00\t审议年度工作报告\t会议厅\n11:00\t选举理事\t会议厅\n特此通知。",
        None,
    ),
    attachments=("年度工作报告（草案）.pdf",),
    questions=("是否参加", "姓名", "职务"),
    due_on=date(2027, 3, 8),
    number="云网协〔2027〕3号",
)


async def take(page: Page, url: str, language: str, shot: Screenshot, file: Path) -> None:
    await page.set_viewport_size({"width": shot.width, "height": shot.height})
    await page.goto(f"{url}/sign-in?login_hint={shot.person}&to=/{language}{shot.path}")
    if shot.link:
        async with page.expect_navigation():
            await page.get_by_role("link", name=shot.link[language]).click()
    await page.add_style_tag(content=HIDING_CSS)
    await page.mouse.move(0, 0)
    await page.evaluate("scrollTo(0, 0)")
    top = max(0, await _edge(page, shot.first, "top") - MARGIN)
    bottom = await _edge(page, shot.last, "bottom") + MARGIN if shot.last else shot.height
    await page.screenshot(
        path=file, clip={"x": 0, "y": top, "width": shot.width, "height": bottom - top}
    )


async def take_reference(page: Page, url: str) -> None:
    await page.set_viewport_size({"width": DESKTOP, "height": 800})
    await page.goto(f"{url}/docs/reference#tag/settle-a-dispute/make_offer")
    await page.get_by_role("heading", name="Make a settlement offer").wait_for()
    await page.wait_for_timeout(2000)  # Scalar scrolls to the operation while it renders the others
    await page.screenshot(path=FOLDER / "reference.png")


async def take_email(page: Page) -> None:
    sender = SenderIdentity("office@association.example", Association("云川市互联网行业协会"))
    content = EmailLayout(circular_content(MAILED_CIRCULAR, date(2027, 3, 1)), sender).render()
    html = message_from_bytes(content, policy=policy.default).get_body(("html",))
    await page.set_viewport_size({"width": PHONE, "height": 400})
    await page.set_content(html.get_content())
    await page.screenshot(path=FOLDER / "email.png", full_page=True)


async def _edge(page: Page, selector: str, side: str) -> float:
    element = page.locator(selector).first
    return float(await element.evaluate(f"node => node.getBoundingClientRect().{side}"))


async def take_in_language(url: str, language: str) -> None:
    """Take one language's screenshots in a browser of that language, which labels the date and file fields."""
    async with chromium(in_chinese=language == "zh") as browser:
        page = await browser.new_page(bypass_csp=True)
        for name, shot in README_SCREENSHOTS.items():
            await take(page, url, language, shot, FOLDER / f"{name}{SUFFIXES[language]}")

        for name, shot in HELP_SCREENSHOTS.items():
            file = PORTAL / "static" / "help" / f"{name}.{language}.png"
            await take(page, url, language, shot, file)


async def take_pictures(suite: EmbeddedSuite) -> None:
    """Load the demo data and take all screenshots. Those for Help are static files of the portal."""
    async with serving(suite):
        await fill_example(suite, Console(quiet=True))

        async with chromium() as browser:
            await take_reference(await browser.new_page(bypass_csp=True), suite.url)
            await take_email(await browser.new_page())

        for language in SUFFIXES:
            await take_in_language(suite.url, language)


def main() -> None:
    """Start the suite on a temporary database and take the screenshots."""
    logs.configure(json=False, level="WARNING")
    FOLDER.mkdir(exist_ok=True)
    with TemporaryDirectory() as keys, EmbeddedPostgres() as postgres:
        suite = prepare(postgres, port=0, keys=Path(keys), is_demo=True)
        asyncio.run(take_pictures(suite))


if __name__ == "__main__":
    main()
