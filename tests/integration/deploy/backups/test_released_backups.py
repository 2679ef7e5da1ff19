"""A backup in each released data format can be restored without data loss, and the services work on it.

The backups are in ``tests/released``. Their encryption keys are lost, so encrypted reports cannot be read and webhooks
need new secrets.
"""

import asyncio
import base64
import json
from collections.abc import Collection, Sequence
from contextlib import AbstractAsyncContextManager
from pathlib import Path

import pytest
from jsonschema import Draft202012Validator
from sqlalchemy import text

from deploy import verify
from deploy.demo.caller import Caller, path_of
from deploy.issuer import DevelopmentIssuer
from services.cases.docket.domain.procedures import procedure_of
from services.cases.docket.store.acts import action_in
from shared.http.app_state import service_state
from shared.http.docs.json_schema import ref_name, schemas_of
from shared.service.background import ServicePart
from shared.service.declaration import Service
from shared.settings import OWN_ISSUER
from tests.support.checks.openapi_checks import merged_document
from tests.support.deployment.backup_contents import BackupContents, lost_data
from tests.support.deployment.converted_values import Conversion
from tests.support.deployment.released_backups import (
    NO_WEBHOOKS,
    RELEASED_BACKUPS,
    restored_services,
    write_to_each_service,
)
from tests.support.deployment.releases import RELEASED, older_in_soak
from tests.support.postgres import TestPostgres, raw_connection
from tests.support.requests.world import Who, World, running_world

pytestmark = pytest.mark.slow


OFFICERS = (
    *(Who.SECRETARY, Who.REGISTRAR, Who.CASE_OFFICER),
    *(Who.MEDIATOR, Who.AUTHORITY, Who.OPERATOR),
)
MAX_ITEMS = 3
"""Number of items per list that are also fetched individually."""

UPPER_CASE = "UPDATE particulars SET contact_email = upper(contact_email)"
DROP_COLUMN = "ALTER TABLE particulars DROP COLUMN contact_email CASCADE"
BREAKS = {  # SQL that damages the membership database, and the conversion that would allow it
    "a row is lost": ("DELETE FROM bulletins", Conversion("bulletins", where="true")),
    "a value is changed": (UPPER_CASE, Conversion("particulars", ("contact_email",), "true")),
    "a column is gone": (DROP_COLUMN, Conversion("particulars", ("contact_email",))),
    "a table is gone": ("DROP TABLE endings CASCADE", Conversion("endings")),
}
HOW_TO_ALLOW = (
    "If a migration converts these values on purpose, test the conversion, and add it to CONVERSIONS in"
    " tests/support/deployment/converted_values.py."
)


each_file = pytest.mark.parametrize("file", RELEASED_BACKUPS, ids=lambda file: file.stem)


@each_file
async def test_no_value_of_a_released_backup_is_lost(file: Path, postgres: TestPostgres) -> None:
    for service in await asyncio.to_thread(restored_services, postgres, file):
        lost = await lost_data(file, service, postgres)
        assert not lost, f"{service.name} has lost data: {lost}. {HOW_TO_ALLOW}"


@each_file
async def test_the_docket_entries_fit_the_published_schemas(
    file: Path, postgres: TestPostgres
) -> None:
    _, cases, *_ = await asyncio.to_thread(restored_services, postgres, file)
    async with raw_connection(cases.settings.database_url.get_secret_value()) as db:
        entries = await db.fetch("SELECT matter_id, action, details::text FROM docket_entries")

    schemas = schemas_of(merged_document())
    named = schemas["EntryOut"]["properties"]["details"]["x-details"]
    validator, seen = Draft202012Validator(merged_document()), set()

    for matter_id, stored, written in entries:
        details = json.loads(written or "{}")
        own = named.get(procedure_of(matter_id).name, {}).get(action_in(stored, details))
        parts = [schemas[ref_name(reference)] for reference in (own, named["*"]["*"]) if reference]
        seen.add(ref_name(own or {}))
        validator.evolve(schema={"allOf": parts}).validate(details)
        assert details.keys() <= {field for part in parts for field in part["properties"]}

    assert {"OfferDetails", "FindingsDetails", "DecisionDetails"} <= seen, "too few were checked"


async def damaged_membership(postgres: TestPostgres, statement: str) -> Service:
    """Restore the oldest backup, and run ``statement`` in the membership database."""
    membership, *_ = await asyncio.to_thread(restored_services, postgres, RELEASED_BACKUPS[0])
    async with raw_connection(membership.settings.database_url.get_secret_value()) as db:
        await db.execute(statement)
    return membership


@pytest.mark.parametrize("planted", BREAKS)
async def test_lost_data_is_detected_unless_it_is_a_listed_conversion(
    planted: str, postgres: TestPostgres
) -> None:
    statement, conversion = BREAKS[planted]
    membership = await damaged_membership(postgres, statement)

    unlisted = await lost_data(RELEASED_BACKUPS[0], membership, postgres)
    listed = await lost_data(RELEASED_BACKUPS[0], membership, postgres, [conversion])

    assert [loss.partition(":")[0] for loss in unlisted] == [conversion.table]
    assert listed == []


@pytest.mark.parametrize(
    ("statement", "conversion"),
    [
        (UPPER_CASE, Conversion("particulars", ("legal_name_zh",))),
        (UPPER_CASE, Conversion("particulars", ("contact_email",), where="false")),
        (UPPER_CASE, Conversion("particulars", where="false")),
        (DROP_COLUMN, Conversion("particulars", ("contact_email",), where="true")),
    ],
)
async def test_a_conversion_covers_only_its_own_columns_and_rows(
    statement: str, conversion: Conversion, postgres: TestPostgres
) -> None:
    membership = await damaged_membership(postgres, statement)

    lost = await lost_data(RELEASED_BACKUPS[0], membership, postgres, [conversion])

    assert len(lost) == 1


async def read_everything(world: World, readers: Sequence[Caller]) -> set[str]:
    """Fetch every list and its first items, trying each of ``readers`` until one sees any items.

    Return the paths that respond with 404 to all readers.
    """
    refused = set()
    for path in (
        route.path  # type: ignore[attr-defined]
        for app in world.apps.values()
        for router in service_state(app).service.all_routers()
        for route in router.routes
        if "GET" in route.methods and "{" not in route.path  # type: ignore[attr-defined]
    ):
        statuses = set()
        for reader in readers:
            answer = await reader.request("GET", path)
            statuses.add(answer.status_code)
            assert answer.status_code < 500, f"{path}: {answer.text}"
            if answer.status_code == 404:
                continue
            shown = answer.json() if answer.headers["content-type"] == "application/json" else {}
            for item in shown.get("items", ())[:MAX_ITEMS]:
                if "url" in item:
                    await reader.get(path_of(item))
            if shown.get("items") != []:
                break
        if statuses == {404}:
            refused.add(path)
    return refused


async def assert_api_matches_backup(
    world: World, saved: BackupContents, unit: Caller, member: str
) -> None:
    """Assert that the data returned by the API matches the backup."""
    officer, authority = world.as_(Who.SECRETARY), world.as_(Who.AUTHORITY)
    register = await officer.get("/v1/register")
    assert saved.contains("membership/register_head", register["register_head"])
    shown = await unit.get(f"/v1/members/{member}")
    assert saved.contains("membership/particulars", member, shown["legal_name_zh"])
    article = await officer.get("/v1/convention/articles/27")
    assert saved.contains("amendments/versions", article["provisions"][0]["texts"]["zh"])
    for result in (await unit.get("/v1/case-results"))["items"]:
        assert saved.contains("cases/results", result["member_id"], result["text_zh"])
    inbox = (await unit.get("/v1/inbox?limit=200"))["items"]
    assert saved.contains("notifications/notices", *(notice["id"] for notice in inbox))
    endpoints = (await unit.get("/v1/webhook-endpoints"))["items"]
    urls = [endpoint["target_url"] for endpoint in endpoints]
    assert saved.contains("notifications/webhook_endpoints", *urls)
    reports = (await authority.get("/v1/oversight-reports"))["items"]
    sealed = [base64.b64decode(report["sealed"]) for report in reports]
    assert saved.contains("cases/oversight_reports", *sealed)
    counted = [one for one in (await officer.get("/v1/proposals"))["items"] if one["seal"]]
    assert counted
    for proposal in counted:
        record = await officer.request("GET", f"{path_of(proposal)}/record", expect=200)
        holds, lines = verify.run(record.content, seal=proposal["seal"])
        assert holds, lines


def running_restored(
    restored: Sequence[Service], parts: Collection[ServicePart] = NO_WEBHOOKS
) -> AbstractAsyncContextManager[World]:
    """Run ``parts`` of the restored services, with the token issuer that their backup was created with."""
    issuer = DevelopmentIssuer(None, issuer=OWN_ISSUER, environment="development")
    return running_world(restored, parts=parts, issuer=issuer)


@pytest.mark.parametrize("commit", older_in_soak(RELEASED))
async def test_restored_released_backup_can_be_read_and_written(
    commit: str, postgres: TestPostgres
) -> None:
    file = RELEASED_BACKUPS[RELEASED.index(commit)]
    saved = BackupContents(file)
    member = saved.unit_with_webhooks()
    restored = await asyncio.to_thread(restored_services, postgres, file)

    # The other parts would add records, because some timers in a backup are overdue.
    async with running_restored(restored, {ServicePart.API}) as world:
        unit = world.caller(f"dev:{member}", member=member)
        await assert_api_matches_backup(world, saved, unit, member)

    async with running_restored(restored) as world:
        unit = world.caller(f"dev:{member}", member=member)
        refused = await read_everything(world, [*map(world.as_, OFFICERS), unit])
        # The convention was imported, so there is no founding, and the association has no public log.
        assert refused <= {"/v1/founding", "/v1/log", "/v1/officers/self"}
        await write_to_each_service(world, unit)


async def test_read_check_detects_unreadable_rows(postgres: TestPostgres) -> None:
    restored = await asyncio.to_thread(restored_services, postgres, RELEASED_BACKUPS[0])
    async with running_restored(restored) as world:
        async with world.database("membership").begin() as tx:
            await tx.run(text("UPDATE applications SET particulars = '5'"))
        with pytest.raises(AssertionError, match="/v1/applications"):
            await read_everything(world, [world.as_(who) for who in OFFICERS])
