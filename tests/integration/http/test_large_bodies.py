"""Large request bodies are parsed off the event loop, and validation errors are limited before they are built."""

from dataclasses import replace

import pytest

from deploy.demo.caller import path_of
from tests.support.amendments.convention import convention_import_body
from tests.support.checks import large_inputs as large
from tests.support.checks.cost import executed_lines, peak_megabytes
from tests.support.eventually import eventually
from tests.support.requests.proposal import draft_proposal
from tests.support.requests.world import Request, Who, World

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

UNKNOWN = dict.fromkeys((f"x{name}" for name in large.names(900)), 0)


async def a_reply(world: World, questions: int, body: object) -> Request:
    audience = {"kind": "members", "members": [world.own]}
    circular = await world.circular(
        "issue", audience=audience, reply_slip=large.reply_slip(questions)
    )
    (notice,) = (await world.as_(Who.SECRETARY).get(f"/v1/notices?about_id={circular['id']}"))[
        "items"
    ]
    return Request("PUT", f"/v1/inbox/{notice['id']}/reply", Who.FULL, body)


@pytest.mark.parametrize(("questions", "value"), [(1_000, []), (1, "x")])
async def test_reply_with_100_000_errors_gets_a_short_response(
    world: World, questions: int, value: object
) -> None:
    request = await a_reply(world, questions, large.answers(value, 100))
    with peak_megabytes() as memory:
        answer = await world.send(request)
    assert answer.status_code == 422
    assert len(answer.content) < 50_000
    assert memory.value < 50


async def test_a_large_reply_is_validated_off_the_event_loop(world: World) -> None:
    request = await a_reply(world, 1_000, large.answers("是", 10))
    with executed_lines("http/strict", "domain/reply.py", "schemas/replies") as lines:
        answer = await world.send(request)
    assert len(answer.json()["reply"]["answers"]) == 10
    assert lines.value < 10_000


async def test_the_first_errors_of_a_long_list_are_reported(world: World) -> None:
    request = await draft_proposal(world)
    valid = request.json["changes"][0]
    changes = [valid, {**valid, "id": 5}, *[valid | UNKNOWN] * 120]
    with peak_megabytes() as memory:
        answer = await world.send(replace(request, json=request.json | {"changes": changes}))
    places = [error["pointer"] for error in answer.json()["errors"]]
    assert (len(places), places[:2]) == (50, ["/changes/1/id", "/changes/2/xaa"])
    assert memory.value < 30


async def test_a_convention_is_parsed_off_the_event_loop(world: World) -> None:
    body = convention_import_body(text=large.convention(30_000), title={"zh": "示例公约"})
    with executed_lines("text_import/domain") as lines:
        await world.as_(Who.SECRETARY).post("/v1/convention/imports?dry_run=true", body, 201)
    assert lines.value == 0


async def test_workbook_that_expands_beyond_the_size_limit_is_rejected(world: World) -> None:
    """The workbook's notes are merged over many rows. They count only if the import reads the extra columns."""
    registrar, file = world.as_(Who.REGISTRAR), large.merged_notes(rows=100)

    async def checked(query: str) -> list[str]:
        path = f"/v1/imports?dry_run=true{query}"
        job = await registrar.post(
            path, expect=202, content=file, headers={"Content-Type": "text/csv"}
        )

        async def is_finished() -> bool:
            return (await registrar.get(path_of(job)))["status"] in ("checked", "refused")

        await eventually(is_finished)
        rows = await registrar.list_all(f"{path_of(job)}/rows")
        return [problem for row in rows for problem in row["problems"]]

    assert await checked("") == []
    assert await checked("&with_extras=true") == ["larger than a member list can be"]
