"""Acts on circulars, the inbox, petitions and webhooks."""

import csv
import io
from collections.abc import Awaitable, Callable, Mapping
from urllib.parse import urljoin

from openpyxl import load_workbook

from tests.e2e.pages.convention import agree_as
from tests.e2e.pages.visitor import Visitor
from tests.support.association_requests import png_image
from tests.support.ports import free_port
from tests.support.webhook_receiver import echo_challenge, running_receiver

A_CIRCULAR: Mapping[str, str | bool] = {
    "category": "Policy",
    "title.zh": "关于自查的通知",
    "body.zh": "请自查。",
    "audience.kind": "All members",
    "acknowledgement_required": True,
}


async def name_the_association(they: Visitor) -> None:
    """The secretary sets names and a seal, and takes the first picture back."""
    await they.become("secretary")
    await they.open("/association")
    names = {"name_zh": "云川市互联网行业协会", "name_en": "Yunchuan Internet Association"}
    await they.do("Save the name", {**names, "icp_number": "京ICP备00000000号"})
    assert names["name_en"] in await they.page.title()
    await they.attach("Upload a seal", "seal.png", "image/png", png_image())
    await they.do("Remove the seal")
    await they.attach("Upload a seal", "seal.png", "image/png", png_image(120))


async def send_a_circular(they: Visitor) -> None:
    """The secretary edits a circular, postpones and issues it. A member acknowledges it (Art. 19)."""
    await they.become("secretary")
    await they.open("/circulars")
    await they.do("Write a circular", A_CIRCULAR)
    circular = they.path
    await they.do("Edit the draft", {"body.zh": "请于月底前自查。"})
    for _ in range(2):
        await they.attach("Attach a file", "checklist.pdf", "application/pdf", b"%PDF-1.7")
    await they.do("Delete the file")
    await they.do("Schedule", {"issue_at": "2199-01-01T09:00"})
    await they.do("Cancel the schedule")
    await they.do("Issue")
    await they.become("member-a")
    await they.open("/inbox?unacknowledged=true")
    await they.sees("关于自查的通知")
    await they.follow("关于自查的通知")
    await they.do("Acknowledge")
    await they.sees("Acknowledged on")
    await they.follow("See what it is about")
    await they.sees("checklist.pdf")
    await they.become("secretary")
    await they.open(circular)
    await they.do("Remind those who have not")
    await they.follow("Who has not acknowledged")
    await they.open(circular)
    await they.do("Correct", {"mistake": "期限有误。"})
    await they.open("/circulars?status=draft")
    await they.follow("关于自查的通知")
    await they.do("Discard")
    for part in ("file", "text"):
        await they.open(circular)
        await they.do(f"Block the {part}", {"reasons": "误发。"})
        await agree_as(they, "registrar")
        await they.become("secretary")
    await they.open(circular)
    await they.sees("cannot be called back")


async def state_a_wish(they: Visitor) -> None:
    """A member states a wish. The secretary passes it on to a department and answers it (Art. 19)."""
    await they.become("member-c")
    await they.open("/petitions")
    await they.do("Write to the association", {"title": "统一接口", "text": "请反映。"})
    path = they.path
    await they.become("secretary")
    await they.open(path)
    await they.do("Pass it on", {"department": "主管部门", "receipt": "收文第7号"})
    await they.do("Answer", {"text": "已转达。"})
    await they.sees("已转达。")
    await they.do("Correct the answer", {"text": "已口头转达。"})
    await they.do("Take it back")
    await they.open(path)
    await they.do("Correct the answer", {"text": "未转达。"})
    act = they.path
    await they.become("secretary-2")
    await they.open(act)
    await they.do("Decline", {"reasons": "确已转达。"})
    await they.become("secretary")
    await they.open(path)
    await they.do("Correct the answer", {"text": "已书面转达。"})
    await agree_as(they, "secretary-2")
    await they.become("member-c")
    await they.open(path)
    await they.sees("已书面转达。")


async def choose_what_to_receive(they: Visitor) -> None:
    """A member reads a notice, and receives others only in one way. An officer gets e-mail for a while."""
    await they.become("member-c")
    await they.open("/inbox?unread=true")
    await they.follow_first(".unread")
    await they.do("Mark as read")
    await they.open("/inbox?unread=true")
    await they.do("Mark all as read")
    await they.open("/inbox")
    await they.do("Save", {"email": True})
    assert await they.page.locator('[name="email"]').first.is_checked()
    await they.become("secretary")
    await they.open("/inbox")
    await they.do("Save", {"email": "secretary@association.example"})
    await they.do("Get no e-mail")
    assert await they.page.locator('[name="email"]').input_value() == ""


async def connect_a_system(they: Visitor) -> None:
    """A member registers a webhook, tests it, and gets a delivery again."""
    async with running_receiver(echo_challenge) as receiver:
        await they.become("member-c")
        await they.open("/webhook-endpoints")
        await they.do("Add a webhook", {"target_url": receiver.url("system")})
        await they.sees("whsec_")
        await they.open("/webhook-endpoints")
        await they.follow(receiver.address)
        endpoint = they.path
        await they.sees("Send a test event")
        await they.do("Change", {"description": "测试"})
        await they.do("Send a test event", {"type": "A circular"})
        await they.sees("A circular was sent")
        await they.follow("A circular was sent")
        await they.do("Send it again")
        await they.open(endpoint)
        await they.do("Send again", {"since": "2026-01-01T09:00"})
        await they.do("Replace the secret")
        await they.open(endpoint)
        await they.do("Delete")


async def enable_a_system(they: Visitor) -> None:
    """A member enables a webhook whose system was out of order when it was registered."""
    await they.become("member-c")
    await they.open("/webhook-endpoints")
    await they.do("Add a webhook", {"target_url": f"http://127.0.0.1:{free_port()}/"})
    await they.open("/webhook-endpoints")
    await they.follow("127.0.0.1")
    await they.sees("Enable")
    await they.do("Enable")


async def change_the_words(they: Visitor) -> None:
    """The operator changes the words of a notice after a look at an example, and takes the change back."""
    await they.become("operator")
    await they.open("/operator")
    await they.follow("Change the words")
    words = {
        f"{part}.{language}": "新。" for part in ("title", "body") for language in ("zh", "en")
    }
    await they.do("Change", {**words, "dry_run": True})
    assert "Nothing was saved" in await they.page.inner_text("h1")
    await they.open("/wordings")
    await they.do("Change", words)
    await they.do("Use the original words")


async def handle_stuck_events(they: Visitor, insert: Callable[[], Awaitable[None]]) -> None:
    """The operator retries an event that failed too often, and skips another one. ``insert`` adds such an event."""
    await they.become("operator")
    for action in ("Retry", "Skip"):
        await insert()
        await they.open("/operator")
        await they.do(action)


async def read_the_figures(they: Visitor) -> None:
    """The secretary shows the board what happened, as a page and as a spreadsheet."""
    await they.become("secretary")
    await they.open("/figures")
    await they.sees("Circulars issued")
    link = they.page.get_by_role("link", name="Download (CSV)")
    address = urljoin(they.page.url, str(await link.get_attribute("href")))
    file = (await (await they.page.request.get(address)).body()).decode("utf-8-sig")
    rows = dict(csv.reader(io.StringIO(file)))
    assert int(rows["Circulars issued"]) > 0
    assert int(rows["Members"]) > 0
    joined = []  # the story can have passed New Year since the unit joined
    for report in await they.page.get_by_role("link", name="Download the report for").all():
        async with they.page.expect_download() as saved:
            await report.click()
        book = load_workbook(io.BytesIO((await (await saved.value).path()).read_bytes()))
        joined += [row[1] for row in book["Joined"].values]
    assert joined.count("北京新成员有限公司") == 1
