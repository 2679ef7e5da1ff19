"""Lists say what belongs in them, searches find who has left, and the operator reads sentences."""

import re

import httpx
import pytest
import pytest_asyncio
from markupsafe import Markup
from services.portal.pages import SECTIONS
from services.portal.words import names
from starlette.applications import Starlette

from deploy.backups.archive import OPERATOR
from deploy.trial.suite import SERVICES
from services.portal.app import portal_routes
from services.portal.sign_in import TOKEN, SignIn
from services.portal.web.site import Site
from shared.db.acts import BACKUPS_RESOURCE, record_act
from shared.db.database import Database
from shared.kernel.actor import Role
from tests.support.events import add_dead_event
from tests.support.portal_client import PortalClient
from tests.support.postgres import ZONE, TestPostgres
from tests.support.scenario import association
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

READERS = {
    Role.REGISTRAR: "members applications claim-codes endings receivers inbox",
    Role.SECRETARY: "interpretations bulletins circulars petitions",
    Role.CASE_OFFICER: "reports violation-cases inspections assessments recusals case-results",
    Role.MEDIATOR: "disputes statistics",
    Role.AUTHORITY: "oversight-reports",
}
WITH_A_BUTTON = {
    *("members", "applications", "claim-codes", "interpretations", "circulars"),
    *("reports", "violation-cases", "inspections", "recusals"),
}


@pytest_asyncio.fixture(loop_scope="module", scope="module", autouse=True)
async def at_first(suite: Suite) -> dict[str, str]:
    """The lists of a new association, before any test has added to them."""
    return {
        path: await PortalClient(suite, role.value, role).html(f"/{path}")
        for role, paths in READERS.items()
        for path in paths.split()
    }


async def test_an_empty_list_says_what_belongs_there_and_has_at_most_one_button(
    at_first: dict[str, str],
) -> None:
    assert {s.path for s in SECTIONS if not names().get(f"empty.{s.path.replace('-', '_')}")} == {
        "imports"  # its page is a form
    }
    for path, page in at_first.items():
        assert names()[f"empty.{path.replace('-', '_')}"][1] in Markup(page).striptags(), path
        assert not re.search("<search|<table|Download", page), path
        assert page.count('class="button') == (path in WITH_A_BUTTON), path


async def test_filters_are_folded_until_one_is_set_and_say_when_nothing_is_left(
    suite: Suite,
) -> None:
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    draft = {"title": {"zh": "年会"}, "body": {"zh": "请出席。"}}
    to_all = {"category": "self_discipline", "audience": {"kind": "all"}}
    await secretary.api.post("/v1/circulars", draft | to_all, expect=201)
    for query in ("", "?status=&q="):
        page = await secretary.html(f"/circulars{query}")
        assert '<details class="more">' in page
        assert "年会" in page
    page = await secretary.html("/circulars?status=issued")
    assert '<details class="more" open>' in page
    assert "Nothing matches" in page
    assert "Nothing here yet" not in page


async def test_the_search_finds_a_unit_that_has_left(suite: Suite) -> None:
    async with association(suite, 2) as scenario:
        public, path = PortalClient(suite), f"/members/{scenario.units[0]}"
        unit = await public.api.get(f"/v1{path}")
        search = f"/members?q={unit['identifier']}"
        assert "that has left" not in await public.text(search)
        nobody = await public.text("/members?status=ceased")
        assert re.match("Former members .* Nobody has left", nobody)
        await scenario.unit(0).post(f"/v1{path}/withdrawal", {})
        await scenario.advance_days(1)
        page = await public.html(search)
        assert "No member matches, but a unit that has left does" in page
        assert path in page
        assert "Left on" in page
        assert path not in await public.html("/members")
        former = await public.html("/members?status=ceased")
        assert path in former
        (sheet,) = re.findall(r'href="(\S+\.csv\S*)"', former)
        assert unit["identifier"] in (await public.download(sheet)).decode()
        assert "former members were searched, too" in await public.text("/members?q=nobody")


async def test_the_operator_reads_what_is_wrong_and_what_to_do(
    suite: Suite, postgres: TestPostgres
) -> None:
    operator = PortalClient(suite, "operator", Role.OPERATOR)
    assert "There is no backup yet" in await operator.text("/operator")
    database = Database(postgres.server.url("membership", "membership"), zone=ZONE)
    async with database.begin() as tx:
        await record_act(tx, OPERATOR, "backup", BACKUPS_RESOURCE, None)
    page = await operator.text("/operator")
    assert "The last backup was 1 minute ago" in page
    assert "gongyue backup" not in page
    await suite.advance(3)
    async with database.begin() as tx:
        await add_dead_event(tx)
    await database.close()
    page = await operator.text("/operator")
    assert "There was no backup for 3 days. Run “gongyue backup”" in page
    assert "Events that failed too often: 1 Membership Later events" in page
    assert "上次备份在3天前" in await operator.text("/operator", "zh")


async def test_the_operator_is_told_to_ask_the_authority_for_a_missing_key(suite: Suite) -> None:
    api = suite.http
    sign_in = SignIn(api, api, provider="", client_id="", audience="", url="", roles_claim="roles")
    site = Site(api, "", ZONE, sign_in, takes_complaints=False)
    pages = httpx.ASGITransport(Starlette(routes=portal_routes(site)))
    cookies = {TOKEN: suite.issuer.token(sub="operator", roles=[Role.OPERATOR])}
    async with httpx.AsyncClient(transport=pages, base_url="http://x", cookies=cookies) as they:
        assert "set CASES_AUTHORITY_KEY" in (await they.get("/en/operator")).text
    operator = PortalClient(suite, "operator", Role.OPERATOR)
    assert "CASES_AUTHORITY_KEY" not in await operator.text("/operator")


async def test_each_gauge_that_can_show_a_fault_has_advice(suite: Suite) -> None:
    """The page would leave it out otherwise."""
    operator = PortalClient(suite, "operator", Role.OPERATOR)
    for service in SERVICES:
        for name in (await operator.api.get(f"/operations/{service}/gauges"))["gauges"]:
            assert f"{name}?" in names() or name.endswith(("_waiting", "_made")), name
