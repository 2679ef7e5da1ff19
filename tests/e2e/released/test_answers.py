"""Given the data of a release, the current code returns the same GET responses as that release."""

import asyncio
from collections.abc import Sequence
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from pathlib import Path
from zipfile import ZipFile

import pytest
from pydantic import SecretStr

from deploy.issuer import DevelopmentIssuer
from deploy.service_definitions import services
from shared.service.background import ServicePart
from shared.service.declaration import Service
from shared.settings import OWN_ISSUER
from tests.e2e.released.comparing import differences
from tests.e2e.released.differences import unexplained
from tests.e2e.released.get_routes import JSON, get_routes, headers_by_role, read_all
from tests.e2e.released.programs import gongyue, serving_release
from tests.released.accepted import acceptance, assert_accepted
from tests.released.newest import FOLDER
from tests.support.deployment.released_backups import restored_services
from tests.support.deployment.releases import NEWEST, RELEASED, older_in_soak
from tests.support.postgres import TestPostgres, raw_connection
from tests.support.requests.world import running_world

pytestmark = pytest.mark.timeout(900)

CSV_OR_ANYTHING = {"Accept": "text/csv, */*"}
HOW_TO_EXPLAIN = "If that is right, give the reason under `older_releases` in tests/e2e/released/differences.yaml:"


def on_empty_databases(postgres: TestPostgres) -> Sequence[Service]:
    def with_database(service: Service) -> Service:
        url = SecretStr(postgres.empty_database())
        return replace(service, settings=service.settings.model_copy(update={"database_url": url}))

    return [with_database(service) for service in services()]


def restore_options(commit: str) -> list[str]:
    """Return the options with which a release's ``gongyue restore`` only loads the backup, like ``restored_services``."""
    introduced_in = {"--other-keys": "1e62f0d", "--nothing-lost": "4097a5fe"}
    so_far = RELEASED[: RELEASED.index(commit) + 1]
    return [option for option, release in introduced_in.items() if release in so_far]


async def rewind_clocks(restored: Sequence[Service], backup: Path) -> None:
    """Set the test clocks to the time of the backup, so that the responses do not depend on the day of the test run."""
    with ZipFile(backup) as archive:
        made_at = datetime(*archive.getinfo("revisions.json").date_time, tzinfo=UTC)
    age = None
    for service in restored:
        async with raw_connection(service.settings.database_url.get_secret_value()) as db:
            age = age or await db.fetchval("SELECT now()") - made_at - timedelta(minutes=1)
            await db.execute("UPDATE test_clock SET advance = advance - $1::interval", age)


async def differences_when_csv_is_preferred(read, release, today) -> set[str]:
    """Repeat a read that returned JSON, as a client that prefers CSV."""
    if read.response.headers.get("content-type") != JSON:
        return set()
    headers = {**read.headers, **CSV_OR_ANYTHING}
    pair = [await http.get(read.url, headers=headers) for http in (release, today.http)]
    return {f"{read.route} {difference}" for difference in differences(*pair)}


@pytest.mark.parametrize("commit", older_in_soak(RELEASED))
async def test_each_role_reads_the_same_values_as_in_the_release(commit, code_of, postgres):
    """Only the APIs run, so that no timer changes the data."""
    backup, code = FOLDER / f"{commit}.zip", code_of(commit)
    theirs = await asyncio.to_thread(on_empty_databases, postgres)
    (status, output), ours = await asyncio.gather(
        gongyue(code, theirs, "restore", backup, *restore_options(commit)),
        asyncio.to_thread(restored_services, postgres, backup),
    )
    assert status == 0, output
    await rewind_clocks([*theirs, *ours], backup)
    issuer = DevelopmentIssuer(None, issuer=OWN_ISSUER, environment="development")

    mismatches, answered = set(), set()
    async with (
        serving_release(code, theirs, issuer) as release,
        running_world(ours, parts={ServicePart.API}, issuer=issuer) as today,
    ):
        async for read in read_all(release, commit, headers_by_role(issuer, backup)):
            new = await today.http.get(read.url, headers=read.headers)
            mismatches |= {
                f"{read.route} {difference} ({read.role})"
                for difference in differences(read.response, new)
            }
            if read.response.is_success and read.route not in answered:
                answered.add(read.route)
                mismatches |= await differences_when_csv_is_preferred(read, release, today)
    mismatches |= {f"{route} has no data" for route in get_routes(commit).keys() - answered}

    found = unexplained(commit, mismatches)
    if commit == NEWEST:
        assert_accepted("answers", found)
    else:
        left = acceptance().unaccepted("answers", found)
        assert not left, "\n".join([f"{commit} answered differently. {HOW_TO_EXPLAIN}", *left])
