"""A unit prints a certificate of its membership, and a stranger checks it without a network."""

import base64
import zlib

import pytest
from playwright.async_api import expect

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from shared.kernel.actor import Role
from tests.e2e.pages.members import issue_a_certificate, name_of
from tests.e2e.pages.proofs import sign_checkpoint
from tests.e2e.pages.visitor import Visitor, visiting
from tests.support.browser import chromium
from tests.support.eventually import eventually
from tests.support.postgres import TestPostgres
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


async def code_on(they: Visitor, postgres: TestPostgres) -> str:
    """What the code on the certificate says, as soon as the log has a checkpoint with it."""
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
        await issue_a_certificate(they)
        await they.sees("Open this page again")
        url = await code_on(they, postgres)
        unit = they.page.url.partition("/certificates/")[0]
        paper = await they.page.pdf(prefer_css_page_size=True)
        assert paper.count(b"/MediaBox") == 1, "it fits on one page"

        stranger = await browser.new_page()
        await stranger.goto(url)
        found, problem = stranger.get_by_role("status"), stranger.get_by_role("alert")
        name = await name_of(they, 1)
        await expect(found).to_contain_text(name)
        await expect(found).to_contain_text("The log was signed with this key")
        await expect(found).to_contain_text("The unit may have left since")

        await stranger.context.set_offline(True)
        field = stranger.get_by_label("What the QR code says")
        await field.fill(altered(url, name, f"{name[:-1]}!"))
        await expect(problem).to_contain_text("Refused")
        await expect(found).to_be_empty()
        await field.fill(url)
        await expect(found).to_contain_text(name)
        await expect(problem).to_be_empty()

        await they.page.goto(unit)
        await they.do("Leave the convention")
        for button, proved in (
            ("Certify the past membership", "was a member of the convention"),
            ("Certify that no breach was found", "no published result found a breach"),
        ):
            await they.page.goto(unit)
            await they.follow("Record of the unit")
            await they.do(button)
            await field.fill(await code_on(they, postgres))
            await expect(found).to_contain_text(proved)
            await expect(found).to_contain_text(name)
