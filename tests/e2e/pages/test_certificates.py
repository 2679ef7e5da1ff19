"""A member prints a certificate, and a third party verifies it offline."""

import base64
import zlib

import pytest
from playwright.async_api import expect

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from shared.kernel.actor import Role
from tests.e2e.pages.visitor import Visitor, visiting
from tests.support.browser import chromium
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres, raw_connection
from tests.support.topologies import Suite, embedded


async def enter_members(suite: Suite) -> None:
    """Import two members."""
    token = suite.issuer.token(sub="dev:registrar", roles=[Role.REGISTRAR])
    registrar, csv = Caller(suite.http, token), {"Content-Type": "text/csv"}
    job = await registrar.post(
        "/v1/imports", expect=202, content=invented_member_list(2), headers=csv
    )

    async def is_done() -> bool:
        return bool((await registrar.get(f"/v1/imports/{job['id']}"))["status"] == "done")

    await eventually(is_done)


async def sign_checkpoint(suite: Suite, postgres: TestPostgres) -> None:
    """Make the public log sign a checkpoint now, instead of within a minute."""
    async with raw_connection(postgres.server.url("notifications", "notifications")) as connection:
        await connection.execute("UPDATE log_state SET signed_at = '-infinity'")
    operator = Caller(suite.http, suite.issuer.token(sub="dev:operator", roles=[Role.OPERATOR]))
    await operator.post("/v1/test-clock", {"seconds": 1})  # runs all timers


async def code_on(they: Visitor, postgres: TestPostgres) -> str:
    """Return the content of the certificate's QR code, as soon as the log has a checkpoint with it."""
    code = they.page.get_by_role("link", name="Scan the code")

    async def is_in_log() -> bool:
        await sign_checkpoint(they.suite, postgres)
        await they.page.reload()
        return await code.count() == 1

    await eventually(is_in_log)
    return await code.get_attribute("href") or ""


def altered(url: str, old: str, new: str) -> str:
    """The code with another text in the certificate."""
    packed = url.partition("#")[2]
    text = zlib.decompress(base64.b32decode(packed + "=" * (-len(packed) % 8)), wbits=-15).decode()
    assert old in text
    packer = zlib.compressobj(wbits=-15)
    changed = packer.compress(text.replace(old, new, 1).encode()) + packer.flush()
    return base64.b32encode(changed).decode().rstrip("=")


@pytest.mark.timeout(300)
async def test_anybody_can_check_a_printed_certificate(postgres: TestPostgres) -> None:
    async with (
        embedded(postgres) as suite,
        chromium() as browser,
        visiting(browser, suite, Visitor) as they,
    ):
        await enter_members(suite)
        member, _ = (await suite.http.get("/v1/members")).json()["items"]
        unit, name = f"/members/{member['id']}", member["legal_name_en"]
        await they.become("member-a")
        await they.open(unit)
        await they.do("Get a certificate of membership")
        await they.sees("Reload this page")
        url = await code_on(they, postgres)
        paper = await they.page.pdf(prefer_css_page_size=True)
        assert paper.count(b"/MediaBox") == 1, "it fits on one page"

        stranger = await browser.new_page()
        await stranger.goto(url)
        found, problem = stranger.get_by_role("status"), stranger.get_by_role("alert")
        await expect(found).to_contain_text(name)
        await expect(found).to_contain_text("The log was signed with this key")
        await expect(found).to_contain_text("The organization may have left since")

        await stranger.context.set_offline(True)
        field = stranger.get_by_label("Content of the QR code")
        await field.fill(altered(url, name, f"{name[:-1]}!"))
        await expect(problem).to_contain_text("Verification failed")
        await expect(found).to_be_empty()
        await field.fill(url)
        await expect(found).to_contain_text(name)
        await expect(problem).to_be_empty()

        await they.open(unit)
        await they.do("Leave the convention")
        for button, proved in (
            ("Get a certificate of past membership", "was a member of the convention"),
            ("Get a no-violation certificate", "no published result found a violation"),
        ):
            await they.open(unit)
            await they.follow("Membership record")
            await they.do(button)
            await field.fill(await code_on(they, postgres))
            await expect(found).to_contain_text(proved)
            await expect(found).to_contain_text(name)
