"""Measures some pages or writes on data that is built only once: ``python -m tests.bench.growth FOLDER [PATTERN]``."""

import argparse
import json
import re
from pathlib import Path

import uvloop

from deploy.postgres.server import EmbeddedPostgres
from deploy.service_definitions import services
from shared import logs
from shared.db.migration_runner import upgrade
from tests.bench.growth.data import build
from tests.bench.growth.meter import ROLES, Meter
from tests.bench.growth.pages import all_pages
from tests.bench.growth.run import (
    MEMBERS,
    SCALES,
    WITH_EVENTS,
    Data,
    comparing,
    named_costs,
    named_table,
)
from tests.bench.growth.tables import summary, table, write_summary
from tests.bench.growth.write_costs import compare_writes


def main() -> None:
    parser = argparse.ArgumentParser(prog="python -m tests.bench.growth", description=__doc__)
    parser.add_argument("folder", type=Path, help="keeps the data; the first run builds it")
    parser.add_argument(
        "pattern",
        nargs="?",
        help="a regular expression that selects pages; default: the named pages",
    )
    parser.add_argument("--role", choices=ROLES, action="append")
    parser.add_argument(
        "--writes",
        action="store_true",
        help="select writes by name, and make them in a copy of the data",
    )
    parser.add_argument("--trace", action="store_true", help="print statements and API calls")
    options = parser.parse_args()
    logs.configure(json=False, level="ERROR")
    with EmbeddedPostgres(options.folder.absolute() / "postgres", durable=False) as postgres:
        data = [_load_or_build(postgres, options.folder, scale) for scale in SCALES]
        if options.writes:
            copies = [_copy_of(postgres, *pair) for pair in zip(data, SCALES, strict=True)]
            uvloop.run(_measure_writes(copies, options))
        else:
            uvloop.run(_measure(data, options))


def _load_or_build(postgres: EmbeddedPostgres, folder: Path, scale: int) -> Data:
    file = folder / f"samples-{scale}.json"
    urls = {}
    for service in services():
        name = f"{service.name}_{scale}"
        if not file.exists():
            postgres.drop_databases([name])
            postgres.create_database(name, owner=service.name)
        urls[service.name] = postgres.url(name, service.name)
        upgrade(urls[service.name], service.migrations)
    if not file.exists():
        file.write_text(json.dumps(uvloop.run(build(urls, MEMBERS * scale, scale))))
    return Data(urls, json.loads(file.read_text()))


def _copy_of(postgres: EmbeddedPostgres, data: Data, scale: int) -> Data:
    urls = {}
    for service in data.urls:
        original = f"{service}_{scale}"
        copy = f"{original}_copy"
        postgres.drop_databases([copy])
        postgres.create_database(copy, owner=service, template=original)
        urls[service] = postgres.url(copy, service)
    return Data(urls, data.samples)


async def _measure_writes(data: list[Data], options: argparse.Namespace) -> None:
    async with comparing(data, WITH_EVENTS) as comparison:
        async for row in compare_writes(comparison, options.pattern or ""):
            if options.trace:
                print(row.page, row.role)
                _print_trace(comparison.large)
        print(*write_summary(comparison), sep="\n\n")


def _print_trace(meter: Meter) -> None:
    for ms, step in meter.trace:
        print(f"{ms:7.1f} ms  {' '.join(step.split())}")
    print()


async def _measure(data: list[Data], options: argparse.Namespace) -> None:
    async with comparing(data) as comparison:
        if options.pattern is None:
            print(named_table(await named_costs(comparison)))
            return
        for page in all_pages(comparison.usual.installation.apps):
            if re.search(options.pattern, str(page)):
                await comparison.add(page, options.role or ROLES)
                if options.trace:
                    _print_trace(comparison.large)
        print(table(comparison.rows), *summary(comparison), sep="\n\n")


if __name__ == "__main__":
    main()
