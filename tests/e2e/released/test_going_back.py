"""Downgrade to each release with all data, read, write, make a backup, and upgrade again.

The previous minor version gets data that the current code has written. An older release gets its own data, after an
upgrade that has not been used.
"""

import asyncio
from pathlib import Path

import httpx
import pytest

from deploy.backups.archive import backup
from deploy.demo.caller import Caller, path_of
from deploy.issuer import DevelopmentIssuer
from deploy.trial.suite import open_data_folder
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER
from tests.e2e.released.differences import unexplained
from tests.e2e.released.get_routes import headers_by_role, read_all
from tests.e2e.released.programs import gongyue, serving_release
from tests.released.surface import FOLDER
from tests.support.deployment.backup_contents import BackupContents, tables_with_lost_data
from tests.support.deployment.example import copy_example, remove_postgres_files
from tests.support.deployment.released_backups import (
    NO_WEBHOOKS,
    restored_services,
    write_to_each_service,
)
from tests.support.deployment.releases import PREVIOUS_MINOR, RELEASED, older_in_soak
from tests.support.eventually import eventually
from tests.support.membership.office import Unit, an_application
from tests.support.messaging.broker_topology import fresh_topology
from tests.support.messaging.unsettled_events import COUNT_UNSETTLED_EVENTS
from tests.support.requests.world import World, running_world

pytestmark = [pytest.mark.rabbit, pytest.mark.timeout(600)]

CIRCULAR = {
    "category": "policy",
    "title": {"zh": "回退期间的通知"},
    "body": {"zh": "请知悉。"},
    "audience": {"kind": "all"},
}


@pytest.fixture
def original(commit, tmp_path_factory) -> Path:
    """A backup of the example association, made by the newest code from which ``commit`` must accept data."""
    if commit not in PREVIOUS_MINOR:
        return FOLDER / f"{commit}.zip"
    folder = tmp_path_factory.mktemp("going_back")
    copy_example(folder / "data", tmp_path_factory)
    with open_data_folder(folder / "data") as services:
        asyncio.run(backup(folder / "today.zip", services))
    remove_postgres_files(folder / "data")
    return folder / "today.zip"


async def has_sent_all_events(world: World) -> bool:
    for service in world.apps:
        async with world.database(service).read() as db:
            if await db.value(COUNT_UNSETTLED_EVENTS):
                return False
    return True


async def write(http: httpx.AsyncClient, issuer: DevelopmentIssuer, member: str) -> list[str]:
    """Change something in each service. Returns paths that the legal representative of ``member`` can read."""

    def as_(sub: str, *roles: Role) -> Caller:
        return Caller(http, issuer.token(sub=sub, roles=roles))

    unit, secretary = as_(f"dev:{member}"), as_("dev:secretary", Role.SECRETARY)
    applicant = Unit(1, "回退期间加入的公司")
    body = an_application(applicant)
    application = await as_(applicant.liaison).post("/v1/applications", body, expect=201)
    await as_("dev:registrar", Role.REGISTRAR).act(application, "approval")
    signer = body["legal_representative_subject"]["sub"]
    joined = (await as_(signer).post(f"{path_of(application)}/instrument"))["member_id"]

    async def file_dispute() -> str | None:
        answer = await unit.request("POST", "/v1/disputes", {"parties": [joined], "text": "争议。"})
        return path_of(answer.json()) if answer.is_success else None

    dispute = await eventually(file_dispute)  # once the event about the new member has arrived
    circular = await secretary.post("/v1/circulars", CIRCULAR, expect=201)
    await secretary.act(circular, "issue")
    draft = {
        "base_version": (await unit.get("/v1/convention/versions"))["items"][0]["version"],
        "changes": [{"kind": "replace", "id": "art_5", "texts": {"zh": "回退期间的新条文。"}}],
        "title": {"zh": "修改第五条"},
        "reasons": {"zh": "更为清楚。"},
    }
    proposal = await unit.post("/v1/proposals", draft, expect=201)
    return [f"/v1/members/{joined}", dispute, path_of(circular), path_of(proposal)]


async def assert_the_release_answers_every_get_route(release, commit, issuer, original):
    """Server errors are accepted only if ``differences.yaml`` gives a reason."""
    reads = read_all(release, commit, headers_by_role(issuer, original))
    failed = [read.route async for read in reads if read.response.is_server_error]
    assert unexplained("going_back", commit, failed) == []


async def assert_the_releases_backup_restores_without_loss(code, services, postgres, file):
    status, output = await gongyue(code, services, "backup", file)
    assert status == 0, output

    for service in await asyncio.to_thread(restored_services, postgres, file):
        assert await tables_with_lost_data(file, service) == [], service.name


async def assert_the_current_code_reads_the_releases_writes(today, member, written):
    unit = today.caller(f"dev:{member}", member=member)
    for path in written:
        await unit.get(path)


async def assert_the_current_code_can_write_again(today, member):
    await write_to_each_service(today, today.caller(f"dev:{member}", member=member))


@pytest.mark.parametrize("commit", older_in_soak(RELEASED))
async def test_an_association_keeps_working_through_a_rollback_and_the_next_upgrade(
    commit, original, code_of, postgres, rabbit, tmp_path
):
    """An operator can roll back without a restore: each version reads, and adds to, the data of the other."""
    code, file = code_of(commit), tmp_path / f"made_by_{commit}.zip"
    services = await asyncio.to_thread(restored_services, postgres, original)
    issuer = DevelopmentIssuer(None, issuer=OWN_ISSUER, environment="development")
    member = BackupContents(original).unit_with_webhooks()

    # docs/operations/upgrading.md requires that no events are waiting before a downgrade.
    async with running_world(services, parts=NO_WEBHOOKS, issuer=issuer) as today:
        await eventually(lambda: has_sent_all_events(today))
    await fresh_topology(rabbit.url, [service.name for service in services])

    async with serving_release(code, services, issuer, rabbit.url) as release:
        await assert_the_release_answers_every_get_route(release, commit, issuer, original)
        written = await write(release, issuer, member)
    await assert_the_releases_backup_restores_without_loss(code, services, postgres, file)

    async with running_world(services, parts=NO_WEBHOOKS, issuer=issuer) as today:
        await assert_the_current_code_reads_the_releases_writes(today, member, written)
        await assert_the_current_code_can_write_again(today, member)
