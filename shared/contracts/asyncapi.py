"""Generation of the AsyncAPI 3.1 document from the event catalog."""

import inspect
from collections.abc import Mapping
from typing import Any

from pydantic import BaseModel
from pydantic.json_schema import models_json_schema

from shared.contracts.base import Envelope
from shared.contracts.catalog import CatalogEntry

EVENTS_EXCHANGE = "gongyue.events"
MEDIA_TYPE = "application/cloudevents+json"

_BINDING = {"bindingVersion": "0.3.0"}
_SERVER = {
    "host": "{broker}",
    "protocol": "amqp",
    "protocolVersion": "0.9.1",
    "description": "RabbitMQ with one topic exchange for all events and one quorum queue for each service.",
    "variables": {
        "broker": {"default": "localhost:5672", "description": "Host and port of the broker."}
    },
}
_DESCRIPTION = (
    "The events that the services exchange. Each message is a CloudEvents 1.0 envelope in structured JSON. Its `type` "
    "is the routing key. Messages can arrive more than once; duplicates have the same `id`. `sequence` numbers the "
    "events of an aggregate (`partitionkey`) without gaps. Confidential and restricted events contain only ids, kinds "
    "and dates; authorised callers can get the details from the API. The schema of a type never changes; a changed "
    "event gets a new type."
)


def asyncapi(
    catalog: Mapping[str, CatalogEntry], version: str, examples: Mapping[str, Mapping[str, Any]]
) -> dict[str, Any]:
    """Generate the AsyncAPI document for release ``version``.

    ``examples`` maps each event type to an example envelope. Each event type has one channel, one operation for its
    publisher (``announce.<type>``) and one for each consumer (``<service>.hear.<type>``).
    """
    models: list[type[BaseModel]] = [Envelope, *(entry.event for entry in catalog.values())]
    refs, schemas = models_json_schema(
        [(model, "serialization") for model in models],
        ref_template="#/components/schemas/{model}",
    )

    operations: dict[str, Any] = {}
    for type_, entry in catalog.items():
        operations[f"announce.{type_}"] = _send_operation(type_, entry)
        for consumer in sorted(entry.listeners):
            operations[f"{consumer}.hear.{type_}"] = _receive_operation(type_, entry, consumer)

    return {
        "asyncapi": "3.1.0",
        "info": {"title": "Gongyue events", "version": version, "description": _DESCRIPTION},
        "defaultContentType": MEDIA_TYPE,
        "servers": {"broker": _SERVER},
        "channels": {type_: _channel(type_, entry) for type_, entry in catalog.items()},
        "operations": operations,
        "components": {
            "messages": {
                type_: _message(
                    type_,
                    entry,
                    envelope=refs[Envelope, "serialization"],
                    data=refs[entry.event, "serialization"],
                    example=examples[type_],
                )
                for type_, entry in catalog.items()
            },
            "schemas": schemas["$defs"],
        },
    }


def event_description(entry: CatalogEntry) -> str:
    """Return the description of an event type, which is the docstring of its class."""
    return inspect.cleandoc(entry.event.__doc__ or "")


def _channel(type_: str, entry: CatalogEntry) -> dict[str, Any]:
    """Return the AsyncAPI channel of an event type: its routing key on the events exchange."""
    return {
        "address": type_,
        "summary": event_description(entry).partition("\n")[0],
        "servers": [{"$ref": "#/servers/broker"}],
        "messages": {type_: {"$ref": f"#/components/messages/{type_}"}},
        "tags": [{"name": entry.publisher}],
        "bindings": {
            "amqp": {
                "is": "routingKey",
                "exchange": {
                    "name": EVENTS_EXCHANGE,
                    "type": "topic",
                    "durable": True,
                    "autoDelete": False,
                },
                **_BINDING,
            }
        },
    }


def _send_operation(type_: str, entry: CatalogEntry) -> dict[str, Any]:
    return {
        **_operation("send", type_, entry.publisher),
        "summary": f"{entry.publisher} publishes this event",
        "bindings": {
            "amqp": {"deliveryMode": 2, "mandatory": bool(entry.listeners), **_BINDING},
        },
    }


def _receive_operation(type_: str, entry: CatalogEntry, consumer: str) -> dict[str, Any]:
    binding = f"to.{consumer}" if entry.is_list else entry.binding
    return {
        **_operation("receive", type_, consumer),
        "summary": f"{consumer} consumes this event",
        "description": f"The queue of {consumer} is bound with `{binding}`.",
        "bindings": {"amqp": {"ack": True, **_BINDING}},
    }


def _operation(action: str, type_: str, service: str) -> dict[str, Any]:
    channel = f"#/channels/{type_}"
    return {
        "action": action,
        "channel": {"$ref": channel},
        "messages": [{"$ref": f"{channel}/messages/{type_}"}],
        "tags": [{"name": service}],
    }


def _message(
    type_: str,
    entry: CatalogEntry,
    *,
    envelope: Mapping[str, Any],
    data: Mapping[str, Any],
    example: Mapping[str, Any],
) -> dict[str, Any]:
    """Return the AsyncAPI message of an event type. ``envelope`` and ``data`` are references to JSON schemas."""
    classification = entry.event.classification.value
    return {
        "name": type_,
        "title": entry.event.__name__,
        "summary": event_description(entry),
        "contentType": MEDIA_TYPE,
        "tags": [{"name": entry.publisher}, {"name": classification}],
        "payload": {
            "allOf": [
                envelope,
                {
                    "type": "object",
                    "required": ["specversion", "datacontenttype"],
                    "properties": {
                        "source": {"const": f"/{entry.publisher}"},
                        "type": {"const": type_},
                        "dataclassification": {"const": classification},
                        "data": data,
                    },
                },
            ]
        },
        "examples": [{"name": type_, "payload": example}],
    }
