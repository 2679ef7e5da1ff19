"""File formats and metrics stay backward compatible with released versions."""

import csv
import re
from typing import Any

import pytest

from tests.released.record import SAMPLE
from tests.released.surface import FOLDER, RELEASES
from tests.support.eventually import eventually
from tests.support.requests.registry import REQUESTS
from tests.support.requests.world import Who, World

pytestmark = pytest.mark.asyncio(loop_scope="session")


COLUMNS = sorted(
    {
        (operation, tuple(columns))
        for release in RELEASES.values()
        for operation, columns in release["csv files"].items()
    }
)


@pytest.mark.parametrize(("operation", "columns"), COLUMNS)
async def test_a_csv_file_begins_with_the_released_columns(
    world: World, operation: str, columns: tuple[str, ...]
) -> None:
    """New columns must come last, because programs may read columns by position."""
    service, _, name = operation.partition(".")
    request = await REQUESTS[service, name](world)
    reader = Who.REGISTRAR if request.by is Who.PUBLIC else request.by
    answer = await world.send(request, reader, {"Accept": "text/csv"})
    assert next(csv.reader(answer.text.splitlines()))[: len(columns)] == list(columns)


async def test_metrics_have_their_released_names_and_labels(world: World) -> None:
    await world.as_(Who.PUBLIC).get("/v1/members")
    exposed = (await world.http.get("/metrics")).text
    labels = {name: set(re.findall(r'(\w+)="', given)) for name, given in SAMPLE.findall(exposed)}
    missing = [
        name
        for release in RELEASES.values()
        for name, released in release["metrics"].items()
        if name not in labels or set(released) - labels[name]
    ]
    assert missing == []


async def test_member_list_in_a_released_format_is_accepted(world: World) -> None:
    registrar, file = world.as_(Who.REGISTRAR), (FOLDER / "members.csv").read_bytes()
    headers = {"Content-Type": "text/csv"}
    path = "/v1/imports?dry_run=true"
    job = await registrar.post(path, content=file, headers=headers, expect=202)

    async def rows() -> Any:
        return (await registrar.get(f"/v1/imports/{job['id']}/rows"))["items"]

    assert [row["status"] for row in await eventually(rows)] == ["accepted"] * 3
