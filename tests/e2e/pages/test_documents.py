"""The documents: reached by links, accessible, and printed on A4."""

import re
from contextlib import aclosing
from dataclasses import replace
from datetime import date
from io import BytesIO
from unicodedata import normalize
from urllib.parse import urljoin
from zoneinfo import ZoneInfo

import pytest
import pytest_asyncio
from pypdf import PdfReader

from services.portal.documents.model import Document, IssuerSignature, Paper
from services.portal.views import documents
from services.portal.web.templating import PORTAL, environment
from shared.kernel.letter_text import Paragraph
from tests.e2e.pages.coverage import covering
from tests.e2e.pages.walker import Walker
from tests.support.pages.documents import squeezed
from tests.support.pages.paperwork import CIRCULAR, Paperwork
from tests.support.pages.portal_client import page_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

A4_IN_POINTS = (595, 842)


async def printed(page):
    """Print the page, and return the text of each sheet."""
    sheets = PdfReader(BytesIO(await page.pdf(prefer_css_page_size=True))).pages
    assert {(round(one.mediabox.width), round(one.mediabox.height)) for one in sheets} == {
        A4_IN_POINTS
    }
    # The font has one glyph for a character and its radical, and the PDF names the radical.
    return [
        re.sub("^—[0-9]+—", "", squeezed(normalize("NFKC", one.extract_text()))) for one in sheets
    ]


async def printed_copy(browser, window):
    """Open the window's page in the browser, and return the text of each printed sheet."""
    async with await browser.new_context(java_script_enabled=False) as context:
        cookies = window.http.cookies.jar
        root = urljoin(window.url, "/")
        await context.add_cookies(
            [{"name": c.name, "value": c.value, "url": root} for c in cookies]
        )
        page = await context.new_page()
        await page.goto(window.url)
        return await printed(page)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def paperwork(suite):
    return await Paperwork.start(suite)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def circular(paperwork):
    """An issued circular with an attachment and a reply slip."""
    return await paperwork.circular(files=("议程.pdf",))


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def application(paperwork):
    return await paperwork.application("dev:applicant")


async def print_as(person, path, browser, suite):
    """Print a page in Chinese, and return the text of each sheet."""
    async with aclosing(Walker(suite)) as they:
        await they.become(person)
        await they.page.goto(f"{they.url}/zh{path}")
        return await printed_copy(browser, they.page)


async def open_the_addressed_copies(they, circular):
    await they.become("secretary")
    await they.open(page_of(circular))
    await they.follow("Print for members without e-mail")
    await they.follow("Print addressed copies")


async def test_a_circular_prints_as_an_official_letter_followed_by_its_reply_slip(
    browser, suite, circular
):
    *letter, slip = await print_as("secretary", page_of(circular), browser, suite)

    assert squeezed(normalize("NFKC", CIRCULAR)) in letter[0]
    assert letter[0].startswith("云川市互联网行业协会文件")
    assert "反馈回执" in letter[-1]
    assert "是否参加□参加□不参加姓名" in slip


async def test_a_short_circular_prints_on_one_sheet(browser, suite, paperwork):
    short = await paperwork.circular(body={"zh": "请参加。"}, reply_slip=None)

    assert len(await print_as("secretary", page_of(short), browser, suite)) == 1


async def test_each_addressed_copy_of_a_circular_has_its_own_reply_slip(browser, suite, circular):
    """Two members have no e-mail address."""
    async with aclosing(Walker(suite)) as they:
        await open_the_addressed_copies(they, circular)
        sheets = await printed_copy(browser, they.page)

    is_slip = [sheet.startswith("Attachment2Replyslip") for sheet in sheets]
    assert is_slip == [False, True] * 2


async def test_the_instrument_of_accession_prints_on_one_sheet(browser, suite, application):
    """The seal and the authorization must share a sheet."""
    instrument = f"{page_of(application)}/papers/instrument"

    assert len(await print_as("applicant", instrument, browser, suite)) == 1


async def follow_the_links_to_documents(they, proposal, case, dispute, application):
    for person, path, link in (
        ("secretary", page_of(proposal), "Read the announcement"),
        ("case_officer", page_of(case), "Decision on the case"),
        ("member-a", dispute, "Print the agreement"),
        ("applicant", page_of(application), "Application for membership of the convention"),
        ("applicant", page_of(application), "Instrument of accession"),
    ):
        await they.become(person)
        await they.open(path)
        await they.follow(link)


async def follow_the_links_to_word_files(they, circular, result):
    for person, path, link in (
        ("secretary", page_of(circular), "Download as Word"),
        ("case_officer", f"/case-results/{result}", "Download as Word"),
        ("member-a", page_of(circular), "Reply slip as Word"),
    ):
        await they.become(person)
        await they.open(path)
        await they.follow_download(link)


@pytest.mark.timeout(300)
async def test_every_document_is_reached_by_a_link_from_its_record(
    browser, suite, paperwork, circular, application, screenshots
):
    """``covering`` fails if a route of the documents is never opened, or if a page fails the audit."""
    case = await paperwork.served_case()
    await paperwork.decide(case)
    result = (await paperwork.publish(case))["result_number"]
    dispute = (await paperwork.settlement(is_mediated=True)).partition("/settlements")[0]
    proposal = await paperwork.promulgation()
    exempt = {
        "/circulars/{id}/slip": "Only its Word file is linked. The slip is printed with the circular."
    }

    async with covering(browser, suite, documents.ROUTERS, screenshots, exempt) as they:
        await open_the_addressed_copies(they, circular)
        await follow_the_links_to_documents(they, proposal, case, dispute, application)
        await follow_the_links_to_word_files(they, circular, result)


@pytest.mark.parametrize("language", ["zh", "en"])
async def test_the_signature_never_stands_alone_on_a_page(browser, language):
    """Each document is one line longer than the one before, so that the page ends at every possible place."""
    closing = Document(
        "Title",
        date(2027, 3, 1),
        [],
        enclosures=[Paragraph("Attachment")],
        issuer=IssuerSignature("Signed", "Date"),
        imprint=("Office", "Issued"),
    )
    lengths = range(12, 30)
    paper = environment(language, ZoneInfo("UTC")).get_template("documents/paper.html").module.paper
    source = "".join(
        paper(Paper(replace(closing, body=[Paragraph("Text")] * lines))) for lines in lengths
    )

    page = await browser.new_page()
    await page.set_content(f'<!doctype html><html lang="{language}">{source}')
    for name in ("shell", "components", "paper"):
        await page.add_style_tag(path=PORTAL / "static" / f"{name}.css")
    sheets = await printed(page)
    await page.close()

    signed = [sheet for sheet in sheets if "Signed" in sheet]
    assert len(lengths) == len(signed) < len(sheets)
    whole_closing = (
        "TextAttachmentSignedDateOfficeIssued"  # from the body's last line to the imprint
    )
    assert [sheet for sheet in signed if whole_closing not in sheet] == []
