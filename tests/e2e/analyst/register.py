"""Checks that a copy of the register is complete, and that no change was replaced."""

import json
from collections.abc import Iterator
from typing import Any

from tests.e2e.analyst.notation import D, Get, H, J, check


def items(get: Get, path: str) -> Iterator[dict[str, Any]]:
    """The items of all pages. ``path`` has a query."""
    page = json.loads(get(path))
    yield from page["items"]
    while page["next_cursor"]:
        page = json.loads(get(f"{path}&cursor={page['next_cursor']}"))
        yield from page["items"]


def members(get: Get, day: str | None = None) -> list[str]:
    """The ids of all members."""
    # 1. Read GET /v1/register. For a past date, add ?as_of=2026-03-10.
    register = json.loads(get(f"/v1/register?as_of={day}" if day else "/v1/register"))
    # 2. Read all pages of GET /v1/members with the as_of of that response, and take the id of each item.
    ids = [item["id"] for item in items(get, f"/v1/members?as_of={register['as_of']}")]
    # 3. Their count equals members_count, and D(ids) is members_digest. If not, and register_version has increased in
    # the meantime, start again.
    check(3, (len(ids), D(ids).hex()) == (register["members_count"], register["members_digest"]))
    return ids


def movements(get: Get, log: dict[str, str]) -> list[dict[str, Any]]:
    """The public changes that the log confirms. ``log``: its hashes by name."""
    # 4. Read all pages of GET /v1/register/movements. Each has the register_version of a change, and the register_head
    # after it.
    found = list(items(get, "/v1/register/movements?limit=100"))
    # 5. The entry register/{register_version} of the log has the same head. The newest changes appear with the next
    # checkpoint.
    newest = max(int(name.split("/")[1]) for name in log if name.startswith("register/"))
    logged = [one for one in found if one["register_version"] <= newest]
    for one in logged:
        check(5, log.get(f"register/{one['register_version']}") == one["register_head"])
    return logged


def change(get: Get, movement: dict[str, Any], log: dict[str, str]) -> dict[str, Any]:
    """The whole change behind a movement."""
    member, version = movement["member_id"], movement["register_version"]
    # 6. As a representative of the unit with full permissions, or as a registrar, read GET
    # /v1/members/{member_id}/changes/{register_version}/original. H of this file is the head after the change.
    original = get(f"/v1/members/{member}/changes/{version}/original")
    check(6, H(original).hex() == movement["register_head"])
    # 7. Its first 32 bytes are the head of the previous version, as recorded in the log. Before version 1, they are all
    # zero.
    check(7, original[:32].hex() == (log[f"register/{version - 1}"] if version > 1 else "00" * 32))
    # 8. The rest is J(change), with the same member_id and register_version.
    found = json.loads(original[32:])
    check(8, J(found) == original[32:])
    check(8, (found["member_id"], found["register_version"]) == (member, version))
    return found
