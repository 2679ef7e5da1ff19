"""Requests that need a second officer's approval. Most tests request the appointment of an external person for one
case.
"""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller, path_of
from deploy.demo.published import published
from shared.db.database import Database
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.association import Scenario, association
from tests.support.eventually import eventually
from tests.support.postgres import ZONE, TestPostgres
from tests.support.reader import Reader, page_of
from tests.support.topologies import Suite

pytestmark = pytest.mark.asyncio(loop_scope="module")

OFFICERS = "/v1/officers"
Employ = Callable[..., Awaitable[None]]


@pytest_asyncio.fixture(loop_scope="module", scope="module", autouse=True)
async def scenario(suite: Suite) -> AsyncIterator[Scenario]:
    async with association(suite, 1) as made:
        yield made


@pytest.fixture
def first(suite: Suite) -> Reader:
    return Reader(suite, "first", Role.SECRETARY)


@pytest.fixture
def second(suite: Suite) -> Reader:
    return Reader(suite, "second", Role.REGISTRAR)


@pytest_asyncio.fixture(loop_scope="module")
async def employ(suite: Suite, postgres: TestPostgres) -> AsyncIterator[Employ]:
    """A function that sets or clears a person's officer roles, as the setting ``GONGYUE_OFFICERS`` does with e-mail
    sign-in.
    """
    database = Database(postgres.server.url("membership", "membership"), zone=ZONE)

    async def give(sub: str, *roles: str) -> None:
        async with database.begin() as tx:
            await tx.run(
                """
                INSERT INTO officers (id, subject, name, account, roles, version)
                VALUES (:id, :subject, :sub, :sub, :roles, 1)
                ON CONFLICT (subject) DO UPDATE SET roles = excluded.roles
                """,
                id=new_id("ofc"),
                subject=f"{suite.issuer.issuer} {sub}",
                sub=sub,
                roles=roles,
            )

    yield give
    await database.close()


def lawyer(name: str) -> dict[str, Any]:
    return {"name": name, "account": name.lower(), "only_case": new_id("cas")}


async def named(reader: Reader, name: str) -> list[Any]:
    return [one for one in await reader.api.pages(OFFICERS) if one["name"] == name]


async def hears(reader: Caller, stage: str, name: str) -> None:
    async def is_there() -> bool:
        titles = [notice["title"]["en"] for notice in await reader.pages("/v1/inbox")]
        return any(title.startswith(stage) and name in title for title in titles)

    await eventually(is_there)


async def test_a_form_waits_where_people_look_until_another_officer_agrees(
    first: Reader, second: Reader
) -> None:
    sent = await first.send("/officers", "POST officers", **lawyer("Anna"))
    page = sent.headers["location"].removeprefix("/en")
    assert "nothing has changed yet" in await first.text(page)
    assert await named(first, "Anna") == []
    for place in ("/", "/agenda", "/officers", "/pending-acts"):
        assert f'href="/en{page}"' in await second.html(place), place
    await hears(second.api, "Waits for a decision", "Anna")
    await first.api.post(f"/v1{page}/agreement", expect=403)

    assert "Done: Agree" in await second.done(page, f"POST {page[1:]}/agreement")
    (made,) = await named(first, "Anna")
    assert f'href="/en{page}"' not in await second.html("/")
    await hears(first.api, "Agreed", "Anna")
    record = await first.api.pages(f"/operations/membership/acts?resource={path_of(made)}")
    assert [one["subject"]["sub"] for one in record] == ["second", "first"]
    await second.api.post(f"/v1{page}/agreement", expect=409)


async def test_equal_requests_are_one_act_and_that_of_another_officer_is_the_agreement(
    first: Reader, second: Reader
) -> None:
    body, key = lawyer("Bo"), {"Idempotency-Key": "bo"}
    kept = await asyncio.gather(*(first.api.post(OFFICERS, body, 202) for _ in range(6)))
    kept.append(await first.api.post(OFFICERS, body, 202, headers=key))
    assert len({one["id"] for one in kept}) == 1
    await second.api.post(OFFICERS, dict(reversed(body.items())), 201)
    assert await first.api.post(OFFICERS, body, 202, headers=key) == kept[0]
    assert (await first.api.get(path_of(kept[0])))["status"] == "done"

    body = lawyer("Chen")
    both = await asyncio.gather(*(one.api.ask("POST", OFFICERS, body) for one in (first, second)))
    assert sorted(answer.status_code for answer in both) == [201, 202]


async def test_an_agreement_does_not_cover_what_has_changed_since(
    scenario: Scenario, first: Reader, second: Reader
) -> None:
    await second.api.agree(await first.api.post(OFFICERS, lawyer("Dan"), 202))
    path = path_of((await named(first, "Dan"))[0])

    async def give_a_case(seen: str = "*", expect: int = 202) -> Any:
        body, headers = {"only_case": new_id("cas")}, {"If-Match": seen}
        return (await first.api.ask("PATCH", path, body, expect=expect, headers=headers)).json()

    await give_a_case('"99-seen"', 412)
    earlier = await give_a_case((await first.api.ask("GET", path)).headers["etag"])
    read = await second.api.ask("GET", path_of(earlier))
    await scenario.holder(Role.AUTHORITY).agree(await give_a_case())
    before = await first.api.get(path)

    assert (await second.api.agree(earlier, 409))["code"] == "changed_since"
    assert await first.api.get(path) == before
    stale = {"If-Match": read.headers["etag"]}
    await second.api.post(f"{path_of(earlier)}/agreement", expect=412, headers=stale)
    await second.api.agree(earlier)
    assert (await first.api.get(path))["only_case"] == read.json()["entered"]["only_case"]


async def test_a_long_text_waits_whole(first: Reader, second: Reader) -> None:
    body = published(await first.api.get("/v1/convention"))
    body["text"] = ("网站导航" * 500 + "\n") * 20 + body["text"]
    kept = await first.api.post("/v1/convention/imports", body, 409)
    assert (await second.api.get(path_of(kept)))["entered"] == body
    assert "What was entered" in await second.text(page_of(kept))
    assert (await second.api.agree(kept))["status"] == "done"


async def test_an_act_that_has_become_impossible_is_refused_and_can_be_declined(
    suite: Suite, first: Reader, second: Reader
) -> None:
    rule = {
        "provision_id": "art_21",
        "text": {"zh": "二十日。"},
        "reasons": {"zh": "原期限过长。"},
        "rule_changes": [{"key": "dispute.answer_term", "value": {"days": 20}}],
        "effective_on": (await first.api.get("/v1/register"))["as_of"],
    }
    kept = await first.api.post("/v1/interpretations", rule, 409)
    await suite.advance(1)
    refusal = await first.api.ask("POST", "/v1/interpretations", rule)
    assert refusal.json()["code"] != kept["code"]
    assert (await second.api.agree(kept, refusal.status_code))["code"] == refusal.json()["code"]
    await second.api.post(f"{path_of(kept)}/retraction", expect=403)
    await second.api.act(kept, "declining", {"reasons": "Too late."})
    await hears(first.api, "Declined", "")
    assert "Too late." in await first.text(page_of(kept))


async def test_the_same_act_again_is_one_topic_and_another_with_its_title_is_not(
    first: Reader,
) -> None:
    ids, same = [], lawyer("Han")
    for entered in (same, same, lawyer("Han")):
        kept = await first.api.post(OFFICERS, entered, 202)
        await first.api.act(kept, "retraction")
        ids.append(kept["id"])

    async def topics() -> list[str]:
        notices = await first.api.pages("/v1/inbox")
        found = {notice["link"].rpartition("/")[2]: notice["topic"] for notice in notices}
        return [found[id] for id in ids] if found.keys() >= set(ids) else []

    once, again, other = await eventually(topics)
    assert once == again != other


async def test_what_nobody_decides_lapses_and_later_loses_its_request(
    suite: Suite, scenario: Scenario, first: Reader, second: Reader
) -> None:
    kept = await first.api.post(OFFICERS, lawyer("Fang"), 202)
    taken_back = await first.api.post(OFFICERS, lawyer("Gao"), 202)
    await first.api.act(taken_back, "retraction")
    await second.api.agree(taken_back, 409)
    await scenario.unit(0).get(path_of(kept), 404)
    await suite.advance(11)
    assert (await first.api.get(path_of(kept)))["status"] == "waiting"
    await suite.advance(4)
    await hears(first.api, "Lapsed", "Fang")
    await second.api.agree(kept, 409)
    assert (await first.api.get(path_of(kept)))["entered"]["name"] == "Fang"
    await suite.advance(30)
    assert (await first.api.get(path_of(kept)))["entered"] is None


async def test_an_act_outlasts_its_author(
    scenario: Scenario, second: Reader, employ: Employ
) -> None:
    author = scenario.as_("leaver", Role.SECRETARY)
    kept = await author.post(OFFICERS, lawyer("Jin"), 202)
    await employ("leaver")
    await second.api.agree(kept)
    assert len(await named(second, "Jin")) == 1


async def test_only_an_officer_who_is_known_to_be_alone_decides_slowly_and_in_public(
    suite: Suite, scenario: Scenario, employ: Employ
) -> None:
    only = scenario.as_("only", Role.SECRETARY)
    assert (await only.post(OFFICERS, lawyer("Han"), 202))["alone_from"] is None
    await employ("only", "secretary")
    kept = await only.post(OFFICERS, lawyer("Ida"), 202)
    await hears(scenario.unit(0), "Announced", "Ida")
    await hears(scenario.holder(Role.MEDIATOR), "Announced", "Ida")
    declined = await only.post(OFFICERS, lawyer("Kong"), 202)
    await scenario.holder(Role.AUTHORITY).act(
        declined, "declining", {"reasons": "Under suspicion."}
    )
    for reader, is_told in ((only, True), (scenario.unit(0), False)):
        seen = str(await reader.get(path_of(declined)))
        assert ("Under suspicion." in seen, "cas_" in seen) == (is_told, is_told)
    member = Reader.of_unit(suite, scenario.units[0])
    assert "its author can agree alone" in await member.text(page_of(kept))
    await only.agree(kept, 403)
    await suite.advance(15)
    await employ("colleague", "registrar")
    await only.agree(kept, 403)
    await employ("colleague")
    await only.agree(kept)
    await hears(scenario.unit(0), "Agreed", "Ida")
