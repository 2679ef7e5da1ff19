"""Each document says the same on its page and in its Word file, and only to those who may read it."""

from dataclasses import dataclass
from datetime import date
from urllib.parse import unquote

import pytest
import pytest_asyncio
from lxml import html

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.pages import paperwork as texts
from tests.support.pages.documents import printed_text, read_word, squeezed
from tests.support.pages.paperwork import BY_POST, MEMBERS, OTHER, REPORTER, RESPONDENT, Paperwork
from tests.support.pages.portal_client import PortalClient, page_of, text_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

NAME = texts.ASSOCIATION["name_zh"]
LETTERS = ("service", "decision", "reconsideration")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(suite):
    return await Paperwork.start(suite)


def staff(work, role, name=None):
    return PortalClient(work.suite, f"{name or role.value}-{work.scenario.units[0]}", role)


def member(work, place):
    return PortalClient.of_unit(work.suite, work.scenario.units[place])


def in_chinese(day):
    parsed = date.fromisoformat(day)
    return f"{parsed.year}年{parsed.month}月{parsed.day}日"


async def word_of(reader, path, language="zh"):
    """Download the Word file of a page, and check that it says what the page says."""
    file = read_word(await reader.download(f"/{language}{path}.docx"))
    assert squeezed(file.text) == printed_text((await reader.get(f"/{language}{path}")).text)
    return file


async def status(reader, path):
    return (await reader.get_page(path)).status_code


def assert_in_order(text, *parts):
    for part in parts:
        assert part in text
        text = text.partition(part)[2]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def meeting(work):
    """The page of a circular with a reply slip and an attachment, and its notice."""
    circular = await work.circular("云互协〔2027〕3号", files=("议程.pdf",))
    (notice,) = await work.secretary.list_all(f"/v1/notices?about_id={circular['id']}")
    return page_of(circular), notice


async def test_a_printed_circular_has_its_text_the_deadline_and_a_reply_slip(work, meeting):
    path, notice = meeting
    secretary = staff(work, Role.SECRETARY)
    last_day = in_chinese(notice["acknowledge_by"]["on"])

    file = await word_of(secretary, path)

    assert file.lines[:9] == [
        f"{NAME}文件",
        "云互协〔2027〕3号",
        "关于召开会员大会的通知",
        *texts.CIRCULAR.splitlines(),
        f"请于{last_day}前（含当日）反馈回执。",
    ]
    assert_in_order(
        file.text,
        "1. 议程\n",
        NAME,
        "回执",
        "是否参加\n□ 参加\u3000□ 不参加\n姓名",
    )
    assert "Please return the reply slip by" in (await word_of(secretary, path, "en")).text


async def test_a_member_reads_the_same_circular_with_its_attachment_on_both_pages(work, meeting):
    path, notice = meeting
    reader = member(work, BY_POST)
    file = await word_of(staff(work, Role.SECRETARY), path)

    for address in (path, f"/inbox/{notice['id']}"):
        page = (await reader.get(f"/zh{address}")).text
        assert printed_text(page) == squeezed(file.text)
        (link,) = html.fromstring(page).xpath("//p[@class='attachment']/a/@href")
        assert await reader.download(link) == "%PDF-1.7 议程.pdf".encode()


async def test_a_member_gets_the_word_file_of_its_slip_but_not_of_the_circular(work, meeting):
    path, _ = meeting
    reader = member(work, BY_POST)

    assert MEMBERS[BY_POST][0] in (await word_of(reader, f"{path}/slip")).lines
    assert await status(reader, f"{path}.docx") == 404


async def test_the_word_file_of_a_circular_is_named_by_its_number_and_title(work, meeting):
    path, _ = meeting

    download = await staff(work, Role.SECRETARY).get(f"/zh{path}.docx")

    assert unquote(download.headers["content-disposition"]).endswith(
        "云互协〔2027〕3号 关于召开会员大会的通知.docx"
    )


async def test_a_long_last_paragraph_is_followed_by_a_line_that_stays_with_the_signature(work):
    circular = await work.circular(body={"zh": "长" * 600}, reply_slip=None)
    file = await word_of(staff(work, Role.SECRETARY), page_of(circular))
    assert file.lines[3:7] == ["各成员单位：", "长" * 600, "特此通知。", NAME]


async def copies_to(work, *places):
    """Send a circular, and return the page of its copies for posting. ``BY_POST`` and ``OTHER`` have no e-mail."""
    audience = {"kind": "members", "members": [work.scenario.units[place] for place in places]}
    circular = await work.circular(audience=audience, body={"zh": "请派员参加。"})
    (notice,) = await work.secretary.list_all(f"/v1/notices?about_id={circular['id']}")
    return f"/notices/{notice['id']}/copies"


async def test_each_recipient_without_email_gets_an_addressed_copy(work):
    secretary = staff(work, Role.SECRETARY)
    by_post, other, with_email = (MEMBERS[place][0] for place in (BY_POST, OTHER, REPORTER))

    text = (await word_of(secretary, await copies_to(work, REPORTER, BY_POST, OTHER))).text

    assert_in_order(
        text,
        f"100000\n云川市松岭大道88号\n{by_post}\u3000周宁\u3000收\n{NAME}文件",
        f"{by_post}：\n请派员参加。",
        f"（盖章）\n{by_post}",
    )
    assert text.count("请派员参加。") == 2, "one copy for each"
    assert text.count(other) == 3, "in the address, in the salutation and on the slip"
    assert with_email not in text


async def test_a_member_that_is_no_recipient_gets_no_copy(work):
    secretary, other = staff(work, Role.SECRETARY), MEMBERS[OTHER][0]

    assert other not in (await word_of(secretary, await copies_to(work, BY_POST))).text


async def test_the_page_of_copies_names_recipients_without_a_postal_address(work):
    secretary, other = staff(work, Role.SECRETARY), MEMBERS[OTHER][0]

    path = await copies_to(work, REPORTER, BY_POST, OTHER)

    assert f"以下单位尚无通讯地址：{other}" in await secretary.text(path, "zh")


async def test_the_page_of_copies_redirects_if_all_recipients_have_email(work):
    secretary = staff(work, Role.SECRETARY)

    assert await status(secretary, await copies_to(work, REPORTER)) == 303


async def test_a_recipient_cannot_read_the_copies(work):
    path = await copies_to(work, REPORTER, BY_POST, OTHER)

    assert (
        await status(member(work, BY_POST), path)
        == await status(member(work, BY_POST), f"{path}.docx")
        == 404
    )


async def test_a_withdrawn_text_and_file_are_in_no_document(work):
    circular = await work.circular(files=("误发名单.pdf",), body={"zh": "误发的正文。"})
    (file,) = (await work.secretary.get(f"{path_of(circular)}/documents"))["items"]
    for action in ("blocking", f"documents/{file['id']}/blocking"):
        waiting = await work.secretary.act(circular, action, {"reasons": "发错了。"}, 202)
        await work.scenario.with_role(Role.REGISTRAR).approve(waiting)
    source = (await word_of(staff(work, Role.SECRETARY), page_of(circular))).source
    assert "发错了" in source
    assert [
        words for words in ("误发的正文", "误发名单", "是否参加", "回执") if words in source
    ] == []
    assert await status(member(work, OTHER), f"{page_of(circular)}/slip.docx") == 404


def parts_of_letters(due):
    """What each letter must say, in order. ``due`` has the deadlines."""
    respondent = MEMBERS[RESPONDENT][0]
    return {
        "service": [
            "调查通知书",
            "案〔2027〕1号",
            respondent,
            texts.FACTS,
            "公约第八条规定",
            due["violation.response_term"],
            "陈述和申辩的权利",
            "附件：合作协议",
        ],
        "decision": [
            "处理决定书",
            "案〔2027〕2号",
            respondent,
            texts.FACTS,
            "违反第八条",
            texts.EVIDENCE,
            texts.RESPONSE,
            texts.REASONS,
            "公约第八条规定",
            "予以内部通报",
            due["violation.reconsideration_term"],
            "申请复核",
        ],
        "reconsideration": [
            "复核决定书",
            "案〔2027〕2号",
            texts.FACTS,
            "未违反",
            texts.APPEAL,
            texts.REVIEW,
            "撤销原决定",
            "不能再申请复核",
        ],
    }


@dataclass(frozen=True)
class AnnulledCase:
    """A case on a complaint, with its deadlines by rule and the pages of its letters by action."""

    id: str
    due: dict[str, str]
    letters: dict[str, str]


@pytest.fixture(scope="module")
def officer(work):
    return staff(work, Role.CASE_OFFICER, "officer-1")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def annulled(work, officer):
    """The allegations were served with two files, of which "用户名单" has been erased."""
    uploads = [
        await officer.api.post("/v1/documents", content=content, expect=201)
        for content in (b"a", b"b")
    ]
    files = tuple(
        {"id": upload["id"], "title": title}
        for upload, title in zip(uploads, ("合作协议", "用户名单"), strict=True)
    )
    case = await work.served_case("云互协案〔2027〕1号", files)
    for number in (1, 2):  # an erasure needs two officers
        await work.scenario.officer(number).post(
            f"/v1/documents/{uploads[1]['id']}/erasure", {"reason": "含个人信息"}
        )

    await work.decide(case, "云互协案〔2027〕2号")
    due = {
        deadline["rule"]: in_chinese(deadline["due_on"])
        for deadline in (await officer.api.get(path_of(case)))["deadlines"]
    }
    await work.review(case, "annulled")
    return AnnulledCase(case["id"], due, await work.letters(case))


@pytest.mark.parametrize("action", LETTERS)
async def test_a_case_letter_has_its_required_parts_in_order(officer, annulled, action):
    path, parts = annulled.letters[action], parts_of_letters(annulled.due)[action]

    file, english = await word_of(officer, path), await word_of(officer, path, "en")

    assert_in_order(file.text, *parts, NAME)
    assert MEMBERS[RESPONDENT][1] in english.text


async def test_an_annulment_does_not_repeat_the_evidence_of_the_decision(officer, annulled):
    file = await word_of(officer, annulled.letters["reconsideration"])

    assert texts.EVIDENCE not in file.text


@pytest.mark.parametrize("action", LETTERS)
async def test_a_case_letter_reveals_neither_the_reporter_nor_an_erased_file(
    work, officer, annulled, action
):
    path, erased_file = annulled.letters[action], "用户名单"
    reporter = ["青禾", "Qinghe", work.scenario.units[REPORTER], texts.COMPLAINT]
    secrets = [*reporter, erased_file]

    file, english = await word_of(officer, path), await word_of(officer, path, "en")
    own = (await member(work, RESPONDENT).get(f"/zh{path}")).text

    assert [secret for secret in secrets if secret in file.source + english.source + own] == []


@pytest.mark.parametrize("action", LETTERS)
async def test_the_respondent_reads_a_case_letter_but_gets_no_word_file(
    work, officer, annulled, action
):
    path = annulled.letters[action]
    file = await word_of(officer, path)

    own = (await member(work, RESPONDENT).get(f"/zh{path}")).text

    assert printed_text(own) == squeezed(file.text)
    assert await status(member(work, RESPONDENT), f"{path}.docx") == 404


@pytest.mark.parametrize("action", LETTERS)
async def test_a_case_letter_is_hidden_from_outsiders(work, annulled, action):
    path = annulled.letters[action]

    for outsider in (
        member(work, REPORTER),
        staff(work, Role.SECRETARY),
        staff(work, Role.AUTHORITY),
    ):
        assert await status(outsider, path) == await status(outsider, f"{path}.docx") == 404


async def test_a_note_and_the_opening_of_a_case_have_no_letter(officer, annulled):
    letters = annulled.letters

    assert (
        await status(officer, letters["note"]) == await status(officer, letters["opening"]) == 404
    )


async def test_only_those_who_may_read_a_case_letter_find_it_by_its_number(work, officer, annulled):
    for reader, is_found in (
        (officer, True),
        (member(work, RESPONDENT), True),
        (member(work, REPORTER), False),
    ):
        assert (annulled.id in await reader.html("/search?q=云互协案[2027]2号")) == is_found


async def publish_a_sanction(work, number):
    """Return a decided case and the page of its sanction notice."""
    case = await work.served_case()
    await work.decide(case)
    return case, f"/case-results/{(await work.publish(case, number))['result_number']}"


@dataclass(frozen=True)
class SanctionNotice:
    page: str
    inbox_page: str


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def sanction_notice(work):
    """A sanction notice that stays in force."""
    _, path = await publish_a_sanction(work, "云互协通报〔2027〕1号")

    async def announced():
        messages = await work.scenario.inbox(OTHER, "cases.matter.result_published")
        return [message for message in messages if message["link"].endswith(path)]

    (message,) = await eventually(announced)
    return SanctionNotice(path, f"/inbox/{message['id']}")


async def clear_the_company(work, case, number):
    """Annul the sanction and publish the second edition of its notice."""
    await work.review(case, "annulled")
    reviewer = 4
    await work.publish(case, number, by=reviewer, text="经复核，不构成违反。")


async def test_a_sanction_notice_names_the_company_the_facts_and_the_sanction(
    officer, sanction_notice
):
    path = sanction_notice.page

    first, company = await word_of(officer, path), MEMBERS[RESPONDENT][0]

    assert_in_order(
        first.text,
        "通报〔2027〕1号",
        company,
        texts.FACTS,
        "公约第八条规定",
        "内部通报",
        "仅发成员单位",
    )


async def test_a_member_finds_a_sanction_notice_in_its_inbox_and_by_number(
    work, officer, sanction_notice
):
    path, message = sanction_notice.page, sanction_notice.inbox_page
    first, reader = await word_of(officer, path), member(work, OTHER)

    assert printed_text((await reader.get(f"/zh{message}")).text) == squeezed(first.text)
    assert f"/en{path}" in await reader.html("/search?q=通报〔2027〕1号")


async def test_members_and_secretaries_get_no_word_file_of_a_sanction_notice(work, sanction_notice):
    path, reader = sanction_notice.page, member(work, OTHER)

    assert (
        await status(reader, f"{path}.docx")
        == await status(staff(work, Role.SECRETARY), f"{path}.docx")
        == 404
    )


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def replaced_notice(work):
    """The page of the sanction notice 5号, which 6号 has replaced because the company was cleared."""
    case, path = await publish_a_sanction(work, "云互协通报〔2027〕5号")
    await clear_the_company(work, case, "云互协通报〔2027〕6号")
    return path


async def test_both_editions_of_a_sanction_notice_state_the_replacement(work, replaced_notice):
    reader, path = member(work, OTHER), replaced_notice

    second = await word_of(staff(work, Role.AUTHORITY), path)
    replaced = printed_text((await reader.get(f"/zh{path}?edition=1")).text)

    assert_in_order(
        second.text, "通报〔2027〕6号", "本通报取代", "通报〔2027〕5号", "经复核，不构成违反。"
    )
    assert replaced.startswith("已被新版取代")


async def test_neither_edition_of_a_sanction_notice_names_a_cleared_company(work, replaced_notice):
    reader, path, company = member(work, OTHER), replaced_notice, MEMBERS[RESPONDENT][0]

    second = await word_of(staff(work, Role.AUTHORITY), path)
    replaced = printed_text((await reader.get(f"/zh{path}?edition=1")).text)

    assert company not in second.source
    assert company not in replaced


async def test_a_blocked_edition_has_the_reason_instead_of_the_facts(work, officer):
    colleague = work.scenario.officer(2)
    case, path = await publish_a_sanction(work, "云互协通报〔2027〕3号")
    await clear_the_company(work, case, "云互协通报〔2027〕4号")

    blocking = {"reasons": "发错了。", "edition": 1}
    await colleague.approve(await officer.api.post(f"/v1{path}/blocking", blocking, 202))

    blocked = read_word(await officer.download(f"/zh{path}.docx?edition=1"))
    assert "发错了" in blocked.text
    assert texts.FACTS not in blocked.source


@pytest.mark.parametrize("is_mediated", [True, False])
async def test_a_settlement_has_the_parties_the_terms_and_each_acceptance(work, is_mediated):
    path = await work.settlement(is_mediated=is_mediated)
    claimant, other = MEMBERS[0][0], MEMBERS[1][0]

    file = await word_of(member(work, 0), path)
    assert_in_order(
        file.text,
        "调解协议书" if is_mediated else "和解协议书",
        f"甲方：{claimant}",
        f"乙方：{other}",
        texts.TERMS,
        f"{claimant}\n接受方案\n20",
        f"{other}\n{'接受方案' if is_mediated else '提出方案'}\n20",
        "甲方（盖章）",
        "乙方（盖章）",
    )
    assert "Party B: " + MEMBERS[1][1] in (await word_of(member(work, 1), path, "en")).lines


@pytest.mark.parametrize("is_mediated", [True, False])
async def test_only_a_mediated_settlement_names_the_association_and_a_mediator(work, is_mediated):
    file = await word_of(member(work, 0), await work.settlement(is_mediated=is_mediated))

    assert ("调解员（签字）" in file.text) == is_mediated
    assert (NAME in file.text) == is_mediated


@pytest.mark.parametrize("is_mediated", [True, False])
async def test_only_the_parties_and_their_mediator_download_a_settlement(work, is_mediated):
    path = await work.settlement(is_mediated=is_mediated)

    assert await status(staff(work, Role.MEDIATOR, "mediator-1"), f"{path}.docx") == (
        200 if is_mediated else 404
    )
    for outsider in (member(work, OTHER), staff(work, Role.CASE_OFFICER)):
        assert await status(outsider, f"{path}.docx") == 404


@pytest.mark.parametrize("is_mediated", [True, False])
async def test_an_earlier_offer_that_was_not_accepted_is_in_no_settlement(work, is_mediated):
    path = await work.settlement(is_mediated=is_mediated)
    dispute, _, offer = path.rpartition("/")

    file = await word_of(member(work, 0), path)

    assert "先前未被接受" not in file.source
    assert await status(member(work, 0), f"{dispute}/{int(offer) - 1}") == 404


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def announcement(work):
    """The page of the announcement of an amendment that changes one rule and restates two others."""
    return f"{page_of(await work.promulgation('2027年第1号'))}/papers/announcement"


async def test_the_announcement_has_the_changes_the_votes_and_the_effective_date(
    work, announcement
):
    path = announcement
    version = (await work.secretary.get("/v1/convention"))["version"]

    file = await word_of(staff(work, Role.SECRETARY), path)
    assert_in_order(
        file.text,
        f"{NAME}公告\n2027年第1号",
        "将第五条修改为：“协会负责组织实施本公约",
        "增加第九条之一：“成员单位应当每年开展自查。”",
        "删去第十七条。",
        "定为：2",
        "共4家，赞成3票，反对1票，弃权0票",
        f"自{in_chinese(version['in_force_on'])}起施行",
    )
    assert "Article 17 is repealed" in (await word_of(staff(work, Role.REGISTRAR), path, "en")).text


async def test_the_announcement_lists_only_the_rule_that_changed(work, announcement):
    file = await word_of(staff(work, Role.SECRETARY), announcement)

    assert file.text.count("定为") == 1, "each listed rule has the words 定为 (is set to)"


async def test_everybody_finds_the_announcement_but_only_staff_get_its_word_file(
    work, announcement
):
    path, public = announcement, PortalClient(work.suite)
    file = await word_of(staff(work, Role.SECRETARY), path)

    assert path in await public.html("/search?q=2027年第1号")
    assert printed_text((await public.get(f"/zh{path}")).text) == squeezed(file.text)
    assert (
        await status(public, f"{path}.docx")
        == await status(member(work, OTHER), f"{path}.docx")
        == 404
    )


async def test_the_announcement_of_a_corrected_misprint_says_that_there_was_no_ballot(work):
    text = await work.secretary.get("/v1/convention")
    wording = next(one["texts"]["zh"] for one in text["provisions"] if one["id"] == "art_6")
    change = {"kind": "replace", "id": "art_6", "texts": {"zh": wording.replace("。", "！", 1)}}
    fields = {"title": {"zh": "更正标点"}, "reasons": {"zh": "排印有误。"}, "changes": [change]}
    draft = await work.secretary.post(
        "/v1/proposal-drafts", fields | {"base_version": text["version"]["version"]}, 201
    )
    waiting = await work.secretary.post(f"{path_of(draft)}/correction", expect=202)
    await work.scenario.with_role(Role.REGISTRAR).approve(waiting)
    await work.scenario.advance_days(40)
    proposal = (await work.secretary.get("/v1/proposals"))["items"][0]
    file = await word_of(staff(work, Role.SECRETARY), f"{page_of(proposal)}/papers/announcement")
    assert_in_order(file.text, "将第六条修改为", "未经表决。提出异议的成员单位：0家。")


async def test_the_papers_for_joining_name_the_company_and_the_version(work):
    application = await work.application("clerk")
    clerk = PortalClient(work.suite, "clerk")
    details = application["particulars"]
    path = f"{page_of(application)}/papers"
    text = await work.secretary.get("/v1/convention")
    convention = f"《{text['titles']['zh']}》（第{text['version']['version']}版）"

    for paper, title in (("application", "加入公约申请书"), ("instrument", "公约加入书")):
        file = await word_of(clerk, f"{path}/{paper}")
        name = details["legal_name_zh"]
        code = application["identifier"]
        person = details["legal_representative"]
        parts = {
            "application": (convention, name, code, "应用服务", person),
            "instrument": (name, convention, code, person, "经办人", "clerk", "□全部"),
        }
        assert_in_order(file.text, title, NAME, *parts[paper], "单位（盖章）", "（签字）")
        english = await word_of(staff(work, Role.REGISTRAR), f"{path}/{paper}", "en")
        assert details["legal_name_en"] in english.text


async def test_a_third_party_cannot_download_the_papers_for_joining(work):
    path = f"{page_of(await work.application('another clerk'))}/papers"

    for paper in ("application", "instrument"):
        assert await status(PortalClient(work.suite, "third-party"), f"{path}/{paper}.docx") == 404


async def test_a_retracted_application_has_no_instrument_of_accession(work):
    application = await work.application("retracting clerk")
    clerk, path = PortalClient(work.suite, "retracting clerk"), f"{page_of(application)}/papers"

    await clerk.api.act(application, "retraction")

    assert await status(clerk, f"{path}/instrument") == 404


async def test_the_form_suggests_the_next_number_and_marks_one_that_is_taken(work):
    secretary = staff(work, Role.SECRETARY)
    await work.circular("YIA/7")
    draft = await work.secretary.post("/v1/circulars", texts.a_circular(), 201)
    assert printed_text((await secretary.get(f"/zh{page_of(draft)}")).text).startswith("草稿")
    refused = await secretary.submit(f"{page_of(draft)}/issue", {"document_number": "YIA/7"})
    assert (
        "Document number: Another document already has this number. The next free number is YIA/8"
        in text_of(refused)
    )
    assert "YIA/8" in await secretary.complete(f"{page_of(draft)}/issue")
    assert draft["id"] in await member(work, OTHER).html("/search?q=yia 8")
