"""File formats and metrics differ from those of the newest release only by accepted changes."""

import csv
import re
from typing import Any

import pytest

from tests.released.accepted import assert_accepted
from tests.released.columns import moved_columns
from tests.released.newest import FOLDER, recorded
from tests.released.record import SAMPLE
from tests.support.eventually import eventually
from tests.support.requests.registry import REQUESTS
from tests.support.requests.world import Who, World

pytestmark = pytest.mark.asyncio(loop_scope="session")


async def header_row(world: World, operation: str) -> list[str]:
    service, _, name = operation.partition(".")
    request = await REQUESTS[service, name](world)
    reader = Who.REGISTRAR if request.by is Who.PUBLIC else request.by
    answer = await world.send(request, reader, {"Accept": "text/csv"})
    return next(csv.reader(answer.text.splitlines()))


async def test_each_csv_file_begins_with_the_released_columns(world: World) -> None:
    found = []
    for operation, columns in sorted(recorded("interface.yaml")["csv files"].items()):
        found += moved_columns(operation, columns, await header_row(world, operation))

    assert_accepted("csv files", found)


async def test_metrics_have_their_released_names_and_labels(world: World) -> None:
    await world.as_(Who.PUBLIC).get("/v1/members")
    exposed = (await world.http.get("/metrics")).text
    labels = {name: set(re.findall(r'(\w+)="', given)) for name, given in SAMPLE.findall(exposed)}
    missing = [
        f"the metric {name} or one of its labels is gone"
        for name, released in recorded("interface.yaml")["metrics"].items()
        if name not in labels or set(released) - labels[name]
    ]
    assert_accepted("metrics", missing)


async def test_member_list_in_a_released_format_is_accepted(world: World) -> None:
    registrar, file = world.as_(Who.REGISTRAR), (FOLDER / "members.csv").read_bytes()
    headers = {"Content-Type": "text/csv"}
    path = "/v1/imports?dry_run=true"
    job = await registrar.post(path, content=file, headers=headers, expect=202)

    async def rows() -> Any:
        return (await registrar.get(f"/v1/imports/{job['id']}/rows"))["items"]

    assert [row["status"] for row in await eventually(rows)] == ["accepted"] * 3
