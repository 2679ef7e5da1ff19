"""The service with all its parts running, its API documentation and the events that it handles."""

from collections.abc import AsyncIterator
from datetime import timedelta
from typing import Any

import pytest
import pytest_asyncio

from services.notifications.notices.wording import TEMPLATES
from shared.kernel.actor import Role, Scope, Subject
from shared.messaging.bus import BusMessage
from shared.messaging.memory import MemoryBus
from shared.service.background import ALL_PARTS, ServicePart
from shared.service.declaration import Service
from shared.stores.roster.changes import apply_register_changes
from tests.support.checks.openapi_checks import document_of
from tests.support.eventually import eventually
from tests.support.membership.register import FakeRegister
from tests.support.notifications.circulars import TO_ALL, a_circular
from tests.support.suite import ISSUER, RunningApp, running


class Running:
    def __init__(self, app: RunningApp, bus: MemoryBus, register: FakeRegister) -> None:
        self.app, self.bus, self.register = app, bus, register


@pytest_asyncio.fixture(loop_scope="session")
async def running_service(service: Service) -> AsyncIterator[Running]:
    """The service with its API, relay, consumer, timers and workers."""
    bus = MemoryBus()
    async with running(service, bus) as app:
        async with app.database.begin() as tx:
            now = tx.now
        yield Running(app, bus, FakeRegister(now))


async def test_new_member_receives_and_acknowledges_a_circular(running_service: Running) -> None:
    app, register = running_service.app, running_service.register
    unit = register.accede()
    register.appoint(unit, Subject(ISSUER, "clerk"), Scope.CIRCULARS)
    await running_service.bus.publish(
        [BusMessage(e.id, e.type, e.to_json()) for e in register.to_envelopes(register.changes)]
    )
    clerk = app.as_("clerk", member=unit)

    async def may_open() -> bool:
        return (await clerk.request("GET", "/v1/inbox")).status_code == 200

    await eventually(may_open)

    secretary = app.as_("secretary", Role.SECRETARY)
    draft = await secretary.post(
        "/v1/circulars", a_circular(acknowledgement_required=True, audience=TO_ALL), expect=201
    )
    path = f"/v1/circulars/{draft['id']}"
    await secretary.post(f"{path}/issue", headers={"If-Match": '"1-writer"'})

    (item,) = (await clerk.get("/v1/inbox"))["items"]
    await clerk.post(f"/v1/inbox/{item['id']}/acknowledgement")

    (notice,) = (await secretary.get("/v1/notices"))["items"]
    listed = await secretary.get(f"/v1/notices/{notice['id']}/addressees")
    assert (listed["addressed"], listed["acknowledged"], listed["outstanding"]) == (1, 1, 0)


@pytest.mark.slow
async def test_circular_is_issued_on_time_by_another_process(service: Service) -> None:
    """One process serves requests and another runs the timers. They share only the database."""
    background = ALL_PARTS - {ServicePart.API}
    async with (
        running(service, MemoryBus(), parts={ServicePart.API}) as app,
        running(service, MemoryBus(), parts=background),
    ):
        async with app.database.begin() as tx:
            issue_at = tx.now + timedelta(seconds=2)
            register = FakeRegister(tx.now)
            register.accede()
            await apply_register_changes(tx, register.changes)
        secretary = app.as_("secretary", Role.SECRETARY)
        draft = await secretary.post("/v1/circulars", a_circular(audience=TO_ALL), expect=201)
        path = f"/v1/circulars/{draft['id']}"
        body = {"issue_at": issue_at.isoformat()}
        await secretary.post(f"{path}/scheduling", body, headers={"If-Match": '"1-writer"'})

        async def is_issued() -> bool:
            return bool((await secretary.get(path))["status"] == "issued")

        await eventually(is_issued, within=20)


FILE = {"type": "object"}
FOR_THE_LOG = (
    "amendments.text.sealed.v1",
    "cases.clearance.issued.v1",
    "cases.matter.sealed.v1",
    "membership.certificate.issued.v1",
)


def assert_each_has_its_own_id(operations: list[dict[str, Any]]) -> None:
    names = [operation["operationId"] for operation in operations]
    assert len(set(names)) == len(names) > 40, "each of the many operations has its own id"


def assert_has_a_summary_description_tags_and_access_rule(operation: dict[str, Any]) -> None:
    name = operation["operationId"]
    assert operation["summary"], name
    assert operation["description"], name
    assert operation["tags"], name
    assert operation["x-access"], name


def assert_each_body_has_an_example(operation: dict[str, Any], document: dict[str, Any]) -> None:
    """For a list, an example of an item is enough."""
    for schema in _body_schema_names(operation):
        model = document["components"]["schemas"][schema]
        items = model.get("properties", {}).get("items")
        shown = items["items"]["$ref"].rpartition("/")[2] if items else schema
        assert "examples" in model or "examples" in document["components"]["schemas"][shown], (
            operation["operationId"],
            schema,
        )


async def test_every_operation_is_documented(running_service: Running) -> None:
    document = document_of(running_service.app.app)
    operations = [
        operation
        for path, methods in document["paths"].items()
        if path.startswith("/v1/")
        for operation in methods.values()
    ]

    assert_each_has_its_own_id(operations)
    for operation in operations:
        assert_has_a_summary_description_tags_and_access_rule(operation)
        assert_each_body_has_an_example(operation, document)


def _body_schema_names(operation: dict[str, Any]) -> list[str]:
    """Return the schema names of the operation's JSON request and success bodies, excluding files.

    An optional body's schema is a union with null, so its first alternative is used.
    """
    answers = [a for status, a in operation["responses"].items() if status.startswith("2")]
    contents = [body.get("content", {}) for body in [operation.get("requestBody", {}), *answers]]
    schemas = [
        content["application/json"]["schema"]
        for content in contents
        if "application/json" in content and content["application/json"]["schema"] != FILE
    ]
    return [schema.get("anyOf", [schema])[0]["$ref"].rpartition("/")[2] for schema in schemas]


async def test_the_service_handles_exactly_these_events(service: Service) -> None:
    """A handler that is lost or added by accident changes what the service receives."""
    assert {event.type for event in service.handlers} == {
        "membership.member.acceded.v1",
        "membership.member.ended.v1",
        "membership.member.ending_announced.v1",
        "membership.member.ending_retracted.v1",
        "membership.member.particulars_changed.v1",
        "membership.representative.appointed.v1",
        "membership.representative.removed.v1",
        "membership.bulletin.published.v1",
        "membership.contacts.announced.v1",
        "membership.contacts.restored.v1",
        "membership.deletion.made.v1",
        "membership.officer.changed.v1",
        "amendments.rulebook.days_entered.v1",
        "amendments.rulebook.in_force.v1",
        "cases.matter.explained.v1",
        "cases.matter.step_named.v1",
        "cases.matter.further_step_named.v1",
        "cases.matter.letter_set_aside.v1",
        "cases.work.account_reminded.v1",
        "membership.mandate.system_disconnected.v1",
        "membership.mandate.person_left.v1",
        *FOR_THE_LOG,
        *TEMPLATES,
    }
