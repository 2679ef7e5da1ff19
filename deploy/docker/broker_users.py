"""Creates a least-privilege RabbitMQ user for each service, and finds users with missing permissions.

A service may publish its own events and its replies to other services' requests, bind its queue to the events that it
consumes according to the event catalog, and read its queue and its dead-letter queue. It may not declare anything.
"""

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Any
from urllib.parse import quote, unquote, urlsplit

import httpx
from pydantic import SecretStr
from pydantic_settings import BaseSettings

from shared.contracts.catalog import CATALOG, bindings_of
from shared.messaging.bus import direct_key
from shared.messaging.rabbit import EVENTS_EXCHANGE, dead_letter_queue_name, queue_name
from shared.settings import own_ca_file

NOTHING = "^$"
Rights = Mapping[str, str]


class BrokerUser(BaseSettings):
    """The RabbitMQ password of a service, read from ``<SERVICE>_BROKER_PASSWORD``."""

    password: SecretStr = SecretStr("")


def rights_of(service: str) -> dict[str, str]:
    """Return the RabbitMQ permissions for ``service``, as regular expressions for exchange and queue names."""
    queue = queue_name(service)
    return {
        "configure": NOTHING,
        "write": _one_of([EVENTS_EXCHANGE, queue]),
        "read": _one_of([EVENTS_EXCHANGE, queue, dead_letter_queue_name(service)]),
    }


def topics_of(service: str) -> dict[str, str]:
    """Return the RabbitMQ topic permissions for ``service``.

    ``write`` matches the routing keys that it may publish with, and ``read`` those that it may bind its queue to.
    """
    return {
        "exchange": EVENTS_EXCHANGE,
        "write": f"^({service}|{direct_key('')[:-1]})\\.",
        "read": _one_of([*bindings_of(service), direct_key(service)]),
    }


def permissions_suffice(service: str, rights: Rights, topics: Rights) -> bool:
    """Check whether the given RabbitMQ permissions cover everything that ``service`` needs in this release.

    They may have been granted by a different release.
    """
    queue = queue_name(service)
    published = [type for type, entry in CATALOG.items() if entry.publisher == service]
    needed = (
        (rights["write"], [EVENTS_EXCHANGE, queue]),
        (rights["read"], [EVENTS_EXCHANGE, queue, dead_letter_queue_name(service)]),
        (topics["write"], [*published, direct_key(service)]),
        (topics["read"], [*bindings_of(service), direct_key(service)]),
    )
    return all(re.search(pattern, name) for pattern, names in needed for name in names)


def vhost_of(broker_url: str) -> str:
    """Return the virtual host of an AMQP URL, or ``/`` if it has none."""
    return unquote(urlsplit(broker_url).path[1:]) or "/"


def management_api(url: str) -> httpx.AsyncClient:
    """Return an HTTP client for RabbitMQ's management API. ``url`` must include administrator credentials."""
    tls = httpx.create_ssl_context(trust_env=False)
    if url.startswith("https:") and (ca_file := own_ca_file()):
        tls.load_verify_locations(ca_file)

    # Error messages quote the URL of a request, so it must not have the password.
    address = httpx.URL(url)
    return httpx.AsyncClient(
        base_url=address.copy_with(userinfo=b""),
        auth=(address.username, address.password),
        verify=tls,
        timeout=30,
        trust_env=False,
    )


async def make_vhost(management: str, broker_url: str) -> None:
    """Create the virtual host of ``broker_url`` if it is missing, and give that URL's user all permissions on it."""
    vhost = quote(vhost_of(broker_url), safe="")
    user = urlsplit(broker_url).username or "guest"

    async with management_api(management) as http:
        if await _get_or_none(http, f"/api/vhosts/{vhost}") is None:
            (await http.put(f"/api/vhosts/{vhost}", json={})).raise_for_status()

            everything = dict.fromkeys(("configure", "write", "read"), ".*")
            (await http.put(f"/api/permissions/{vhost}/{user}", json=everything)).raise_for_status()


async def make_broker_users(management: str, vhost: str, services: Sequence[str]) -> None:
    """Create the RabbitMQ users of all ``services``, or update their passwords and permissions.

    ``management`` is the URL of the management API. Raises ``HTTPStatusError`` if a request to it fails.
    """
    quoted_vhost = quote(vhost, safe="")
    async with management_api(management) as http:
        for service in services:
            user = BrokerUser(_env_prefix=f"{service.upper()}_BROKER_")
            if "password" not in user.model_fields_set:
                raise ValueError(
                    f"{service.upper()}_BROKER_PASSWORD is needed for the service's RabbitMQ user"
                )

            bodies_by_path = {
                f"/api/users/{service}": {
                    "password": user.password.get_secret_value(),
                    "tags": "",
                },
                f"/api/permissions/{quoted_vhost}/{service}": rights_of(service),
                f"/api/topic-permissions/{quoted_vhost}/{service}": topics_of(service),
            }
            for path, body in bodies_by_path.items():
                (await http.put(path, json=body)).raise_for_status()


async def users_lacking_rights(management: str, vhost: str, services: Sequence[str]) -> list[str]:
    """Return the ``services`` whose RabbitMQ user does not exist or is missing a permission that this release needs.

    Raises ``HTTPStatusError`` if a request to the management API fails.
    """
    quoted_vhost = quote(vhost, safe="")
    lacking = []
    async with management_api(management) as http:
        for service in services:
            rights = await _get_or_none(http, f"/api/permissions/{quoted_vhost}/{service}")
            topic_rights = (
                await _get_or_none(http, f"/api/topic-permissions/{quoted_vhost}/{service}") or []
            )
            of_events = [topics for topics in topic_rights if topics["exchange"] == EVENTS_EXCHANGE]
            # Without topic permissions, all topics are allowed.
            event_topics = of_events[0] if of_events else {"write": "", "read": ""}

            if not rights or not permissions_suffice(service, rights, event_topics):
                lacking.append(service)
    return lacking


async def _get_or_none(http: httpx.AsyncClient, path: str) -> Any:
    """Return the JSON response of a GET request to ``path``, or None on a 404."""
    response = await http.get(path)
    if response.status_code == httpx.codes.NOT_FOUND:
        return None
    return response.raise_for_status().json()


def _one_of(names: Iterable[str]) -> str:
    return f"^({'|'.join(map(re.escape, names))})$"
