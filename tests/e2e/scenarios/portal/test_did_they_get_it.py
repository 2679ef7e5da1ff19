"""Opening a circular marks it as read, and the secretary sees what each member has done with it."""

from dataclasses import dataclass

import pytest
import pytest_asyncio
from lxml import html

from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.paperwork import MEMBERS, OTHER, REPORTER, RESPONDENT, Paperwork
from tests.support.pages.portal_client import PortalClient

pytestmark = pytest.mark.asyncio(loop_scope="module")

ATTENDING = {"answers": [{"是否参加": "参加", "姓名": "王敏"}]}


@dataclass
class Sent:
    circular_page: str
    notice_id: str


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(suite):
    return await Paperwork.start(suite)


@pytest_asyncio.fixture(loop_scope="module")
async def sent(work):
    """A new circular with a reply slip, to all members."""
    return await send(work)


async def send(work, **changes):
    circular = await work.circular(**changes)
    (notice,) = await eventually(
        lambda: work.secretary.list_all(f"/v1/notices?about_id={circular['id']}")
    )
    return Sent(f"/circulars/{circular['id']}", notice["id"])


def member(work, place=REPORTER):
    return PortalClient.of_unit(work.suite, work.scenario.units[place])


def secretary(work):
    return PortalClient(work.suite, "li", Role.SECRETARY)


async def message_of(work, sent):
    return await member(work).api.get(f"/v1/inbox/{sent.notice_id}")


async def receipt_rows(reader, path):
    page = html.fromstring((await reader.get_page(path)).text)
    rows = page.xpath("//table[contains(@class, 'receipts')]/tbody/tr")
    return [" ".join(row.text_content().split()) for row in rows]


@pytest.mark.parametrize("page", ["message", "circular"])
async def test_opening_a_page_marks_it_as_read_and_confirms_nothing(work, sent, page):
    await member(work).text(f"/inbox/{sent.notice_id}" if page == "message" else sent.circular_page)

    message = await message_of(work, sent)
    assert message["read_at"] is not None
    assert message["acknowledged_at"] is None


@pytest.mark.parametrize(
    ("method", "headers"),
    [
        ("GET", {"Sec-Purpose": "prefetch;prerender", "Sec-Fetch-Dest": "document"}),
        ("GET", {"Purpose": "prefetch"}),
        ("GET", {"Sec-Fetch-Dest": "empty"}),
        ("GET", {"Cookie": ""}),
        ("HEAD", {}),
    ],
    ids=["prerender", "prefetch", "a script", "a mail server's scanner", "HEAD"],
)
async def test_a_program_that_follows_the_link_does_not_mark_it(work, sent, method, headers):
    await member(work).request(method, f"/inbox/{sent.notice_id}", headers)

    assert (await message_of(work, sent))["read_at"] is None


async def test_a_prefetched_message_can_be_marked_with_its_button(work):
    sent = await send(work, reply_slip=None, acknowledgement_required=False)
    page = await member(work).request("GET", f"/inbox/{sent.notice_id}", {"Purpose": "prefetch"})

    await member(work).send(HtmlForm(page))

    assert (await message_of(work, sent))["read_at"] is not None


@pytest.mark.parametrize("tab", ["", "outstanding"])
async def test_the_search_finds_every_recipient_with_its_state(work, sent, tab):
    await member(work).api.put(f"/v1/inbox/{sent.notice_id}/reply", ATTENDING)
    await member(work, RESPONDENT).text(f"/inbox/{sent.notice_id}")

    rows = await receipt_rows(secretary(work), f"{sent.circular_page}?status={tab}&q=yunchuan")

    states = {place: row for row in rows for place, names in enumerate(MEMBERS) if names[1] in row}
    assert len(states) == len(MEMBERS)
    assert "Replied on" in states[REPORTER]
    assert "Read on" in states[RESPONDENT]
    assert "Not replied" in states[RESPONDENT]
    assert "Unread" in states[OTHER]


async def test_the_search_in_a_delivery_record_ignores_the_open_tab(work, sent):
    path = f"/notices/{sent.notice_id}?status=acknowledged&q=Wangjiang"

    assert MEMBERS[OTHER][1] in await secretary(work).text(path)


async def test_a_members_page_lists_the_circulars_that_it_was_sent(work, sent):
    await member(work).api.put(f"/v1/inbox/{sent.notice_id}/reply", ATTENDING)
    audience = {"kind": "members", "members": [work.scenario.units[OTHER]]}
    await send(work, title={"zh": "只给别家"}, audience=audience)

    own, other = [
        await receipt_rows(secretary(work), f"/members/{work.scenario.units[place]}")
        for place in (REPORTER, OTHER)
    ]

    assert "Replied on" in own[0]
    assert "只给别家" not in str(own)
    assert "只给别家" in other[0]
    assert "Unread Not replied" in other[1]


async def test_a_corrected_circular_needs_no_answer(work):
    circular = await work.circular()
    await work.secretary.act(await work.secretary.act(circular, "correction", {}, 201), "issue")

    path = f"/v1/notices/receipts?unit={work.scenario.units[OTHER]}"
    correction, original, *_earlier = (await work.secretary.get(path))["items"]

    assert correction["is_outstanding"]
    assert not original["is_outstanding"]


async def test_a_registrar_sees_no_circulars_on_a_members_page(work, sent):
    registrar = PortalClient(work.suite, "chen", Role.REGISTRAR)

    assert await receipt_rows(registrar, f"/members/{work.scenario.units[OTHER]}") == []


async def test_a_record_names_the_same_hidden_parts_for_every_member(work):
    await work.scenario.case(RESPONDENT)
    hidden = (
        "Not shown with your permissions: disputes, complaints, violation cases, self-assessments, deadlines, "
        "published violations, certificates of membership, no-violation certificates."
    )

    for place in (RESPONDENT, OTHER):
        record = await secretary(work).text(f"/members/{work.scenario.units[place]}/record")
        assert hidden in record
        assert "Could not be loaded" not in record


async def test_a_reply_slip_that_is_long_overdue_is_folded_away(work, sent):
    await work.scenario.advance_days(30)
    recent = await send(work)

    page = html.fromstring((await member(work, OTHER).get_page("/")).text)

    folded = page.xpath("//details//div[contains(@class, 'task')]/a/@href")
    shown = page.xpath("//section/div[contains(@class, 'task')]/a/@href")
    assert f"/en/inbox/{sent.notice_id}" in folded
    assert shown == [f"/en/inbox/{recent.notice_id}"]


async def test_the_delivery_records_and_their_export_leave_out_messages_to_staff(work, sent):
    petition = await member(work).api.post(
        "/v1/petitions", {"title": "培训", "text": "何时？"}, 201
    )
    (to_staff,) = await eventually(
        lambda: work.secretary.list_all(f"/v1/notices?about_id={petition['id']}")
    )

    page = await secretary(work).html("/notices")
    (export,) = html.fromstring(page).xpath("//a[@class='export']/@href")
    sheet = (await secretary(work).download(export.replace(".xlsx", ".csv"))).decode()

    assert sent.notice_id in page
    assert to_staff["id"] not in page
    assert to_staff["title"]["en"] not in sheet
