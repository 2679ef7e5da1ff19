"""The OpenAPI documents of the services, as Schemathesis reads them."""

from typing import Any

import httpx
import schemathesis

from tests.support.checks.openapi_checks import document_of
from tests.support.requests.registry import Operation
from tests.support.requests.world import World

COMMON = {
    "read_gauges",
    "list_incoming_events",
    "retry_incoming_event",
    "discard_incoming_event",
    "list_poison_messages",
    "retry_poison_message",
    "discard_poison_message",
    "list_outgoing_events",
    "list_acts",
    "list_acts_for_unit",
}


def operation_id_of(service: str, name: str) -> str:
    """Return an operation's ``operationId``. Operations common to all services have the service name as a suffix."""
    return f"{name}_of_{service}" if name in COMMON else name


def documents_of(world: World) -> dict[str, Any]:
    """Return the Schemathesis schema of each service, by service name."""
    return {
        service: schemathesis.openapi.from_dict(without_tokens(document_of(app)))
        for service, app in world.apps.items()
    }


def check_response(documents: dict[str, Any], operation: Operation, answer: httpx.Response) -> None:
    """Assert that the response conforms to the operation's OpenAPI description."""
    described = documents[operation[0]].find_operation_by_id(operation_id_of(*operation))
    described.validate_response(answer)


def without_tokens(document: dict[str, Any]) -> dict[str, Any]:
    """Return the OpenAPI document without security requirements, because the tests add real tokens themselves."""
    paths = {
        path: {
            method: {key: value for key, value in operation.items() if key != "security"}
            for method, operation in operations.items()
        }
        for path, operations in document["paths"].items()
    }
    return {**document, "paths": paths}
