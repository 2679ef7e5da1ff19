"""Rehearsing the founding of a convention in the portal of an empty trial installation without e-mail."""

import html
import re

import httpx
import pytest

from shared.kernel.actor import Role
from tests.e2e.test_another_industry import ENGLISH, LI, SECTORS, TEXT, WANG, list_in
from tests.support.portal_client import PortalClient
from tests.support.postgres import TestPostgres
from tests.support.topologies import embedded

FORM, NAME, SIGN = "/founding?do=new", "POST founding", "POST founding/signatures"


async def table_of(secretary: PortalClient, language: str) -> str:
    (table,) = re.findall(
        r"(?s)<textarea.*?>(.*?)</textarea>", await secretary.html(FORM, language)
    )
    return html.unescape(table)


@pytest.mark.timeout(120)
async def test_a_pasted_list_is_signed_and_corrected_in_a_trial(postgres: TestPostgres) -> None:
    async with embedded(postgres) as suite:
        secretary, wang = PortalClient(suite, "lin", Role.SECRETARY), PortalClient(suite, WANG)
        sectors = [{"name_zh": zh, "name_en": en} for _, zh, en in SECTORS]
        text = {"title": {"zh": "茶业公约"}, "text": TEXT, "sectors": sectors}
        await secretary.api.post(
            "/v1/convention/imports", {**text, "awaits_founding": True}, expect=201
        )
        assert "尚未翻译" not in await secretary.text("/convention", "zh")
        assert (await secretary.text("/convention")).count("translated") == 1
        assert await table_of(secretary, "en") == ""
        await secretary.submit_and_get_message(FORM, NAME, table=list_in(ENGLISH))

        link = re.findall(r'href="(/sign-in[^"]+)">Become', await secretary.html("/founding"))[0]
        async with httpx.AsyncClient(base_url=suite.http.base_url, follow_redirects=True) as they:
            assert "Sign the convention" in (await they.get(html.unescape(link))).text
        assert "Next: The missing signatures" in await wang.submit_and_get_message(
            "/founding", SIGN
        )
        inbox = (await wang.get_page("/inbox")).text
        assert "There are no notices" in inbox
        assert "not for you" not in inbox
        assert LI not in str(await wang.api.get("/v1/founding"))

        for language, old, new in (("zh", "绿水", "碧水"), ("en", "碧水", "秀水")):
            await secretary.submit_and_get_message(
                FORM, NAME, table=(await table_of(secretary, language)).replace(old, new)
            )
            shown = await secretary.text("/founding")
            assert "1 of 3 units" in shown
            assert new in shown

        units = [one["particulars"] for one in (await secretary.api.get("/v1/founding"))["units"]]
        units[1]["entrusted_subject"] = {"sub": "agent"}
        assert (await secretary.api.post("/v1/founding", {"units": units}, expect=201))["units"]
        form = await secretary.html(FORM)
        assert re.search(r'name="units.1.entrusted_subject.sub"[^>]* value="agent"', form)
        assert "unless you are" not in form
        filled = re.findall(
            r'name="(units[^"]+)"(?: type="\w+" value="(.*?)"| value="(\w+)" checked)', form
        )
        fields = {name: typed or ticked for name, typed, ticked in filled}
        await secretary.submit_and_get_message(FORM, NAME, **fields, **{"units.2.dropped": "true"})
        assert "of 2 units" in await secretary.text("/founding")
