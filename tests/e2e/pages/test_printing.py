"""Every kind of page with a Print button is printed to PDF, with long content."""

import re
from collections import Counter
from dataclasses import dataclass
from io import BytesIO
from unicodedata import normalize

import pytest
import pytest_asyncio
from pypdf import PdfReader

from deploy.demo.association import CONDUCT
from deploy.demo.caller import path_of
from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from services.portal.web import manual
from services.portal.web.templating import PORTAL
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.pages.paperwork import OTHER, REPORTER, RESPONDENT, Paperwork
from tests.support.pages.portal_client import page_of
from tests.support.requests.world import a_circular

pytestmark = pytest.mark.asyncio(loop_scope="module")

LONG_WORD = "https://files.example/" + "0123456789abcdef" * 9
LONG_TEXT = "各成员单位应当如实填报并按期反馈有关情况" * 6 + LONG_WORD
LONG_NAME = "云川青禾网络科技与数据安全技术研究开发有限责任公司高新技术产业开发区分公司"
MARGINS = dict.fromkeys(("top", "right", "bottom", "left"), "1cm")

REPLY_FORMS = {
    "a table": {
        f"是否通过第{number}级网络安全等级保护测评": "已经通过测评并取得备案证明"
        for number in range(5)
    },
    "many questions": {
        f"第{number}项负责人联系电话": f"138001380{number:02}" for number in range(13)
    },
    "long answers": {"意见": LONG_TEXT, "网址": LONG_WORD},
}
"""The answer to each question, for each kind of reply form."""

MARK = "UNPRINTED"
MARK_UNPRINTED = (
    f"""() => document.querySelectorAll(".unprinted").forEach((node) => node.append(" {MARK}"))"""
)
TEXT_FOR_PRINT = """() => {
    const texts = [], walker = document.createTreeWalker(document.querySelector("main"), NodeFilter.SHOW_TEXT);
    while (walker.nextNode()) {
        const parent = walker.currentNode.parentElement;
        if (parent.checkVisibility() && !parent.closest(".visually-hidden")) texts.push(walker.currentNode.data);
    }
    return texts.join("");
}"""
RADICAL = re.compile("[\u2e80-\u2fdf]")


@dataclass(frozen=True)
class Printable:
    """The page at ``path``, which ``template`` renders for the owner of ``token``."""

    template: str
    token: str
    path: str


@dataclass(frozen=True)
class Printout:
    """The text that the page shows in print, and the text that has reached the paper."""

    wanted: str
    on_paper: str

    @property
    def cut_off(self) -> str:
        """The characters that are not on the paper. Their order is ignored, because page breaks mix up columns."""
        missing = Counter(self.wanted) - Counter(self.on_paper)
        # The font has one glyph for some characters and their radicals, and the PDF names the radical.
        is_complete = missing.total() <= len(RADICAL.findall(self.on_paper))
        return "" if is_complete else "".join(missing.elements())


def letters_of(text):
    """Return the letters, digits and radicals of a text, with ligatures resolved."""
    plain = "".join(char if RADICAL.match(char) else normalize("NFKC", char) for char in text)
    return "".join(char for char in plain if char.isalnum() or RADICAL.match(char))


def templates_with_a_print_button():
    """Return the pages that have the button themselves, or get it from a macro or another template."""
    folder = PORTAL / "templates"
    sources = {str(file.relative_to(folder)): file.read_text() for file in folder.rglob("*.html")}
    macros = re.findall(r"{%-? macro (\w+)(.*?)endmacro", "".join(sources.values()), re.DOTALL)

    signs = {"data-print "}
    while True:
        found = {name for name, source in sources.items() if any(sign in source for sign in signs)}
        more = {f"{name}(" for name, body in macros if any(sign in body for sign in signs)}
        more |= {f'{tag} "{name}"' for name in found for tag in ("extends", "include")}
        if more <= signs:
            return {name for name in found if "{% extends" in sources[name]}
        signs |= more


def token_of(work, *roles):
    return work.suite.issuer.token(sub="reader", roles=roles)


def member_token(work):
    return work.suite.issuer.token(sub=f"dev:{work.scenario.units[REPORTER]}")


async def print_page(browser, suite, page, language):
    url = str(suite.http.base_url).rstrip("/")
    async with await browser.new_context() as context:
        await context.add_cookies([{"name": ACCESS_TOKEN_COOKIE, "value": page.token, "url": url}])
        tab = await context.new_page()
        await tab.goto(f"{url}/{language}{page.path}")
        assert await tab.locator("[data-print]").count(), f"{page.path} has no Print button"

        await tab.evaluate(MARK_UNPRINTED)
        await tab.emulate_media(media="print")
        wanted = await tab.evaluate(TEXT_FOR_PRINT)
        pdf = await tab.pdf(format="A4", margin=MARGINS, prefer_css_page_size=True)

    on_paper = "".join(sheet.extract_text() for sheet in PdfReader(BytesIO(pdf)).pages)
    return Printout(letters_of(wanted), letters_of(on_paper))


async def notice_of(work, circular):
    (notice,) = (await work.secretary.get(f"/v1/notices?about_id={circular['id']}"))["items"]
    return notice["id"]


async def all_replies(work, reply_slip, answers):
    """Issue a circular, let three members send the same answers, and return the page of all replies."""
    notice = await notice_of(work, await work.circular(reply_slip=reply_slip))
    for place in (REPORTER, RESPONDENT, OTHER):
        await work.scenario.unit(place).put(f"/v1/inbox/{notice}/reply", {"answers": answers})

    path = f"/notices/{notice}/all-replies"
    return Printable("notices/all_replies.html", token_of(work, Role.SECRETARY), path)


async def circular_pages(work):
    secretary, member = token_of(work, Role.SECRETARY), member_token(work)
    draft = await work.secretary.post("/v1/circulars", a_circular(body={"zh": LONG_TEXT}), 201)
    circular = await work.circular(files=("议程.pdf",))
    notice = await notice_of(work, circular)

    options = "/".join(f"{letter}{LONG_WORD[22:60]}" for letter in "ABC")
    rows = [{"姓名": f"王敏{number}", "意见": LONG_TEXT} for number in range(20)]
    return [
        Printable("circulars/draft.html", secretary, page_of(draft)),
        Printable("circulars/sent.html", secretary, page_of(circular)),
        Printable("circulars/received.html", member, page_of(circular)),
        Printable("inbox/message.html", member, f"/inbox/{notice}"),
        Printable("documents/copies.html", secretary, f"/notices/{notice}/copies"),
        await all_replies(work, f"每人\n姓名\n意见\n场次：{options}", rows),
    ]


async def case_pages(work):
    scenario, officer = work.scenario, token_of(work, Role.CASE_OFFICER)
    case = await work.served_case()
    await work.decide(case)
    result = (await work.publish(case))["result_number"]

    complaint = {
        "respondent": scenario.units[RESPONDENT],
        "text": "请调查。",
        "allegations": [{**CONDUCT, "citation": "第十三条"}],
        "sender": {"name": "王芳", "postal_address": "示例街1号"},
    }
    report = await scenario.officer(3).post("/v1/reports", complaint, 201)
    asked = await scenario.do(scenario.officer(3), report, "question", text=LONG_TEXT)

    await work.case_by_post()
    request = {"text": LONG_TEXT, "provisions": ["art_8"], "audience": {"kind": "all"}}
    inspection = await scenario.officer(1).post("/v1/inspections", request, 201)

    agreement = await work.settlement(is_mediated=False)
    return [
        Printable("documents/case_letter.html", officer, (await work.letters(case))["decision"]),
        Printable("results/result.html", officer, f"/case-results/{result}"),
        Printable("reports/letter.html", officer, f"{page_of(report)}/letters/{asked['version']}"),
        Printable("inspections/letters.html", officer, f"{page_of(inspection)}/letters"),
        Printable("documents/document.html", member_token(work), agreement),
    ]


async def convention_pages(work):
    secretary = token_of(work, Role.SECRETARY)
    await work.promulgation()
    texts = {"provision_id": "art_8", "text": {"zh": LONG_TEXT}, "reasons": {"zh": LONG_TEXT}}
    interpretation = await work.secretary.post("/v1/interpretations", texts, 201)

    return [
        Printable("convention/text.html", secretary, "/convention?version=2&since=1"),
        Printable("convention/text.html", secretary, "/convention"),
        Printable("interpretations/interpretation.html", secretary, page_of(interpretation)),
    ]


async def register_pages(work):
    unit, registrar = work.scenario.units[REPORTER], token_of(work, Role.REGISTRAR)
    certificate = await work.scenario.unit(REPORTER).post(
        f"/v1/members/{unit}/certificates", expect=201
    )

    async def bulletins():
        return (await work.secretary.get("/v1/bulletins"))["items"]

    bulletin, *_ = await eventually(bulletins)
    return [
        Printable("members/certificate.html", member_token(work), page_of(certificate)),
        Printable("members/paper.html", registrar, "/members/paper"),
        Printable("members/record.html", member_token(work), f"/members/{unit}/record"),
        Printable("bulletins/bulletin.html", registrar, page_of(bulletin)),
    ]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(suite):
    """An association with long texts, and a member with a long name."""
    work = await Paperwork.start(suite)
    work.padding = f"\n{LONG_TEXT}" * 4

    registrar = work.scenario.with_role(Role.REGISTRAR)
    member = await registrar.get(f"/v1/members/{work.scenario.units[REPORTER]}")
    names = {"legal_name_zh": LONG_NAME}
    await registrar.request("PATCH", path_of(member), names, headers={"If-Match": "*"}, expect=200)
    return work


@pytest.mark.parametrize("form", REPLY_FORMS)
async def test_every_question_and_answer_of_the_replies_is_on_the_paper(browser, suite, work, form):
    answers = REPLY_FORMS[form]
    page = await all_replies(work, "\n".join(answers), [answers])

    printout = await print_page(browser, suite, page, "zh")

    assert printout.cut_off == ""
    for question, answer in answers.items():
        assert letters_of(question) in printout.wanted
        assert printout.wanted.count(letters_of(answer)) >= 3


@pytest.mark.timeout(300)
async def test_every_page_with_a_print_button_prints_all_its_text_and_nothing_unprinted(
    browser, suite, work
):
    pages = [
        *await convention_pages(work),  # first, while all members can still vote online
        *await circular_pages(work),
        *await case_pages(work),
        *await register_pages(work),
        Printable("help/chapter.html", member_token(work), manual.FOR_MEMBERS),
    ]
    assert {page.template for page in pages} == templates_with_a_print_button()

    errors = []
    for page in pages:
        for language in ("zh", "en"):
            printout = await print_page(browser, suite, page, language)
            if MARK in printout.on_paper:
                errors.append(f"{page.template} in {language} prints an unprinted element")
            if printout.cut_off:
                errors.append(f"{page.template} in {language} cuts off {printout.cut_off}")

    assert not errors, "\n".join(errors)
