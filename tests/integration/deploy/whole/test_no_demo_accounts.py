"""A single-process deployment with e-mail sign-in creates no demo accounts."""

import asyncio
import csv
import io
from contextlib import AsyncExitStack

import httpx
import pytest
from openpyxl import load_workbook

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from deploy.trial.suite import SERVICES, prepare, serving
from services.membership.imports.domain.columns import REPRESENTATIVE_EMAIL
from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from shared.kernel.actor import Role
from shared.lists.columns import column_for_header
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import mailbox
from tests.support.pages.html_form import HtmlForm
from tests.support.postgres import TestPostgres

pytestmark = pytest.mark.slow


async def assert_every_member_still_needs_an_access_code(li: Caller) -> None:
    codes = await li.request("POST", "/v1/claim-codes", {}, expect=201)

    assert len(list(csv.DictReader(io.StringIO(codes.text)))) == 3


async def assert_the_page_exports_codes_for_letters(http: httpx.AsyncClient, token: str) -> None:
    cookie = {"Cookie": f"{ACCESS_TOKEN_COOKIE}={token}"}
    form = HtmlForm(await http.get("/en/claim-codes/new", headers=cookie))

    codes = await http.post(**form.request({"earlier_codes": "again"}), headers=cookie)

    assert codes.headers["content-disposition"].endswith("Access%20codes.csv")
    letter, _, _ = csv.DictReader(io.StringIO(codes.content.decode("utf-8-sig")))
    assert [len(group) for group in letter["Access code"].split()] == [4] * 7
    assert letter["Enter it on this page"].endswith("/en/mandates")


async def assert_the_import_template_asks_for_the_representatives_email(
    http: httpx.AsyncClient,
) -> None:
    for language in ("zh", "en"):
        empty = load_workbook(io.BytesIO((await http.get(f"/{language}/members.xlsx")).content))
        (header,) = empty.worksheets[0].values
        assert column_for_header(str(header[-1])) == REPRESENTATIVE_EMAIL


@pytest.mark.timeout(300)
async def test_imported_members_get_no_demo_account_but_need_a_code_or_an_email_address(
    postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("GONGYUE_OFFICERS", "li@association.example registrar")
    monkeypatch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
    await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
    async with AsyncExitStack() as stack:
        mails = await stack.enter_async_context(mailbox())
        monkeypatch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
        suite = await asyncio.to_thread(prepare, postgres.server, port=0, keys=None)
        await stack.enter_async_context(serving(suite))
        http = await stack.enter_async_context(suite.client())
        token = suite.issuer.token(sub="li@association.example", roles=[Role.REGISTRAR])
        li = Caller(http, token)

        headers = {"Content-Type": "text/csv"}
        job = await li.post(
            "/v1/imports", content=invented_member_list(3), headers=headers, expect=202
        )

        async def is_done() -> bool:
            return bool((await li.get(f"/v1/imports/{job['id']}"))["status"] == "done")

        await eventually(is_done)

        await assert_every_member_still_needs_an_access_code(li)
        await assert_the_page_exports_codes_for_letters(http, token)
        await assert_the_import_template_asks_for_the_representatives_email(http)
