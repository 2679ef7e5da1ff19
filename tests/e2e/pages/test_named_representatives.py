"""The first members of an association: a list names their representatives, who sign in by e-mail and act."""

import csv
import io

import pytest

from deploy.embedded.member_list import invented_member_list
from tests.e2e.pages.test_sign_in_by_mail import A_WISH, Guest, guests
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres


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
    await they.sees("Release legal representatives")
    await they.follow("Release legal representatives")
    await they.sees("zhang@unit.example")
    await they.do("Release")
    await they.sees("Released by")


@pytest.mark.timeout(300)
async def test_whom_the_list_names_is_invited_by_email_and_acts(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with guests(postgres, monkeypatch) as they:
        unit, file = naming("zhang@unit.example")
        await they.become("registrar")
        await they.open("/imports")
        await they.page.locator('[name="dry_run"]').check()
        await they.attach("Import a list", "members.csv", "text/csv", file)
        await they.sees("zhang@unit.example")
        await they.open("/imports")
        await they.attach("Import a list", "members.csv", "text/csv", file)
        await they.sees("done")
        assert they.mails.to("zhang@unit.example") == []
        await release(they)

        async def is_invited() -> bool:
            return len(they.mails.to("zhang@unit.example")) == 1

        await eventually(is_invited)
        (email,) = they.mails.to("zhang@unit.example")
        text, _ = (part.get_content() for part in email.iter_parts())
        assert f"you can act for {unit} in all matters" in text
        assert they.url in text

        await they.become("zhang")
        await they.open("/mandates")
        await they.sees(unit)
        await they.open("/petitions")
        await they.do("Write to the association", {"title": "统一接口", "text": A_WISH})
        await they.sees(A_WISH)
