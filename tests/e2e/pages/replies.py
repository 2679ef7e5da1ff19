"""Acts on reply slips."""

from urllib.parse import urljoin

from tests.e2e.pages.notices import A_CIRCULAR
from tests.e2e.pages.visitor import Visitor

SLIP = "Will you come: yes/no\nSeats: number\nStamped slip: file\neach person\nName\nRoom: single/shared"


async def collect_replies(they: Visitor) -> None:
    """A member fills in a reply slip and adds a file. The secretary enters what another one said, and gets the workbook."""
    await they.become("secretary")
    await they.open("/circulars")
    await they.do("Write a circular", {**A_CIRCULAR, "title.zh": "会议通知", "reply_slip": SLIP})
    await they.do("Issue")
    circular = they.path
    await they.become("member-a")
    await they.open("/inbox?unacknowledged=true")
    await they.sees("会议通知")
    await they.follow("会议通知")
    first = {"answers.0.Will you come": "yes", "answers.0.Seats": "2", "answers.0.Name": "王敏"}
    await they.do("One more", first)
    await they.do("Send the reply", {"answers.1.Name": "李强", "answers.1.Room": "shared"})
    await they.attach("Send the reply", "回执.pdf", "application/pdf", b"%PDF-1.7")
    await they.sees("李强")
    await they.become("secretary")
    await they.open(circular)
    await they.follow("The replies")
    await they.follow("Who is missing")
    await they.do("Fill in", {"answers.0.Will you come": "no"})
    await they.sees("yes 1 · no 1")
    for name, start in (("Download the workbook", b"PK"), ("回执.pdf", b"%PDF")):
        link = await they.page.get_by_role("link", name=name).get_attribute("href")
        file = await they.page.request.get(urljoin(they.page.url, link))
        assert (await file.body()).startswith(start)
