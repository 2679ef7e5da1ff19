"""Sends requests to every GET route of a release, as each role."""

import json
import re
from collections import Counter
from collections.abc import AsyncIterator, Iterator, Mapping
from pathlib import Path
from typing import Any, NamedTuple
from zipfile import ZipFile

import httpx

from deploy.issuer import DevelopmentIssuer
from shared.kernel.actor import TOKEN_ROLES
from tests.released.newest import FOLDER

JSON = "application/json"
SAMPLES = 2
"""How many resources of each kind are read."""

VALUES = {
    **dict.fromkeys(("number", "register_version", "series", "from"), "1"),
    "to": "2",
    "name": "register/1",
    "name_zh": "示例公司",
    "level": "0",
    "tile": "000.p/1",
    "from_day": "2026-01-01",
    "to_day": "2026-12-31",
    "issued_at": "2026-12-31T00:00:00Z",
    "secret": "a" * 43,
    "sha256": "0" * 64,
    "token": "unknown",
}
"""Values for the required parameters that are not ids."""

_ID = re.compile(r"[a-z]{3}_[0-9a-f]{32}")


class Read(NamedTuple):
    """A request for the ``route``, and its response."""

    route: str
    role: str
    url: str
    headers: Mapping[str, str]
    response: httpx.Response


def get_routes(commit: str) -> dict[str, Any]:
    """The GET operations of a release by path. A list comes before the resources below it."""
    documents = (json.loads(file.read_bytes()) for file in (FOLDER / commit).glob("openapi-*.json"))
    paths = {path: one for document in documents for path, one in document["paths"].items()}
    return {path: paths[path]["get"] for path in sorted(paths) if "get" in paths[path]}


def headers_by_role(issuer: DevelopmentIssuer, backup: Path) -> dict[str, dict[str, str]]:
    """Return the request headers of each test user, by role.

    The users are an anonymous visitor, one officer per role, and the legal representatives of the members with the most
    matters.
    """
    with ZipFile(backup) as archive:
        participants = archive.read("cases/participants").decode("latin-1")
    members = Counter(re.findall("mem_[0-9a-f]{32}", participants)).most_common(SAMPLES)
    tokens = {
        role.value: issuer.token(sub=f"dev:{role}", roles=[role]) for role in sorted(TOKEN_ROLES)
    }
    tokens |= {member: issuer.token(sub=f"dev:{member}") for member, _ in members}
    return {"public": {}} | {role: {"Authorization": f"Bearer {t}"} for role, t in tokens.items()}


async def read_all(
    http: httpx.AsyncClient, commit: str, roles: Mapping[str, Mapping[str, str]]
) -> AsyncIterator[Read]:
    """Read each route as each role. Ids come from the earlier responses to that role, or else from those to any
    role.
    """
    seen: dict[str, dict[str, None]] = {role: dict.fromkeys(_ID.findall(role)) for role in roles}
    operations = get_routes(commit)
    for route in sorted(operations, key=lambda path: path.count("{")):
        for role, headers in roles.items():
            ids = [*seen[role], *(id for others in seen.values() for id in others)]
            for url in _urls(route, operations[route], ids):
                response = await http.get(url, headers=headers)
                if response.is_success:
                    seen[role] |= dict.fromkeys(_ID.findall(response.text))
                yield Read(route, _ID.sub("member", role), url, headers, response)


def _urls(route: str, operation: Any, ids: list[str]) -> Iterator[str]:
    required = [one for one in operation.get("parameters", ()) if one.get("required")]
    choices = {one["name"]: _values(one, ids) for one in required}
    for sample in range(min(SAMPLES, max(map(len, choices.values()), default=1))):
        values = {name: some[sample % len(some)] for name, some in choices.items()}
        query = {one["name"]: values[one["name"]] for one in required if one["in"] == "query"}
        yield str(httpx.URL(route.format_map(values), params=query))


def _values(parameter: Any, ids: list[str]) -> list[str]:
    if parameter["name"] in VALUES:
        return [VALUES[parameter["name"]]]
    pattern = parameter["schema"].get("items", parameter["schema"])["pattern"]
    found = [id for id in dict.fromkeys(ids) if re.fullmatch(pattern, id)]
    return found or [f"{pattern[1:5]}{'0' * 32}"]
