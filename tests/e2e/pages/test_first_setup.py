"""The first hour of an association, led by its home page, until its members have signed in by e-mail and acted."""

import csv
import io
from pathlib import Path

import pytest
from playwright.async_api import expect

from deploy.demo.member_list import invented_member_list
from tests.support.amendments.convention import convention_import_body
from tests.support.eventually import eventually
from tests.support.pages.guests import PETITION_TEXT, Guest, guest_of_new_installation
from tests.support.pages.visitor import DESK, PHONE
from tests.support.postgres import TestPostgres

CONTACT = "info@unit.example"
A_CIRCULAR = {
    "title_zh": "关于自查的通知",
    "body_zh": "请自查。",
    "category": "Policy",
    "response": "Confirm receipt",
}


def naming(address: str, contact: str) -> tuple[str, bytes]:
    """Build a list of two members: one with its representative's address, and one with only ``contact``.

    Also returns the English name of the first.
    """
    header, first, second = csv.reader(io.StringIO(invented_member_list(2).decode()))
    out = io.StringIO()
    first[header.index("contact_email")], second[header.index("contact_email")] = "", contact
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
    """The secretary names the association, imports its text, and enters the staff."""
    await take_step(they, "secretary", "Enter the association’s name")
    await they.do("Edit the name", {"name_zh": "示例协会", "name_en": "Example Association"})
    await take_step(they, "secretary", "Import the convention")
    text = convention_import_body()
    titles = {f"title_{language}": words for language, words in text["title"].items()}
    await they.press("Check the text", {**titles, "text": text["text"]})
    await they.do(
        "Import now", {"division": "The sectors of the Internet", "in_force_on": "2020-01-01"}
    )
    await take_step(they, "secretary", "Enter your staff")
    await they.follow("secretary@unit.example")
    await they.do("Edit details", {"name": "林晓"})


async def assert_a_contact_gets_the_previewed_invitation_only_after_approval(they: Guest) -> None:
    await take_step(they, "registrar", "Invite the members")
    await they.keep_snapshot("member access")
    await they.follow("Invite members by e-mail")
    await they.sees(CONTACT)
    await they.keep_snapshot("invitation")
    preview = await they.page.locator("main .written").inner_text()
    await they.do("Submit for approval")
    request = they.path
    assert they.mails.to(CONTACT) == []
    await they.become("registrar-2")
    await they.open(request)
    await they.keep_snapshot("invitation to approve")
    await they.do("Approve")
    permissions = preview[preview.index("Your permissions: read circulars") :]
    assert " ".join(permissions.split()) in " ".join((await first_email(they, CONTACT)).split())


async def first_email(they: Guest, address: str) -> str:
    """Wait for the only e-mail to ``address``, and return its text."""

    async def has_arrived() -> bool:
        return bool(they.mails.to(address))

    await eventually(has_arrived)
    (email,) = they.mails.to(address)
    return email.get_body(("plain",)).get_content()


async def send_a_circular(they: Guest) -> None:
    await take_step(they, "secretary", "Send the first circular")
    await they.do("Save and preview", A_CIRCULAR)
    await they.do("Send now")


async def assert_the_home_page_lists_no_more_first_steps(they: Guest) -> None:
    await they.open("/")
    await expect(they.page.get_by_role("heading", name="First steps")).to_have_count(0)


async def import_the_members(they: Guest, file: bytes) -> None:
    await take_step(they, "registrar", "Import the list of members")
    await they.attach("Check the list first", "members.csv", "text/csv", file)
    await they.sees("zhang@unit.example")
    await they.do("Import")
    await they.sees("Imported members")


async def assert_the_representative_is_emailed_only_after_approval(they: Guest, unit: str) -> None:
    await release(they)
    text = await first_email(they, "zhang@unit.example")
    assert f"you can act for {unit} under the convention. Your permissions: all" in text
    assert they.url in text


async def assert_a_contact_confirms_receipt_with_limited_permissions(they: Guest) -> None:
    await take_step(they, "info", A_CIRCULAR["title_zh"])
    await they.do("Confirm receipt")
    await they.open("/")
    await they.sees("Need more permissions?")
    await they.keep_snapshot("home of a contact")


async def assert_the_registrar_sees_that_the_contact_has_signed_in(they: Guest) -> None:
    await they.become("registrar")
    await they.open("/member-access")
    await they.sees("Has signed in 1")
    await they.keep_snapshot("who has signed in")


async def assert_the_representative_acts_for_the_member(they: Guest, unit: str) -> None:
    await take_step(they, "zhang", A_CIRCULAR["title_zh"])
    await they.sees("Example Association")
    await they.do("Confirm receipt")

    await they.open("/mandates")
    await they.sees(unit)

    await they.open("/petitions")
    await they.do("Contact the office", {"title": "统一接口", "text": PETITION_TEXT})
    await they.sees(PETITION_TEXT)


@pytest.mark.parametrize(
    "widths", [(PHONE, DESK), pytest.param((DESK, PHONE), marks=pytest.mark.soak)]
)
async def test_the_first_steps_on_the_home_page_are_enough_to_set_up_a_new_association(
    postgres: TestPostgres,
    monkeypatch: pytest.MonkeyPatch,
    screenshots: Path | None,
    widths: tuple[int, int],
) -> None:
    """An office that only follows its home page gets from an empty installation to members who can act.

    Each step is offered in turn, and needs the result of the steps before it.
    """
    async with guest_of_new_installation(postgres, monkeypatch, screenshots) as they:
        they.members_width, they.officers_width = widths
        await set_up_the_office(they)
        unit, file = naming("zhang@unit.example", CONTACT)

        await import_the_members(they, file)
        assert they.mails.to("zhang@unit.example") == [], "e-mailed before the approval"
        await assert_a_contact_gets_the_previewed_invitation_only_after_approval(they)
        await assert_the_representative_is_emailed_only_after_approval(they, unit)

        await send_a_circular(they)
        await assert_the_home_page_lists_no_more_first_steps(they)

        await assert_a_contact_confirms_receipt_with_limited_permissions(they)
        await assert_the_registrar_sees_that_the_contact_has_signed_in(they)
        await assert_the_representative_acts_for_the_member(they, unit)
