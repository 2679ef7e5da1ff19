"""Rehearsing the founding of a convention in the portal of an empty trial installation without e-mail."""

import html
import re

import httpx
import pytest

from shared.kernel.actor import Role
from tests.support.deployment.topologies import embedded
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import TestPostgres
from tests.support.scenarios.tea_association import (
    CONVENTION_TEXT,
    ENGLISH_GUIDE,
    LI,
    SECTORS,
    WANG,
    first_table_in,
)

FORM = "/founding/new"


async def table_of(secretary: PortalClient, language: str) -> str:
    return (await secretary.open_form(FORM, language)).values["table"][0]


async def import_the_text(secretary: PortalClient) -> None:
    sectors = [{"name_zh": zh, "name_en": en} for _, zh, en in SECTORS]
    text = {"title": {"zh": "茶业公约"}, "text": CONVENTION_TEXT, "sectors": sectors}
    await secretary.api.post(
        "/v1/convention/imports", {**text, "awaits_founding": True}, expect=201
    )


async def assert_only_the_english_page_notes_the_missing_translation(
    secretary: PortalClient,
) -> None:
    assert "尚未翻译" not in await secretary.text("/convention", "zh")
    assert (await secretary.text("/convention")).count("translated") == 1


async def paste_the_list(secretary: PortalClient) -> None:
    assert await table_of(secretary, "en") == ""
    await secretary.complete(FORM, {"table": first_table_in(ENGLISH_GUIDE)})


async def assert_the_secretary_can_sign_in_as_a_founder(
    secretary: PortalClient, base_url: httpx.URL
) -> None:
    page = await secretary.html("/founding")
    link = re.findall(r'href="(/sign-in[^"]+)">Sign in as', page)[0]

    async with httpx.AsyncClient(base_url=base_url, follow_redirects=True) as they:
        assert "Sign the convention" in (await they.get(html.unescape(link))).text


async def assert_a_founder_signs_without_seeing_other_addresses(wang: PortalClient) -> None:
    assert "once the others have signed" in await wang.complete("/founding/signature")
    assert (await wang.get_page("/inbox")).status_code == 200
    assert LI not in str(await wang.api.get("/v1/founding"))


async def assert_correcting_a_name_keeps_the_signature(secretary: PortalClient) -> None:
    for language, old, new in (("zh", "绿水", "碧水"), ("en", "碧水", "秀水")):
        table = (await table_of(secretary, language)).replace(old, new)
        shown = await secretary.complete(FORM, {"table": table})
        assert "1 of 3 founding members" in shown
        assert new in shown


async def assert_the_form_keeps_an_account_entered_by_api(secretary: PortalClient) -> HtmlForm:
    units = [unit["particulars"] for unit in (await secretary.api.get("/v1/founding"))["units"]]
    units[1]["entrusted_subject"] = {"sub": "agent"}
    assert (await secretary.api.post("/v1/founding", {"units": units}, expect=201))["units"]

    form = await secretary.open_form(FORM)

    assert form.values["units-1-entrusted_account"] == ["agent"]
    assert "1 of 3" in await secretary.complete(FORM), "the unchanged list keeps its signature"
    return form


async def assert_the_form_marks_an_invalid_identifier(
    secretary: PortalClient, form: HtmlForm
) -> None:
    refused = await secretary.send(form, {"units-1-identifier": "123"})
    assert HtmlForm(refused).invalid == {"units-1-identifier"}


async def assert_the_form_removes_a_founder(secretary: PortalClient, form: HtmlForm) -> None:
    shorter = HtmlForm(await secretary.send(form, {"remove": "units-2"}))
    await secretary.follow(await secretary.send(shorter))
    assert "of 2 founding members" in await secretary.text("/founding")


@pytest.mark.timeout(120)
async def test_a_pasted_list_is_signed_and_corrected_in_a_trial(postgres: TestPostgres) -> None:
    async with embedded(postgres) as suite:
        secretary, wang = PortalClient(suite, "lin", Role.SECRETARY), PortalClient(suite, WANG)
        await import_the_text(secretary)
        await assert_only_the_english_page_notes_the_missing_translation(secretary)

        await paste_the_list(secretary)
        await assert_the_secretary_can_sign_in_as_a_founder(secretary, suite.http.base_url)
        await assert_a_founder_signs_without_seeing_other_addresses(wang)

        await assert_correcting_a_name_keeps_the_signature(secretary)
        form = await assert_the_form_keeps_an_account_entered_by_api(secretary)
        await assert_the_form_marks_an_invalid_identifier(secretary, form)
        await assert_the_form_removes_a_founder(secretary, form)
