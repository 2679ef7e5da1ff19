"""How long ``/livez`` waits, and how much memory grows, while the suite handles the largest bodies that it accepts.

Each route that accepts more than 64 kB gets a large valid body and large invalid ones. The suite runs in this process.
``large_forms`` does the same for the pages.
"""

import asyncio
import random
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager, suppress
from dataclasses import replace
from typing import Any

import httpx
from pydantic import TypeAdapter, ValidationError

from deploy.demo.caller import path_of
from deploy.demo.member_list import invented_identifier
from services.amendments.founding.domain.founding import MAX_INITIATING_UNITS
from shared.garbage_collection import freeze_gc
from shared.http.app_state import service_state
from shared.http.bodies.reading import BODY_BYTES, LARGE_BODY_BYTES
from shared.http.errors.validation import fields_of
from shared.http.route import ServiceRoute
from shared.http.strict import LONG_PROSE_LENGTH, PROSE_LENGTH
from tests.bench import large_forms
from tests.bench.goal import Count, Measured, size
from tests.bench.servers import Servers
from tests.bench.stalls import StallMeter
from tests.support.amendments.convention import convention_import_body
from tests.support.amendments.founding import an_initiating_unit
from tests.support.checks import large_inputs as large
from tests.support.eventually import eventually
from tests.support.requests.registry import REQUESTS
from tests.support.requests.text import FOUNDING_OPERATIONS
from tests.support.requests.world import (
    Request,
    Who,
    World,
    a_circular,
    fresh_services,
    populated_world,
    running_world,
)

FILE_BYTES = size(20 * 1024 * 1024, 200_000)
ROWS = size(3_000, 300)  # with fewer, the workbook compresses like a zip bomb
CHARACTERS = size(299_000, 10_000)
EVERY = size(1, 10)
"""A brief run takes only every tenth route."""
XLSX = {"Content-Type": "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"}
CSV = {"Content-Type": "text/csv"}
EMPTY_LISTS = [[[]] * 1_000] * 330
UNKNOWN = dict.fromkeys(large.names(990), 0)


class Meter(StallMeter):
    """Sends requests to the API, and measures each."""

    @asynccontextmanager
    async def watching(self, world: World, what: str) -> AsyncIterator[httpx.AsyncClient]:
        """Measure the block. Yields a client that does not check responses against the documentation, which is slow."""
        transport = httpx.ASGITransport(world.host, raise_app_exceptions=False)
        client = httpx.AsyncClient(transport=transport, base_url=world.http.base_url)
        async with client as http, self.measuring(http, what):
            yield http

    async def send(self, world: World, what: str, request: Request, *, valid: bool | None) -> Any:
        """Measure one request. ``valid`` is True if it must succeed, False if it must be rejected, None if either is
        allowed.
        """
        content = request.content if request.json is None else large.as_json(request.json)
        headers = {"Content-Type": "application/json", **request.headers}
        headers |= world.headers(request.by, request.own)
        async with self.watching(world, what) as http:
            answer = await http.request(
                request.method, request.path, content=content, headers=headers
            )
        if answer.is_server_error or valid not in (None, answer.is_success):
            self.unexpected.append(f"{what}: {answer.status_code} {answer.text[:300]}")
        return answer

    async def import_list(
        self, world: World, what: str, file: bytes, status: str, query: str = ""
    ) -> None:
        """Measure the upload and the check of a member list, which must end in ``status``."""
        headers = world.headers(Who.REGISTRAR) | (XLSX if file.startswith(b"PK") else CSV)
        async with self.watching(world, what) as http:
            path = f"/v1/imports?dry_run=true{query}"
            job = (await http.post(path, content=file, headers=headers)).json()

            async def result() -> str:
                found = (await world.as_(Who.REGISTRAR).get(path_of(job)))["status"]
                return found if found in ("checked", "refused", "failed") else ""

            if (found := await eventually(result, within=600)) != status:
                self.unexpected.append(f"{what}: {found}")


async def measure(servers: Servers) -> Measured:
    """Report the five highest latencies and the five largest memory increases, each compared with its limit."""
    meter = Meter()
    async with running_world(await asyncio.to_thread(fresh_services, servers.postgres)) as world:
        freeze_gc()  # as a server does at startup
        await _found_convention(meter, world)
        await _draft_proposals(meter, world)
    async with populated_world(servers.postgres) as world:
        freeze_gc()
        await _every_route(meter, world)
        await _reply_slips(meter, world)
        await _member_lists(meter, world)

    forms = await large_forms.measure(servers)
    unexpected = [Count(f"unexpected responses to {what}", 0, 1) for what in meter.unexpected]
    return Measured([*meter.highest(), *forms.ratios], [*unexpected, *forms.counts], forms.figures)


async def _found_convention(meter: Meter, world: World) -> None:
    """Measure the routes that import and found the convention, which succeed only once."""
    importing = Request("POST", "/v1/convention/imports", Who.SECRETARY)
    for what, text, valid in (
        ("a convention of too many lines", "词\n" * 149_000, False),
        ("a convention of one-word lines", "词\n" * size(10_000, 2_000), False),
        ("a convention of equal articles", "第一条 词。\n" * size(10_000, 500), False),
        ("a convention of 900 articles", large.convention(CHARACTERS, size(900, 50)), True),
        ("a convention of 100 articles", large.convention(CHARACTERS), True),
    ):
        body = convention_import_body(text=text, title={"zh": "示例公约"}, awaits_founding=True)
        await meter.send(world, what, replace(importing, json=body), valid=valid)
    draw = random.Random(3)
    units = [
        an_initiating_unit(invented_identifier(draw), Who.LEGAL) | {"legal_name_zh": f"示例{n}公司"}
        for n in range(size(MAX_INITIATING_UNITS, 3))
    ]
    naming = Request("POST", "/v1/founding", Who.SECRETARY)
    await meter.send(
        world, "200 initiating units", replace(naming, json={"units": units}), valid=True
    )
    await world.send(replace(naming, json={"units": units[:1]}))

    padding = {"ignored": EMPTY_LISTS}
    signing = Request("POST", "/v1/founding/signatures", Who.LEGAL)
    await meter.send(world, "founding/signatures", replace(signing, json=padding), valid=False)
    await world.send(signing)
    publishing = Request("POST", "/v1/founding/publication", Who.SECRETARY, padding)
    await meter.send(world, "founding/publication", publishing, valid=True)


async def _draft_proposals(meter: Meter, world: World) -> None:
    for what, changes in (("insertions", large.insertions()), ("new texts", large.replacements())):
        saving = Request("POST", "/v1/proposal-drafts", Who.SECRETARY, large.proposal(changes))
        saved = await meter.send(world, f"saving a draft with 200 {what}", saving, valid=True)
        reading = Request("GET", path_of(saved.json()), Who.PUBLIC)
        await meter.send(world, f"reading a draft with 200 {what}", reading, valid=True)
        submitting = replace(saving, path="/v1/proposals")
        await meter.send(world, f"submitting 200 {what}", submitting, valid=True)


async def _every_route(meter: Meter, world: World) -> None:
    routes = [
        (name, route)
        for name, app in world.apps.items()
        for router in service_state(app).service.api().routers
        for route in router.routes
        if isinstance(route, ServiceRoute) and "GET" not in route.methods
        if route.body_rule.limit > BODY_BYTES and route.name != "import_members"
    ]
    for service, route in routes[::EVERY]:
        request = await REQUESTS[service, route.name](world)
        for what, invalid in _invalid(route, request):
            await meter.send(world, f"{route.name}, {what}", invalid, valid=False)
        if (service, route.name) not in FOUNDING_OPERATIONS:
            await meter.send(world, f"{route.name}, valid", _valid(route, request), valid=True)


def _invalid(route: ServiceRoute, request: Request) -> Iterator[tuple[str, Request]]:
    if not route.body_rule.is_json:
        yield "too large", replace(request, content=bytes(route.body_rule.limit + 1))
        return
    yield "broken JSON", replace(request, json=None, content=large.as_json(EMPTY_LISTS)[:-1])
    if fields := fields_of(route.body_type):
        rows = [UNKNOWN] * (LARGE_BODY_BYTES // len(large.as_json(UNKNOWN)) - 2)
        marks = large.combining_marks(LARGE_BODY_BYTES - 20_000)
        for name, field in fields.items():
            if "list[" in str(field.annotation):
                yield f"wrong {name}", replace(request, json={name: rows[:20], **UNKNOWN})
                yield f"more wrong {name}", replace(request, json={name: rows})
        name = "code" if "code" in fields else next(iter(fields))
        yield "combining marks", replace(request, json={name: marks, "unknown": 0})


def _valid(route: ServiceRoute, request: Request) -> Request:
    """Return ``request`` with the largest allowed file, or with each string at its field's maximum length."""
    if route.name == "take_bounce":
        return replace(request, content=large.bounce(route.body_rule.limit))
    if not route.body_rule.is_json:
        most = 500_000 if route.name == "set_seal" else min(route.body_rule.limit, FILE_BYTES)
        content = request.content or b""
        if content.startswith(b"%PDF"):  # its index must stay at the end
            start, mark, end = content.rpartition(b"startxref")
            return replace(
                request, content=start.ljust(most - len(mark + end) - 1) + b"\n" + mark + end
            )
        return replace(request, content=content.ljust(most))
    if not fields_of(route.body_type) or request.json is None:
        return replace(request, json=None if route.body_type else {"ignored": EMPTY_LISTS})
    return replace(request, json=_with_long_texts(route.body_type, request.json))


def _with_long_texts(body_type: Any, body: dict[str, Any]) -> dict[str, Any]:
    adapter, longest = TypeAdapter(body_type), TypeAdapter(dict).validate_json(large.as_json(body))
    for holder, name in list(_string_locations(longest)):
        for length in (LONG_PROSE_LENGTH, PROSE_LENGTH):
            before, holder[name] = holder[name], large.prose(length)
            with suppress(ValidationError):
                adapter.validate_python(longest)
                break
            holder[name] = before
    return longest


def _string_locations(value: Any) -> Iterator[tuple[Any, Any]]:
    """Yield (container, key) for each string in a body, except reply slip answers, which must match their questions."""
    for name, inner in value.items() if isinstance(value, dict) else enumerate(value):
        if isinstance(inner, str):
            yield value, name
        elif isinstance(inner, dict | list) and name != "answers":
            yield from _string_locations(inner)


async def _reply_slips(meter: Meter, world: World) -> None:
    drafting = Request(
        "POST", "/v1/circulars", Who.SECRETARY, a_circular(reply_slip=large.EQUAL_LINES)
    )
    drafted = await meter.send(world, "a slip of equal lines", drafting, valid=True)
    preview = Request("GET", f"{path_of(drafted.json())}/preview", Who.SECRETARY)
    await meter.send(world, "the preview of that slip", preview, valid=True)
    for questions in (1_000, 1):
        audience = {"kind": "members", "members": [world.own]}
        await world.circular("issue", audience=audience, reply_slip=large.reply_slip(questions))
        notice = (await world.as_(Who.FULL).get("/v1/inbox?unacknowledged=true"))["items"][0]
        for value, rows in (([], 110), ("是", 85)):
            reply = Request("PUT", f"{path_of(notice)}/reply", Who.FULL, large.answers(value, rows))
            what = f"{rows},000 answers {value!r} to {questions} questions"
            await meter.send(world, what, reply, valid=value != [] and questions > 1)


async def _member_lists(meter: Meter, world: World) -> None:
    notes = large.merged_notes(ROWS)
    await meter.import_list(world, "a workbook with merged notes", notes, "checked")
    await meter.import_list(
        world, "the notes as own columns", notes, "refused", "&with_extras=true"
    )
    await meter.import_list(world, "a wide list", large.wide_list(FILE_BYTES, ROWS), "checked")
    await meter.import_list(world, "a file of tiny cells", large.many_cells(FILE_BYTES), "refused")
    await meter.import_list(world, "a cell of open brackets", ("（" * 130_000).encode(), "refused")
