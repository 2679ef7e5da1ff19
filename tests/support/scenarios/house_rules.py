"""Reads and changes the house rules of a running suite."""

from typing import Any

import httpx

from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import Scenario

INTERPRETATION = {
    "provision_id": "art_18",
    "text": {"zh": "内部分工。"},
    "reasons": {"zh": "工作需要。"},
}


def rule_change(key: str, **value: Any) -> dict[str, Any]:
    """Return the request body of an interpretation that sets the house rule ``key``."""
    return {**INTERPRETATION, "rule_changes": [{"key": key, "value": value}]}


async def rule_value(scenario: Scenario, key: str) -> Any:
    entries = (await scenario.public().get("/v1/rulebook"))["entries"]
    return next(entry["value"] for entry in entries if entry["key"] == key)


async def change_rule(by: PortalClient, key: str, **value: Any) -> httpx.Response:
    """Submit the form that changes the house rule ``key``, with these fields of its value."""
    fields = {name: str(one) for name, one in value.items()}
    return await by.submit(f"/rulebook?rule={key}", fields | {"reasons": "工作需要。"})
