"""Invalid and hostile query parameters and paths."""

import csv
import io
import json
from collections.abc import Mapping

import pytest
from sqlalchemy import text

from shared.http.errors.problems import MEDIA_TYPE
from tests.integration.http.canary import CANARY, assert_problem
from tests.support.requests.world import Who, World

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

UNUSED_ID = "0" * 32

QUERIES: Mapping[str, tuple[str, int]] = {
    "negative limit": ("limit=-1", 422),
    "limit of zero": ("limit=0", 422),
    "limit above the maximum": ("limit=201", 422),
    "limit above 64 bits": ("limit=99999999999999999999", 422),
    "limit with 5,000 digits": ("limit=1" + "0" * 5000, 422),
    "limit that is a word": (f"limit={CANARY}", 422),
    "fractional limit": ("limit=5.5", 422),
    "empty limit": ("limit=", 422),
    "two limits": ("limit=5&limit=6", 422),
    "forged cursor": (f"cursor={CANARY}", 400),
    "empty cursor": ("cursor=", 422),
    "cursor with 3,000 characters": ("cursor=" + "A" * 3000, 422),
    "non-ASCII cursor": ("cursor=%C3%A9%C3%A9%C3%A9%C3%A9", 400),
    "cursor with a slash": ("cursor=%2Fdoc", 400),
    "unknown parameter": (f"unknown={CANARY}", 422),
    "unknown parameter with an invalid name": (f"{CANARY}%20%3Cb%3E=1", 422),
    "filter in the wrong case": ("Sector=venue_operator", 422),
    "unknown filter value": (f"sector={CANARY}", 422),
    "search term of 10 KB": ("q=" + CANARY * 800, 422),
    "search term with NUL": (f"q={CANARY}%00", 422),
    "empty search term": ("q=", 422),
    "date that does not exist": ("as_of=2026-02-30", 422),
    "date as a number of seconds": ("as_of=1784505600", 422),
    "date in the year 0": ("as_of=0000-01-01", 422),
    "date in the future": ("as_of=2199-01-01", 422),
    "invalid UTF-8": ("q=%ff%fe", 200),  # decoded as U+FFFD, which no name contains
}


@pytest.mark.parametrize("name", QUERIES)
async def test_invalid_query_parameter_is_refused(
    world: World, log: pytest.LogCaptureFixture, name: str
) -> None:
    query, status = QUERIES[name]
    answer = await world.as_(Who.PUBLIC).request("GET", f"/v1/members?{query}")
    if status == 200:
        assert answer.json()["items"] == []
    else:
        assert_problem(answer, status, log)


@pytest.mark.parametrize(
    "term",
    [
        "'; DROP TABLE members; --",
        "%",
        "_",
        "\\",
        ".*",
        "[q-q]+",
        "$qq$",
        "{{7*'qq'}}",
        "' OR 'qq'='qq",
    ],
)
async def test_search_term_is_not_interpreted_as_pattern_or_sql(world: World, term: str) -> None:
    """Punctuation is ignored, and no member's name contains the remaining letters."""
    found = await world.as_(Who.PUBLIC).get("/v1/members", params={"q": term})
    assert found == {"items": [], "next_cursor": None, "total": 0}


async def cursor_of_the_public_member_list(world: World) -> str:
    await world.imported_member()
    public = world.as_(Who.PUBLIC)
    cursor: str = (await public.get("/v1/members?limit=1"))["next_cursor"]
    assert (await public.get(f"/v1/members?limit=1&cursor={cursor}"))["items"]
    return cursor


async def test_truncated_cursor_is_refused(world: World, log: pytest.LogCaptureFixture) -> None:
    cursor = await cursor_of_the_public_member_list(world)

    for truncated in (cursor[:-4], cursor[:20], cursor[1:]):
        path = f"/v1/members?limit=1&cursor={truncated}"
        assert_problem(await world.as_(Who.PUBLIC).request("GET", path), 400, log)


@pytest.mark.parametrize(
    ("who", "path"),
    [
        pytest.param(Who.PUBLIC, "/v1/members?limit=1&status=ceased", id="another filter"),
        pytest.param(Who.PUBLIC, "/v1/bulletins?limit=1", id="another list"),
        pytest.param(Who.FULL, "/v1/members?limit=1", id="another caller"),
    ],
)
async def test_cursor_is_valid_only_for_the_same_caller_list_and_filters(
    world: World, log: pytest.LogCaptureFixture, who: Who, path: str
) -> None:
    cursor = await cursor_of_the_public_member_list(world)

    assert_problem(await world.as_(who).request("GET", f"{path}&cursor={cursor}"), 400, log)


async def test_an_applicants_cursor_is_not_valid_for_a_registrar(
    world: World, log: pytest.LogCaptureFixture
) -> None:
    await world.application()
    await world.application()
    own = (await world.as_(Who.APPLICANT).get("/v1/applications?limit=1"))["next_cursor"]

    path = f"/v1/applications?limit=1&cursor={own}"
    assert_problem(await world.as_(Who.REGISTRAR).request("GET", path), 400, log)


PATHS: Mapping[str, int] = {
    f"/v1/members/mem_{UNUSED_ID}": 404,
    f"/v1/members/MEM_{UNUSED_ID}": 422,
    f"/v1/members/mem_{'F' * 32}": 422,
    f"/v1/members/app_{UNUSED_ID}": 422,
    f"/v1/members/{CANARY}": 422,
    f"/v1/members/{CANARY}%00": 422,
    f"/v1/members/mem_{UNUSED_ID}%00": 422,
    f"/v1/members/mem_{UNUSED_ID}%0a": 422,
    "/v1/members/%2e%2e": 422,
    "/v1/members/%2e%2e%2fregister": 404,
    f"/v1/members/..%5c{CANARY}": 422,
    f"/v1/members/{CANARY * 100}": 422,
    f"/v1/members/%ff%fe{CANARY}": 422,
    "/v1/members/": 404,
    "/v1/members//history": 404,
    f"/operations/membership/{CANARY}": 404,
    f"/v1/members/mem_{UNUSED_ID}/{CANARY}": 404,
    "/v1/bulletins/0": 422,
    "/v1/bulletins/2147483648": 422,
    "/v1/bulletins/2147483647": 404,
    f"/v1/bulletins/1{'0' * 5000}": 422,
    f"/v1/bulletins/{CANARY}": 422,
}


@pytest.mark.parametrize("path", PATHS, ids=lambda path: path[:60])
async def test_invalid_path_is_refused(
    world: World, log: pytest.LogCaptureFixture, path: str
) -> None:
    assert_problem(await world.as_(Who.REGISTRAR).request("GET", path), PATHS[path], log)


@pytest.mark.parametrize("path", [f"/{CANARY}", f"/v1/{CANARY}", f"/v1/members;{CANARY}", "/v1"])
async def test_path_outside_all_services_gets_404(
    world: World, log: pytest.LogCaptureFixture, path: str
) -> None:
    answer = await world.as_(Who.REGISTRAR).request("GET", path)
    assert (answer.status_code, answer.headers["content-type"]) == (404, MEDIA_TYPE)
    assert CANARY not in answer.text + log.text


async def store_names_in_bulletin(world: World, number: int, names: list[str]) -> None:
    """Replace the bulletin's lines in the database with one line for each name."""
    async with world.database("membership").begin() as tx:
        select = text("SELECT content FROM bulletins WHERE number = :number")
        stored = await tx.value(select, number=number)
        movement = stored["movements"][0]
        lines = [{**movement, "legal_name_zh": name} for name in names]
        content = json.dumps({**stored, "movements": lines})
        update = text("UPDATE bulletins SET content = :content WHERE number = :number")
        await tx.run(update, number=number, content=content)


async def test_csv_export_escapes_formulas(world: World) -> None:
    """The API rejects such names, but the export must still escape them if they are in the database."""
    number = await world.bulletin()
    names = ["=1+1", "+1", "-1", "@SUM(1)", "\t1", "\r1", '=A1,"x"']
    await store_names_in_bulletin(world, number, names)

    answer = await world.as_(Who.PUBLIC).request(
        "GET", f"/v1/bulletins/{number}", headers={"Accept": "text/csv"}, expect=200
    )

    rows = csv.DictReader(io.StringIO(answer.text, newline=""))
    assert [row["legal_name_zh"] for row in rows] == [f"'{name}" for name in names]
