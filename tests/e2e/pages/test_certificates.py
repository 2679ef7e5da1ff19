"""A member prints a certificate, and a third party verifies it online and offline."""

import base64
import zlib
from collections.abc import AsyncIterator

import pytest
import pytest_asyncio
from playwright.async_api import Page, expect

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from shared.kernel.actor import Role
from tests.e2e.pages.checkpoints import sign_checkpoint
from tests.support.deployment.topologies import Suite
from tests.support.eventually import eventually
from tests.support.pages.visitor import Visitor, visiting
from tests.support.postgres import TestPostgres

pytestmark = [pytest.mark.asyncio(loop_scope="module"), pytest.mark.timeout(300)]

OLD_CODE = (
    "/pages/certificate.html#"
    "NWHLXDWTKAIIM6Z7IXSDMZDTRYXXDAVUQVX3T6ESVRRSOTVWWHWOHY6ELHD7P5OGIZEDIVAUGQ6AEJIPQAUHQGGERLL6AEAKQRQKJEKG6P67H7"
    "7TRL3CWL4L5CLTIAYYGAAOYAAC7ICR3B3EQPFNUA3Q4IB4IR3MEBQAC4PB3BTWABBQD6HJAEEMPV6NLYVUR2RRRF7EMYBCCBFEI2SFTAPFUBAR"
    "ICJ67CEZP6TH5TQZJCGURN744E64GPVPBZTP3QOQT7XR6HF7PL7PT3PX46T676M6AMZ6A64PJLRPSHMYG73WKWOCE7H5DVZAGMA6GC7VRCIPOF"
    "KRHWXAWKFDGEQIQXLZI74DP6TQ4GZYJSZMGEHWTGIGPOAR435KEUYXTLIK32WCVL34KKQDOLPCRO3FMIPLP3A4NNFH4KSFLOPRS3UY4VKJZBXY"
    "2IBZJMKTLWVUJZ2KWWSH3WXG7XIVGO2BI5DRCZWWTXUQIYXMZ2T7ZQVXC7VC35M7PCFKCOX533S4DXIUQFR2NI5VDNU53CK3W7VP3SWWF7TEEH"
    "A5OZW3MMKDPG5CAFW73Z6OR7LL2MZ3NWUMS52QSA6VN6LWHTK6STNGMIZ7XBFSHSTRKIHSKFVRN2PMOCNPZL3BGE3MTLVKI24H73BTULDXPRQV"
    "JFVTO45W5XR45YOUSNNFLSY4VLKSJRCXIS75AQ"
)
"""The content of a QR code as release 0.2.0 encodes it, without the host."""


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def members(suite: Suite) -> list[tuple[str, str]]:
    """The page and the name of two imported members, for ``member-a`` and ``member-b``."""
    token = suite.issuer.token(sub="dev:registrar", roles=[Role.REGISTRAR])
    registrar, csv = Caller(suite.http, token), {"Content-Type": "text/csv"}
    job = await registrar.post(
        "/v1/imports", expect=202, content=invented_member_list(2), headers=csv
    )

    async def is_done() -> bool:
        return bool((await registrar.get(f"/v1/imports/{job['id']}"))["status"] == "done")

    await eventually(is_done)
    listed = (await suite.http.get("/v1/members")).json()["items"]
    return [(f"/members/{member['id']}", member["legal_name_en"]) for member in listed]


@pytest_asyncio.fixture(loop_scope="module")
async def they(browser, suite) -> AsyncIterator[Visitor]:
    async with visiting(browser, suite, Visitor) as they:
        yield they


@pytest_asyncio.fixture(loop_scope="module")
async def third_party(browser) -> AsyncIterator[Page]:
    async with await browser.new_context() as context:
        yield await context.new_page()


async def offline_link_on(they: Visitor, postgres: TestPostgres) -> str:
    """Return the link that holds the certificate's proof, as soon as the log has a checkpoint with it."""
    code = they.page.get_by_role("link", name="Verify offline")

    async def is_in_log() -> bool:
        await sign_checkpoint(they.suite, postgres)
        await they.page.reload()
        return await code.count() == 1

    await eventually(is_in_log)
    return f"{they.url}{await code.get_attribute('href')}"


def altered(url: str, old: str, new: str) -> str:
    """The code with another text in the certificate."""
    packed = url.partition("#")[2]
    text = zlib.decompress(base64.b32decode(packed + "=" * (-len(packed) % 8)), wbits=-15).decode()
    assert old in text
    packer = zlib.compressobj(wbits=-15)
    changed = packer.compress(text.replace(old, new, 1).encode()) + packer.flush()
    return base64.b32encode(changed).decode().rstrip("=")


async def get_certificate(they: Visitor, unit: str) -> str:
    """Get a certificate of membership as ``member-a``, and return the address that is printed on it."""
    await they.become("member-a")
    await they.open(unit)
    await they.do("Get a certificate of membership")
    return await they.page.get_by_role("link", name="/verify/").inner_text()


async def open_the_verifier_and_go_offline(they: Visitor, third_party: Page) -> None:
    await third_party.goto(f"{they.url}{OLD_CODE}")
    await expect(third_party.get_by_role("status")).not_to_be_empty()
    await third_party.context.set_offline(True)


async def test_a_certificate_prints_on_one_page_with_a_qr_code(they, members):
    unit, _ = members[0]

    await get_certificate(they, unit)

    await expect(they.page.get_by_role("img", name="QR code")).to_be_visible()
    paper = await they.page.pdf(prefer_css_page_size=True)
    assert paper.count(b"/MediaBox") == 1, "it fits on one page"


async def test_the_printed_address_leads_a_third_party_to_the_verified_certificate(
    they, third_party, members, postgres
):
    unit, name = members[0]
    address = await get_certificate(they, unit)
    await offline_link_on(they, postgres)  # waits until the certificate is in the log

    await third_party.goto(address)
    await expect(third_party.get_by_role("main")).to_contain_text(name)
    await third_party.get_by_role("link", name="Verify offline").click()

    found = third_party.get_by_role("status")
    await expect(found).to_contain_text(name)
    await expect(found).to_contain_text("The log was signed with this key")
    await expect(found).to_contain_text("The organization may have left since")


async def test_a_qr_code_of_release_0_2_0_is_still_verified(they, third_party):
    await third_party.goto(f"{they.url}{OLD_CODE}")

    found = third_party.get_by_role("status")
    await expect(found).to_contain_text("On 2020-03-10, Example Ltd.")


async def test_only_the_unaltered_offline_link_is_verified_offline(
    they, third_party, members, postgres
):
    unit, name = members[0]
    address = await get_certificate(they, unit)
    url = await offline_link_on(they, postgres)
    await open_the_verifier_and_go_offline(they, third_party)
    found, problem = third_party.get_by_role("status"), third_party.get_by_role("alert")
    field = third_party.get_by_label("Offline verification link")

    await field.fill(address)
    await expect(problem).to_contain_text("This is the address for online verification")

    await field.fill(altered(url, name, f"{name[:-1]}!"))
    await expect(problem).to_contain_text("Verification failed")
    await expect(found).to_be_empty()

    await field.fill(url)
    await expect(found).to_contain_text(name)
    await expect(problem).to_be_empty()


async def test_a_former_members_certificates_are_verified_offline(
    they, third_party, members, postgres
):
    unit, name = members[1]
    await they.become("member-b")
    await they.open(unit)
    await they.do("Leave the convention")
    await open_the_verifier_and_go_offline(they, third_party)
    found = third_party.get_by_role("status")
    field = third_party.get_by_label("Offline verification link")

    for button, proved in (
        ("Get a certificate of past membership", "was a member of the convention"),
        ("Get a no-violation certificate", "no published result found a violation"),
    ):
        await they.open(unit)
        await they.follow("Membership record")
        await they.do(button)
        await field.fill(await offline_link_on(they, postgres))
        await expect(found).to_contain_text(proved)
        await expect(found).to_contain_text(name)
