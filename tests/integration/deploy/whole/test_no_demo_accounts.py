"""A single-process deployment with e-mail sign-in creates no demo accounts."""

import asyncio
import csv
import io
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack
from typing import NamedTuple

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

pytestmark = [pytest.mark.slow, pytest.mark.timeout(300)]


class Registrar(NamedTuple):
    api: Caller
    http: httpx.AsyncClient
    token: str


@pytest.fixture
async def li(postgres: TestPostgres, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Registrar]:
    """The registrar of a running deployment into which three members were imported."""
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
        api = Caller(http, token)

        headers = {"Content-Type": "text/csv"}
        job = await api.post(
            "/v1/imports", content=invented_member_list(3), headers=headers, expect=202
        )

        async def is_done() -> bool:
            return bool((await api.get(f"/v1/imports/{job['id']}"))["status"] == "done")

        await eventually(is_done)
        yield Registrar(api, http, token)


async def test_imported_members_get_no_demo_account_and_so_need_an_access_code(
    li: Registrar,
) -> None:
    codes = await li.api.request("POST", "/v1/claim-codes", {}, expect=201)

    assert len(list(csv.DictReader(io.StringIO(codes.text)))) == 3


async def test_the_page_exports_access_codes_again_for_letters(li: Registrar) -> None:
    await li.api.request("POST", "/v1/claim-codes", {}, expect=201)
    cookie = {"Cookie": f"{ACCESS_TOKEN_COOKIE}={li.token}"}
    form = HtmlForm(await li.http.get("/en/claim-codes/new", headers=cookie))

    codes = await li.http.post(**form.request({"earlier_codes": "again"}), headers=cookie)

    assert codes.headers["content-disposition"].endswith("Access%20codes.csv")
    letter, _, _ = csv.DictReader(io.StringIO(codes.content.decode("utf-8-sig")))
    assert [len(group) for group in letter["Access code"].split()] == [4] * 7
    assert letter["Enter it on this page"].endswith("/en/mandates")


async def test_the_import_template_asks_for_the_representatives_email(li: Registrar) -> None:
    for language in ("zh", "en"):
        empty = load_workbook(io.BytesIO((await li.http.get(f"/{language}/members.xlsx")).content))
        (header,) = empty.worksheets[0].values
        assert column_for_header(str(header[-1])) == REPRESENTATIVE_EMAIL
