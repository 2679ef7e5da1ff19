"""The office's own numbers (文号) on circulars."""

import asyncio
from datetime import timedelta
from operator import attrgetter

from deploy.demo.caller import path_of
from tests.support.notifications.circulars import to_members

NEXT = "/v1/circulars/next-document-number"


async def issue(office, number, expect=200, **changes):
    return await office.act(
        await office.draft(**changes), "/issue", {"document_number": number}, expect=expect
    )


async def suggestion(office):
    return (await office.secretary.get(NEXT))["document_number"]


async def clock(office):
    async with office.database.begin() as tx:
        return tx.now, tx.today.year


async def test_the_next_number_follows_the_highest_one_and_restarts_each_year(office):
    await office.add_member()
    _, year = await clock(office)
    assert await suggestion(office) is None
    assert (await office.issue())["document_number"] is None
    await issue(office, f"云互协〔{year - 1}〕40号")
    assert await suggestion(office) == f"云互协〔{year}〕1号"
    issued = await issue(office, f"云互协[{year}]9号")
    assert (issued["document_number"], issued["number"]) == (
        f"云互协〔{year}〕9号",
        f"C-{year}-003",
    )
    await issue(office, f"云互协〔{year}〕2号")
    assert await suggestion(office) == f"云互协〔{year}〕10号"


async def try_to_issue(office, draft, number):
    return await office.secretary.request(
        "POST", f"{path_of(draft)}/issue", {"document_number": number}, headers={"If-Match": "*"}
    )


def assert_the_refusal_suggests_the_next_free_number(refused):
    assert refused["code"] == "document_number_taken"
    assert refused["errors"][0]["pointer"] == "/document_number"
    assert refused["next_number"].endswith("4号")


async def test_one_of_two_concurrent_circulars_with_the_same_number_is_offered_the_next(office):
    await office.add_member()
    drafts = [await office.draft(), await office.draft()]

    responses = await asyncio.gather(
        try_to_issue(office, drafts[0], "云互协〔2027〕3号"),
        try_to_issue(office, drafts[1], "云互协(2027)第03号"),  # another spelling
    )

    statuses = [(await office.secretary.get(path_of(draft)))["status"] for draft in drafts]
    assert sorted(statuses) == ["draft", "issued"]
    assert_the_refusal_suggests_the_next_free_number(
        max(responses, key=attrgetter("status_code")).json()
    )


async def test_an_issued_circular_keeps_its_number_and_its_correction_has_none(office):
    await office.add_member()
    issued = await issue(office, "云互协〔2027〕3号")

    again = await office.act(issued, "/issue", {"document_number": "云互协〔2027〕5号"}, expect=409)
    correction = await office.act(issued, "/correction", expect=201)

    assert again["code"] == "not_allowed_now"
    assert correction["document_number"] is None
    original = await office.secretary.get(path_of(issued))
    assert original["document_number"] == issued["document_number"]


async def test_an_incomplete_number_is_refused(office):
    await office.add_member()

    assert (await issue(office, "云互协", expect=422))["code"] == "document_number_incomplete"


async def test_a_scheduled_circular_holds_its_number_until_it_is_unscheduled(office):
    unit = await office.add_member()
    at = {"issue_at": ((await clock(office))[0] + timedelta(hours=1)).isoformat()}
    first = await office.act(await office.draft(), "/scheduling", at | {"document_number": "A/1"})
    first = await office.act(first, "/scheduling", at)
    assert (first["document_number"], await suggestion(office)) == ("A/1", "A/2")
    await issue(office, "A/1", expect=409)
    assert (await office.act(first, "/unscheduling"))["document_number"] is None
    second = await office.act(await office.draft(), "/scheduling", at | {"document_number": "A/1"})
    await office.set_clock_offset(timedelta(hours=2))
    await office.run_timer("issue_due_circulars")
    assert (await office.as_member(unit).get(path_of(second)))["document_number"] == "A/1"
    (heading,) = await office.inbox(unit)
    assert (await office.as_member(unit).get(path_of(heading)))["body"]["zh"].startswith("A/1\n")


async def test_search_ignores_the_brackets_of_a_number_and_finds_it_only_for_its_readers(office):
    addressee, other = await office.add_member(), await office.add_member()
    await issue(office, "云互协〔2027〕4号")
    named = await issue(office, "云互协〔2027〕3号", audience=to_members(addressee))

    async def found(caller, path, q):
        return [
            one["link"] if "link" in one else one["url"]
            for one in await caller.list_all(f"{path}?q={q}")
        ]

    # Brackets and the character 第 do not matter.
    for q in ("云互协〔2027〕3号", "云互协[2027]第3号", "2027 3号"):
        assert await found(office.secretary, "/v1/circulars", q) == [named["url"]]
        for path in ("/v1/circulars", "/v1/inbox"):
            assert await found(office.as_member(addressee), path, q) == [named["url"]]
            assert await found(office.as_member(other), path, q) == []
    assert await found(office.secretary, "/v1/circulars", "〔〕") == [], (
        "brackets alone match no number"
    )


async def test_a_later_year_restarts_only_if_the_year_is_recognized(office):
    await office.add_member()
    _, year = await clock(office)

    async def suggestions():
        answers = [await office.secretary.get(f"{NEXT}?year={one}") for one in (year, year + 1)]
        return [one["document_number"] for one in answers]

    await issue(office, f"云互协〔{year}〕40号")
    assert await suggestions() == [f"云互协〔{year}〕41号", f"云互协〔{year + 1}〕1号"]
    await issue(office, f"SX{year}015")
    assert await suggestions() == [f"SX{year}016", None]
    await issue(office, f"电协字〔{year % 100}〕17号")
    assert await suggestions() == [f"电协字〔{year % 100}〕18号", None]
