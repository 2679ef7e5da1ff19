"""Two people work on the same record, or one sends a form twice. Nobody's work is lost or repeated."""

import re

import pytest
import pytest_asyncio

from deploy.demo.caller import path_of
from shared.kernel.actor import Role
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient, page_of, text_of
from tests.support.requests.world import a_circular
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def office(suite):
    async with association(suite, 2) as scenario:
        yield scenario


@pytest.fixture
def secretaries(suite):
    return [PortalClient(suite, name, Role.SECRETARY) for name in ("li", "wang")]


@pytest.fixture
def member(suite, office):
    return PortalClient.of_unit(suite, office.units[0])


@pytest_asyncio.fixture(loop_scope="module")
async def notice_page(office, secretaries):
    """The inbox page of a new circular with a reply slip."""
    api = secretaries[0].api
    slip = a_circular(reply_slip="是否参加：参加/不参加\n每人：\n姓名\n手机")
    circular = await api.act(await api.post("/v1/circulars", slip, 201), "issue")
    (notice,) = (await api.get(f"/v1/notices?about_id={circular['id']}"))["items"]
    return f"/inbox/{notice['id']}"


async def test_the_second_reply_shows_the_first_and_keeps_its_own_input(member, notice_page):
    first, second = [await member.open_form(f"{notice_page}/reply") for _ in range(2)]
    assert (await member.send(first, {"q0": "参加", "rows-0-q1": "张示"})).status_code == 303

    late = await member.send(second, {"q0": "参加", "rows-0-q1": "李示"})

    assert (late.status_code, HtmlForm(late).values["rows-0-q1"]) == (412, ["李示"])
    assert "would replace theirs: 张示" in text_of(late)
    reply = (await member.api.get(f"/v1{notice_page}"))["reply"]
    assert reply["answers"][0]["姓名"] == "张示"


async def test_the_api_replaces_a_reply_only_if_the_caller_has_seen_the_latest(member, notice_page):
    await member.complete(f"{notice_page}/reply", {"q0": "参加", "rows-0-q1": "张示"})
    first = (await member.api.get(f"/v1{notice_page}"))["reply"]["answered_at"]

    async def replace(seen, expect):
        body = {"answers": [{"是否参加": "不参加"}], "seen_answered_at": seen}
        await member.api.request("PUT", f"/v1{notice_page}/reply", body, expect=expect)

    await replace(seen=None, expect=412)
    await replace(seen=first, expect=200)
    await replace(seen=first, expect=412)  # the first reply is no longer the latest


async def test_a_caller_that_omits_what_it_has_seen_replaces_any_reply(member, notice_page):
    """The operation takes no ``If-Match``, so a wrong one is ignored."""
    await member.complete(f"{notice_page}/reply", {"q0": "参加", "rows-0-q1": "张示"})
    body = {"answers": [{"是否参加": "不参加"}]}

    await member.api.request(
        "PUT", f"/v1{notice_page}/reply", body, headers={"If-Match": '"0-a"'}, expect=200
    )


async def test_a_draft_gets_one_secretary_s_text_and_the_other_s_title(office, secretaries):
    li, wang = secretaries
    named = a_circular(audience={"kind": "members", "members": office.units})
    draft = await li.api.post("/v1/circulars", named, 201)
    opened = await wang.open_form(f"{page_of(draft)}/change")
    await li.complete(f"{page_of(draft)}/change", {"body_zh": "会议改在三楼。"})
    merged = await wang.send(opened, {"title_zh": "关于开会的通知"})
    assert (merged.status_code, (await li.api.get(path_of(draft)))["title"]) == (
        412,
        draft["title"],
    )
    await wang.follow(await wang.send(HtmlForm(merged)))
    saved = await li.api.get(path_of(draft))
    assert (saved["title"]["zh"], saved["body"]["zh"]) == ("关于开会的通知", "会议改在三楼。")


async def test_a_member_s_notes_keep_both_changes(suite, office):
    one, other = (PortalClient(suite, name, Role.REGISTRAR) for name in ("zhao", "sun"))
    path = f"/members/{office.units[0]}/extras"
    opened = await other.open_form(path)
    await one.complete(path, {"remark": "会费已缴"})
    await other.follow(await other.send(HtmlForm(await other.send(opened, {"function": "理事"}))))
    extras = (await one.api.get(f"/v1/members/{office.units[0]}"))["extras"]
    assert (extras["remark"], extras["function"]) == ("会费已缴", "理事")


@pytest.mark.parametrize(
    ("action", "fields"), [("issue", {}), ("scheduling", {"issue_at": "2199-01-04T09:00"})]
)
async def test_a_file_that_the_sender_has_not_seen_stops_the_circular(
    office, secretaries, action, fields
):
    li, wang = secretaries
    draft = await li.api.post("/v1/circulars", a_circular(), 201)
    opened = await li.open_form(f"{page_of(draft)}/{action}")
    await wang.complete(f"{page_of(draft)}/documents", {"files": ("内部.pdf", b"%PDF-1.7")})
    stopped = await li.send(opened, fields)
    assert (stopped.status_code, "内部.pdf" in text_of(stopped)) == (412, True)
    assert (await li.api.get(path_of(draft)))["version"] == draft["version"]
    await li.follow(await li.send(HtmlForm(stopped)))


@pytest.mark.parametrize(
    ("action", "words"), [("issue", "has been sent"), ("discarding", "has been discarded")]
)
async def test_saving_a_draft_that_has_moved_on_says_so_and_keeps_the_text(
    office, secretaries, action, words
):
    li, wang = secretaries
    draft = await li.api.post("/v1/circulars", a_circular(), 201)
    opened = await li.open_form(f"{page_of(draft)}/change")
    await wang.api.act(draft, action)
    text = text_of(await li.send(opened, {"body_zh": "改了很久的正文"}))
    assert words in text
    assert "改了很久的正文" in text
    assert not re.search("unavailable|Send again", text)


async def test_reloading_an_invitation_leaves_one_and_says_that_the_first_code_is_void(
    suite, office
):
    member = PortalClient.of_unit(suite, office.units[1])
    path = f"/members/{office.units[1]}/invitations"
    form = await member.open_form(path)
    fields = {"name": "孙悦", "kind": "entrusted", "scopes": ["vote"]}
    typed = {name: value for name, value in fields.items() if name in form.names}

    first, again = [text_of(await member.send(form, typed)) for _ in range(2)]

    assert "no longer valid" not in first, first
    assert "no longer valid" in again, first
    assert len((await member.api.get(f"/v1{path}"))["items"]) == 1


async def test_a_soft_line_break_is_a_line_break_and_a_refused_character_is_located(suite, office):
    member = PortalClient.of_unit(suite, office.units[0])
    refused = await member.submit(
        "/petitions/new", {"title": "关于会费", "text": "第一行\n第\a二行"}
    )
    assert "in line 2 at position 2" in text_of(refused)
    sent = await member.send(HtmlForm(refused), {"text": "第一行\v第二行"})
    petition = await member.api.get(sent.headers["location"].replace("/en/", "/v1/"))
    assert petition["text"] == "第一行\n第二行"


@pytest_asyncio.fixture(loop_scope="module")
async def claim(office, member):
    """The input for the form of a new dispute, with a file."""
    other = (await member.api.get(f"/v1/members/{office.units[1]}"))["legal_name_zh"]
    return {
        "parties": other,
        "title": "欠款",
        "text": "未付。",
        "documents": ("a.pdf", b"%PDF-1.7"),
    }


async def count_disputes(member):
    return len(await member.api.list_all("/v1/disputes"))


async def test_a_refused_form_does_not_count_as_sent(member, claim):
    form = await member.open_form("/disputes/new")
    await member.send(form, claim | {"text": ""})

    first = text_of(await member.follow(await member.send(form, claim)))

    assert "nothing was added" not in first


async def test_a_form_with_a_file_that_is_sent_again_adds_no_second_dispute(member, claim):
    form, before = await member.open_form("/disputes/new"), await count_disputes(member)
    await member.follow(await member.send(form, claim))

    again = text_of(await member.follow(await member.send(form, claim)))

    assert "nothing was added" in again
    assert await count_disputes(member) == before + 1


async def test_a_sent_form_that_is_edited_and_confirmed_adds_a_second_dispute(member, claim):
    form, before = await member.open_form("/disputes/new"), await count_disputes(member)
    await member.follow(await member.send(form, claim))

    asks_to_confirm = await member.send(form, claim | {"text": "另一笔。"})
    await member.follow(await member.send(HtmlForm(asks_to_confirm)))

    assert await count_disputes(member) == before + 2


async def test_a_repeated_draft_with_a_new_file_does_not_say_that_nothing_was_added(
    office, secretaries
):
    li = secretaries[0]
    form = await li.open_form("/circulars/new")
    fields = {"title_zh": "通知", "body_zh": "请参加。", "category": "self_discipline"}
    await li.follow(await li.send(form, fields))
    fields["files"] = ("议程.pdf", b"%PDF-1.7")
    added, again = [text_of(await li.follow(await li.send(form, fields))) for _ in range(2)]
    assert ("nothing was added" in added, "nothing was added" in again) == (False, True)


async def test_reloading_the_calendar_address_keeps_it(office, secretaries):
    li = secretaries[0]
    form, new = [await li.open_form("/agenda/calendar") for _ in range(2)]
    first, again, other = [
        re.findall(r"[\w-]+\.ics", (await li.send(one)).text) for one in (form, form, new)
    ]
    assert first == again != other
