"""How amendments to the convention affect pages, cases, notices and applications.

All services run and are shared by the tests, so each test amends different articles.
"""

from collections.abc import AsyncIterator, Awaitable, Callable
from datetime import date, timedelta
from typing import Any, NamedTuple

import httpx
import pytest
import pytest_asyncio
from jinja2.filters import do_striptags as striptags
from sqlalchemy import text
from starlette.applications import Starlette

from deploy.demo.caller import path_of
from services.portal.app import portal_routes
from services.portal.sign_in import ACCESS_TOKEN_COOKIE, ACTING_FOR_COOKIE, SignIn
from services.portal.web.site import Site
from shared.contracts.amendments import ConventionDescribed
from tests.support.cases.stages import (
    REPORTED,
    RESULT,
    STATEMENT,
    an_inspection,
    decided_case,
    do,
    officer,
)
from tests.support.postgres import ZONE, TestPostgres
from tests.support.requests import proposal as ballots
from tests.support.requests.world import Who, World, populated_world
from tests.support.suite import status_and_code

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

Json = dict[str, Any]
Read = Callable[..., Awaitable[str]]
DAY = timedelta(days=1)
OLDER = "This translation is older than the Chinese text"
NEW_DUTY = "A new duty."


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def world(postgres: TestPostgres) -> AsyncIterator[World]:
    async with populated_world(postgres) as world:
        yield world


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def read_page(world: World) -> AsyncIterator[Read]:
    """A function that returns a page's text, by default as seen by the representative of the unit ``own``."""
    api = httpx.AsyncClient(transport=httpx.ASGITransport(world.host), base_url=world.http.base_url)
    sign_in = SignIn(
        api, api, provider="", client_id="x", audience="x", url="http://x", roles_claim="roles"
    )

    async def words(path: str, who: Who = Who.FULL, *, as_html: bool = False) -> str:
        # A new portal has no cached convention text.
        site = Site(api, "http://x", ZONE, sign_in)
        pages = httpx.ASGITransport(Starlette(routes=portal_routes(site)))
        cookie = f"{ACCESS_TOKEN_COOKIE}={world.bearer(who)}; {ACTING_FOR_COOKIE}={world.own}"
        async with httpx.AsyncClient(transport=pages, base_url="http://x/en") as visitor:
            page = await visitor.get(path.removeprefix("/v1"), headers={"Cookie": cookie})
        html = page.raise_for_status().text
        return html if as_html else striptags(html)

    async with api:
        yield words


def change(kind: str, id: str, **texts: str) -> Json:
    return {"kind": kind, "id": id} | ({"texts": texts} if texts else {})


async def today(world: World) -> date:
    return date.fromisoformat((await world.as_(Who.REGISTRAR).get("/v1/register"))["as_of"])


async def amend(world: World, *changes: Json, days: int = 1, **draft: Any) -> tuple[int, date]:
    """Adopt and promulgate an amendment that takes effect in ``days`` days. Return its version and effective date."""
    adopted = await ballots.adopted_proposal(world, changes=list(changes), **draft)
    day = await today(world) + days * DAY
    path = f"{path_of(adopted)}/promulgation"
    done = await world.as_(Who.SECRETARY).post(path, {"in_force_on": str(day)})
    await world.advance_clock(timedelta(seconds=1))
    return done["convention_version"], day


async def accuse(world: World, provision: str, first: date, last: date) -> httpx.Response:
    alleged = {"provision": provision, "facts": "事实。", "from_on": str(first), "to_on": str(last)}
    body = {**STATEMENT, "respondent": world.other, "allegations": [alleged]}
    return await world.as_(Who.CASE_OFFICER).request("POST", "/v1/violation-cases", body)


async def allegation_periods(
    world: World, provision: str, first: date, last: date
) -> list[tuple[str, str]]:
    """Open a violation case and return the start and end date of each allegation."""
    case = (await accuse(world, provision, first, last)).raise_for_status().json()
    opening, *_ = (await world.as_(Who.CASE_OFFICER).get(f"{path_of(case)}/docket"))["items"]
    return [(one["from_on"], one["to_on"]) for one in opening["details"]["allegations"]]


async def inspect(world: World, provision: str) -> httpx.Response:
    body = {**STATEMENT, "provisions": [provision], "audience": {"kind": "all"}}
    return await world.as_(Who.CASE_OFFICER).request("POST", "/v1/inspections", body)


async def notices(world: World, kind: str, sub: str = Who.FULL, unit: str = "") -> list[Json]:
    """Return the notices of the given kind in a unit's inbox, newest first."""
    reader = world.caller(sub, member=unit or world.own)
    inbox = (await reader.get("/v1/inbox?limit=200"))["items"]
    return [await reader.get(path_of(n)) for n in inbox if n["kind"] == f"amendments.{kind}.v1"]


async def test_a_chinese_only_proposal_keeps_the_english_text_with_a_note(
    world: World, read_page: Read
) -> None:
    english, changes = "The wording of Art. 3.", [change("replace", "art_3", zh="其一。")]

    proposal = await ballots.submitted_proposal(world, changes=changes)

    for path in (path_of(proposal), f"{path_of(proposal)}/withdrawal"):
        shown = await read_page(path, Who.SECRETARY)
        assert f"{english} The English translation does not include the proposed change" in shown
        assert "deleted" not in shown
        assert OLDER not in shown


async def text_and_is_outdated(world: World, article: int) -> tuple[str, bool]:
    path = f"/v1/convention/articles/{article}"
    (found,) = (await world.as_(Who.SECRETARY).get(path))["provisions"]
    return found["texts"]["en"], found["is_translation_older"]


async def test_chinese_only_amendments_mark_the_english_text_as_outdated_everywhere(
    world: World, read_page: Read
) -> None:
    english, secretary = "The wording of Art. 8.", world.as_(Who.SECRETARY)

    for wording in ("其二。", "其三。"):
        version, _ = await amend(world, change("replace", "art_8", zh=wording), days=0)

    assert await text_and_is_outdated(world, 8) == (english, True)
    assert f"{english} {OLDER}" in await read_page(f"/convention?version={version}")
    for kind in ("text/markdown", "application/akn+xml"):
        file = await secretary.request("GET", "/v1/convention?lang=en", headers={"Accept": kind})
        assert f"(translation of an earlier wording) {english}" in file.text


async def test_a_confirmed_english_text_is_no_longer_outdated(world: World) -> None:
    english = "The wording of Art. 2."
    await amend(world, change("replace", "art_2", zh="其二。"), days=0)
    assert await text_and_is_outdated(world, 2) == (english, True)
    confirmed = {"provision_id": "art_2", "text": english, "reasons": "仍然适用。"}

    await world.as_(Who.SECRETARY).post("/v1/convention/translations", confirmed, expect=201)

    assert await text_and_is_outdated(world, 2) == (english, False)


async def test_result_correction_form_is_prefilled_in_both_languages(
    world: World, read_page: Read
) -> None:
    """If the form were empty, a correction in Chinese would drop the English text and the summary."""
    result = {"text": {"zh": "其结果。", "en": "Its result."}, "summary": {"zh": "其摘要。"}}
    case = await do(officer(world, 1), await decided_case(world), "publication", result)
    form = await read_page(f"{path_of(case)}/addendum", Who.CASE_OFFICER)
    assert all(words in form for words in ("其结果。", "Its result.", "其摘要。"))


async def test_an_article_that_a_vote_inserted_can_be_enforced(world: World) -> None:
    _, day = await amend(world, change("insert", "art_4-1", zh="新的义务。"))
    await world.advance_clock(DAY)
    assert await allegation_periods(world, "art_4-1", day - DAY, day) == [(str(day), str(day))]
    assert (await inspect(world, "art_4-1")).status_code == 201
    reported = [{**REPORTED["allegations"][0], "provision": "art_4-1"}]
    report = {**REPORTED, "respondent": world.other, "allegations": reported}
    await world.as_(Who.FULL).post("/v1/reports", report, expect=201)
    await world.as_(Who.FULL).get("/v1/case-results?provision=art_4-1")
    assert await allegation_periods(world, "art_4", day - DAY, day) == [(str(day - DAY), str(day))]


async def test_a_repealed_article_binds_only_until_its_repeal(world: World) -> None:
    _, day = await amend(world, change("repeal", "art_12"))
    assert (await inspect(world, "art_12")).status_code == 201
    await world.advance_clock(DAY)
    before = day - DAY
    assert await allegation_periods(world, "art_12", before, day) == [(str(before), str(before))]
    for refused in (await accuse(world, "art_12", day, day), await inspect(world, "art_12")):
        assert status_and_code(refused) == (422, "provision_repealed")
        assert str(day) in refused.json()["detail"]


async def test_inserting_an_item_counts_as_a_change_of_its_article(world: World) -> None:
    _, day = await amend(world, change("insert", "art_9_5", zh="新的一项。"))
    await world.advance_clock(DAY)
    before, first = str(day - DAY), str(day)
    assert await allegation_periods(world, "art_9", day - DAY, day) == [
        (before, before),
        (first, first),
    ]
    assert await allegation_periods(world, "art_9_5", day - DAY, day) == [(first, first)]
    assert await allegation_periods(world, "art_9_1", day - DAY, day) == [(before, first)]


async def store_versions_as_an_early_release_did(world: World) -> None:
    """The first releases published no ``ConventionDescribed`` event, which lists repeals, and set no reminder."""
    async with world.database("cases").begin() as tx:
        await tx.run(text("UPDATE convention_versions SET repealed = '{}'"))
    async with world.database("amendments").begin() as tx:
        await tx.run(text("UPDATE versions SET remind_at = NULL"))
        forget = text("UPDATE outgoing_events SET type = 'x' WHERE type = :type")
        await tx.run(forget, type=ConventionDescribed.type)


class EarlyRepeal(NamedTuple):
    """A repeal's effective date, and the notices about versions before the upgrade and after that date."""

    day: date
    notices_before: dict[str, list[Json]]
    notices_after: dict[str, list[Json]]


async def version_notices(world: World) -> dict[str, list[Json]]:
    kinds = ("promulgated", "came_into_force")
    return {kind: await notices(world, f"convention.{kind}") for kind in kinds}


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def early_repeal(world: World) -> EarlyRepeal:
    """A repeal of Art. 14 that an early release published, and that took effect after the upgrade."""
    _, day = await amend(world, change("repeal", "art_14"), days=2)
    before = await version_notices(world)
    await store_versions_as_an_early_release_did(world)

    await world.advance_clock(timedelta(seconds=1))
    await world.advance_clock(3 * DAY)
    return EarlyRepeal(day, before, await version_notices(world))


async def test_a_repeal_published_by_an_early_release_is_enforced(
    world: World, early_repeal: EarlyRepeal
) -> None:
    day = early_repeal.day

    assert status_and_code(await accuse(world, "art_14", day, day)) == (422, "provision_repealed")


async def test_an_upgrade_repeats_no_notice_of_a_promulgation(early_repeal: EarlyRepeal) -> None:
    assert early_repeal.notices_after["promulgated"] == early_repeal.notices_before["promulgated"]


async def test_a_repeal_published_by_an_early_release_is_announced_once_when_it_takes_effect(
    early_repeal: EarlyRepeal,
) -> None:
    latest, *earlier = early_repeal.notices_after["came_into_force"]

    assert "Art. 14 (repealed)" in latest["body"]["en"]
    assert earlier == early_repeal.notices_before["came_into_force"]


async def test_ballot_page_and_notice_explain_the_effect_of_a_vote(
    world: World, read_page: Read
) -> None:
    ballot = await ballots.proposal_with_open_ballot(world)
    await world.advance_clock(timedelta(seconds=1))
    notice, *_ = await notices(world, "proposal.opened")
    page = await read_page(path_of(ballot))
    assert "not voting has the same effect as voting against" in page
    assert "After that, each member’s vote is public" in page
    assert "not voting has the same effect as voting against" in notice["body"]["en"]
    assert "will be made public when the ballot closes" in notice["body"]["en"]


async def test_a_unit_sees_its_vote_after_the_close(world: World, read_page: Read) -> None:
    assert "Your organization voted “For”" in await read_page(
        path_of(await ballots.adopted_proposal(world))
    )


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def notice(world: World) -> Json:
    """The notice of a promulgated amendment that changes three articles and a rule."""
    await amend(
        world,
        change("replace", "art_16", zh="{{ 新的 }}文字。", en="Other words."),
        change("replace", "art_17", zh="只有中文。"),
        change("insert", "art_17-1", zh="新的一条。", en="A new one."),
        rule_changes=[{"key": "ballot.extension_term", "value": {"days": 11}}],
        days=0,
    )
    return (await notices(world, "convention.promulgated"))[0]


async def test_promulgation_notice_quotes_each_change_in_english_or_else_in_chinese(
    notice: Json,
) -> None:
    _introduction, *quoted, _rule = notice["body"]["en"].splitlines()

    assert quoted == [
        "Art. 16: “The wording of Art. 16.” becomes “Other words.”",
        "Art. 17: “第十七条的示例文字。” becomes “只有中文。”",
        "Art. 17-1 (new): “A new one.”",
    ]


async def test_promulgation_notice_ends_with_the_changed_rule(notice: Json) -> None:
    *_, rule = notice["body"]["en"].splitlines()

    assert rule.endswith("becomes “11 days”")


async def test_promulgation_notice_quotes_template_syntax_literally(notice: Json) -> None:
    assert "第16条：“第十六条的示例文字。”改为“{{ 新的 }}文字。”" in notice["body"]["zh"]


async def test_unit_that_joins_before_a_version_takes_effect_is_notified(
    world: World, read_page: Read
) -> None:
    version, _ = await amend(world, change("replace", "art_7", zh="以后的条文。"), days=3)
    assert f"Version {version} has been published, and binds all members" in await read_page(
        "/convention"
    )
    unit = await world.create_member("newcomer")
    await world.advance_clock(4 * DAY)
    notice, *_ = await notices(world, "convention.came_into_force", "newcomer", unit)
    assert notice["title"]["en"] == f"Version {version} of the convention is in force"
    assert "以后的条文。" in notice["body"]["zh"]


async def wording(world: World, version: int) -> Json:
    """Return the ``signed_text`` that identifies a version of the convention."""
    digest = (await world.as_(Who.REGISTRAR).get(f"/v1/convention?version={version}"))["digest"]
    return {"convention_version": version, "text_digest": digest}


async def certificate(world: World, member: str) -> Json:
    path = f"/v1/members/{member}/certificates"
    issued: Json = await world.as_(Who.REGISTRAR).post(path, expect=201)
    return issued


async def test_application_and_certificate_name_the_wording_that_was_signed(world: World) -> None:
    """The signed version is the one in force at signing, not an upcoming or later one."""
    signed, _ = await amend(world, change("replace", "art_6", zh="签署的条文。"), days=0)
    await amend(world, change("replace", "art_6", zh="以后的条文。"), days=2)

    unit = await world.create_member(Who.FULL)
    await world.advance_clock(3 * DAY)  # The later version takes effect.

    applications = (await world.as_(Who.REGISTRAR).get("/v1/applications?limit=200"))["items"]
    (application,) = (one for one in applications if one["member_id"] == unit)
    assert application["signed_text"] == await wording(world, signed)
    assert (await certificate(world, unit))["signed_text"] == await wording(world, signed)


async def test_certificate_of_a_founder_still_names_the_first_version(world: World) -> None:
    await amend(world, change("replace", "art_10", zh="以后的条文。"), days=0)
    (founder,) = (await world.as_(Who.REGISTRAR).get("/v1/members?q=Founder"))["items"]

    assert (await certificate(world, founder["id"]))["signed_text"] == await wording(world, 1)


async def test_certificate_of_an_imported_member_names_no_signed_version(world: World) -> None:
    assert (await certificate(world, await world.imported_member()))["signed_text"] is None


async def test_certificate_page_names_the_signed_version_not_the_current_one(
    world: World, read_page: Read
) -> None:
    await amend(world, change("replace", "art_11", zh="以后的条文。"), days=0)
    own = await certificate(world, world.own)

    shown = await read_page(f"/members/{world.own}/certificates/{own['id']}")

    assert "It signed version 1 of the convention." in shown


class AmendedDuty(NamedTuple):
    """The version that amended Art. 13, and the path and applicable version of each page about an earlier record."""

    version: int
    pages: dict[str, tuple[str, int]]


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def amended_duty(world: World) -> AmendedDuty:
    case = await do(officer(world, 1), await decided_case(world), "publication", RESULT)
    inspection = await an_inspection(world)
    asked_under = (await world.as_(Who.FULL).get("/v1/convention"))["version"]["version"]
    result = (await world.as_(Who.FULL).get("/v1/case-results"))["items"][0]
    (applied,) = result["applied"]

    version, _ = await amend(world, change("replace", "art_13", zh="新的义务。", en=NEW_DUTY))
    await world.advance_clock(DAY)

    old = applied["convention_version"]
    pages = {
        "case": (path_of(case), old),
        "result": (path_of(result), old),
        "list of results": ("/case-results", old),
        "inspection": (path_of(inspection), asked_under),
    }
    return AmendedDuty(version, pages)


@pytest.mark.parametrize(
    ("record", "label"),
    [
        ("case", "Article 13 ("),
        ("result", "Article 13<"),  # an issued paper does not change
        ("list of results", "Article 13 ("),
        ("inspection", "Article 13 ("),
    ],
)
async def test_an_existing_record_cites_the_version_that_applied(
    read_page: Read, amended_duty: AmendedDuty, record: str, label: str
) -> None:
    path, version = amended_duty.pages[record]
    query = f"version={version}"

    page = await read_page(path, as_html=True)

    assert f'<a href="/en/convention?{query}#art_13">{label}' in page
    assert NEW_DUTY not in page.rpartition("</select>")[2]  # a filter offers today's provisions
    assert NEW_DUTY not in await read_page(f"/convention?{query}")


async def test_the_convention_and_the_form_for_a_new_case_show_the_amended_wording(
    read_page: Read, amended_duty: AmendedDuty
) -> None:
    form = await read_page("/violation-cases/new", Who.CASE_OFFICER)

    assert NEW_DUTY in await read_page("/convention")
    assert f"Article 13 (since version {amended_duty.version}) {NEW_DUTY}" in form


async def test_proposal_form_is_prefilled_from_the_latest_version(
    world: World, read_page: Read
) -> None:
    """The API accepts only the latest version as the base, even before it is in force."""
    version, _ = await amend(world, change("replace", "art_15", zh="以后施行。"))
    form = await read_page("/proposal-drafts/new?provision=art_15", Who.SECRETARY, as_html=True)
    await world.advance_clock(DAY)
    assert f'name="base_version" value="{version}"' in form
    assert f"Version {version} has been published" in form
    assert ">以后施行。</textarea>" in form
