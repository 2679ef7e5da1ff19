"""The first hour of an association, led by its home page. A list names the representatives, who sign in by e-mail and act."""

import csv
import io
from pathlib import Path

import pytest
from playwright.async_api import expect

from deploy.demo.member_list import invented_member_list
from tests.e2e.pages.test_sign_in_by_mail import A_WISH, Guest, guests
from tests.e2e.pages.visitor import DESK, PHONE
from tests.support.convention import convention_import_body
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres

A_CIRCULAR = {
    "title_zh": "关于自查的通知",
    "body_zh": "请自查。",
    "category": "Policy",
    "response": "Confirm receipt",
}


def naming(address: str) -> tuple[str, bytes]:
    """A list of two units, the first with the address of its representative. Also returns the English name of this unit."""
    header, first, second = csv.reader(io.StringIO(invented_member_list(2).decode()))
    out = io.StringIO()
    rows = [[*header, "representative_email"], [*first, address], [*second, ""]]
    csv.writer(out).writerows(rows)
    return first[1], out.getvalue().encode()


async def release(they: Guest) -> None:
    """A second registrar finds the people on the home page, looks at them, and releases them."""
    await they.become("registrar-2")
    await they.open("/")
    await they.sees("Legal representatives")
    await they.follow("Legal representatives")
    await they.sees("zhang@unit.example")
    await they.keep_snapshot("named representatives")
    await they.do("Approve")
    await they.sees("Approved by")


async def take_step(they: Guest, who: str, step: str) -> None:
    """Go to one of the first steps, or to a duty, from the home page."""
    await they.become(who)
    await they.page.locator("header a").first.click()
    await they.sees(step)
    await they.keep_snapshot(f"first steps of {who}")
    await they.follow(step)


async def set_up_the_office(they: Guest) -> None:
    """The secretary names the association, imports its text, and sends the first circular."""
    await take_step(they, "secretary", "Enter the association’s name")
    await they.do("Edit the name", {"name_zh": "示例协会", "name_en": "Example Association"})
    await take_step(they, "secretary", "Enter your staff")
    await they.follow("secretary@unit.example")
    await they.do("Edit details", {"name": "林晓"})
    await take_step(they, "secretary", "Import the text")
    text = convention_import_body()
    titles = {f"title_{language}": words for language, words in text["title"].items()}
    await they.press("Check the text", {**titles, "text": text["text"]})
    await they.do("Import now", {"division": "The sectors of the Internet"})
    await take_step(they, "secretary", "Send the first circular")
    await they.do("Save and preview", A_CIRCULAR)
    await they.do("Send now")
    await they.open("/")
    await expect(they.page.get_by_role("heading", name="First steps")).to_have_count(0)


@pytest.mark.parametrize(
    "widths", [(PHONE, DESK), pytest.param((DESK, PHONE), marks=pytest.mark.soak)]
)
async def test_an_office_follows_its_first_steps_and_whom_its_list_names_acts(
    postgres: TestPostgres,
    monkeypatch: pytest.MonkeyPatch,
    screenshots: Path | None,
    widths: tuple[int, int],
) -> None:
    async with guests(postgres, monkeypatch, screenshots) as they:
        they.members_width, they.officers_width = widths
        unit, file = naming("zhang@unit.example")
        await take_step(they, "registrar", "Import the list of members")
        await they.attach("Check the list first", "members.csv", "text/csv", file)
        await they.sees("zhang@unit.example")
        await they.do("Import")
        await they.sees("Imported members")
        assert they.mails.to("zhang@unit.example") == []
        await release(they)

        async def is_invited() -> bool:
            return len(they.mails.to("zhang@unit.example")) == 1

        await eventually(is_invited)
        (email,) = they.mails.to("zhang@unit.example")
        text, _ = (part.get_content() for part in email.iter_parts())
        assert f"you can act for {unit} under the convention. Your permissions: all" in text
        assert they.url in text

        await set_up_the_office(they)
        await take_step(they, "zhang", A_CIRCULAR["title_zh"])
        await they.sees("Example Association")
        await they.do("Confirm receipt")
        await they.open("/mandates")
        await they.sees(unit)
        await they.open("/petitions")
        await they.do("Contact the office", {"title": "统一接口", "text": A_WISH})
        await they.sees(A_WISH)
