"""The event catalogue matches the events that the services publish and consume."""

import ast
from collections import defaultdict

import pytest

from shared.contracts.base import Classification, Event
from shared.contracts.catalog import CATALOG, bindings_of, is_bookkeeping, is_sent_to, published_by
from shared.contracts.replay import ReplayRequested
from shared.messaging.bus import topic_matches
from tests.architecture.source_code import ROOT, SERVICES, declared, layer_files, tree_of

each_service = pytest.mark.parametrize("service", SERVICES)


def consumed_by(service: str) -> set[type[Event]]:
    """The event classes that ``service`` consumes according to the catalogue."""
    return {entry.event for entry in CATALOG.values() if service in entry.listeners}


def constructed_by(service: str) -> set[str]:
    """All names in the function calls of the service's use cases, such as the classes that they construct."""
    return {
        name
        for file in layer_files(ROOT / "services" / service, "usecases")
        for node in ast.walk(tree_of(file))
        if isinstance(node, ast.Call)
        for name in ast.unparse(node.func).split(".")
    }


def test_all_consumers_in_the_catalogue_exist() -> None:
    assert set().union(*(entry.listeners for entry in CATALOG.values())) <= set(SERVICES)


@each_service
def test_a_service_handles_the_events_it_consumes(service: str) -> None:
    assert set(declared(service).all_handlers()) == consumed_by(service)


@each_service
def test_publishers_answer_the_replay_requests_of_their_consumers(service: str) -> None:
    consumed = {entry for entry in CATALOG.values() if service in entry.listeners}
    publishers = {e.publisher for e in consumed if not issubclass(e.event, ReplayRequested)}
    replay_request = declared(service).replay_request
    assert replay_request is not None
    assert CATALOG[replay_request.type].listeners == publishers


@each_service
def test_every_event_of_a_service_is_published_by_a_use_case(service: str) -> None:
    """Events that ``shared`` publishes for every service are exempt: replay requests, lists and approvals."""
    common = (declared(service).replay_request, declared(service).pending_event)
    published = {
        event
        for event in published_by(service)
        if event not in common and not CATALOG[event.type].is_list
    }
    assert {event.__name__ for event in published} <= constructed_by(service)


@each_service
def test_a_consumer_is_bound_to_all_events_of_an_aggregate(service: str) -> None:
    """Otherwise the consumer would wait for sequence numbers that it never gets."""
    bindings = bindings_of(service)
    aggregates = {(event.type.split(".")[0], event.aggregate) for event in consumed_by(service)}
    of_them = [
        t
        for t, e in CATALOG.items()
        if (e.publisher, e.event.aggregate) in aggregates and not e.is_list
    ]
    assert [t for t in of_them if not any(topic_matches(b, t) for b in bindings)] == []


@each_service
def test_a_service_gets_only_the_restricted_events_it_consumes(service: str) -> None:
    """A service stores every event that its queue is bound to, so other services' restricted data must not reach it."""
    bindings, consumed = bindings_of(service), {event.type for event in consumed_by(service)}
    restricted = {
        t for t, e in CATALOG.items() if e.event.classification is Classification.RESTRICTED
    }
    sent = {t for t in restricted if any(topic_matches(b, t) for b in bindings)}
    assert restricted
    assert sent <= consumed


@each_service
def test_a_publisher_sends_lists_to_exactly_its_consumers(service: str) -> None:
    types = [event.type for event in published_by(service) if not is_bookkeeping(event.type)]
    consumers = {name for name in SERVICES for type in types if is_sent_to(name, type, "any")}
    assert CATALOG[f"{service}.outbox.listed.v1"].listeners == consumers


@each_service
def test_events_about_the_same_id_reach_the_same_consumers(service: str) -> None:
    """Events are numbered by their id, whatever their aggregate is called. A ``name`` is not an id."""
    is_sent = defaultdict(set)
    for type_, entry in CATALOG.items():
        if entry.event.about != "name":
            is_sent[entry.publisher, entry.event.about].add(is_sent_to(service, type_, ""))

    assert [about for about, answers in is_sent.items() if len(answers) > 1] == []
