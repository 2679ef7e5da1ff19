"""Finds every page of the portal and every GET operation of the API, and the addresses of their sample records."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from fastapi import FastAPI

from services.portal.app import routers
from services.portal.views.downloads.columns import SHEETS
from services.portal.web.manual import chapters
from shared.http.responses.spreadsheet import XLSX
from tests.support.pages.portal_routes import all_addresses

Json = Mapping[str, Any]

LANGUAGE = "/zh"
SEARCHED = "通"
"""A character that is in a third of the members' names, and in the title of every circular."""

REQUIRED = {
    "from": "1",
    "to": "2",
    "from_day": "2000-01-01",
    "to_day": "2199-12-31",
    "name": "register/1",
    "name_zh": "示例",
}
"""Values for the query parameters that an operation requires. Others get the id of a member."""


@dataclass(frozen=True, slots=True)
class Page:
    """A route, such as ``/zh/circulars/{id}``, with a query string, and a media type other than JSON."""

    route: str
    query: str = ""
    accept: str = ""

    def __str__(self) -> str:
        address = f"{self.route}?{self.query}".rstrip("?")
        if not self.accept:
            return address
        return f"{address} as {'xlsx' if self.accept == XLSX else self.accept}"

    def addresses(self, samples: Sequence[str]) -> dict[int | None, str]:
        """Return the address for each sample that fits the route, by its position. A route without placeholders has
        one address, under None.
        """
        member = next(path for path in samples if path.startswith("/members/")).rpartition("/")[2]
        query = f"?{self.query}".rstrip("?").replace("{member}", member)
        found = re.fullmatch(rf"({LANGUAGE}/sheets|{LANGUAGE}|/v1|)(.*}})(.*)", self.route)
        if found is None:
            return {None: self.route + query}
        prefix, record, rest = found.groups()
        pattern = re.compile(re.sub(r"{\w+}", "[^/]+", record.replace("{tile}", ".+")))
        return {
            position: f"{prefix}{path}{rest}{query}"
            for position, path in enumerate(samples)
            if pattern.fullmatch(path)
        }


def all_pages(apps: Sequence[FastAPI]) -> list[Page]:
    """List the pages and operations. A record comes before the pages below it."""
    operations = [
        page
        for app in apps
        for route, methods in app.openapi()["paths"].items()
        if "get" in methods
        for page in _variants(route, methods["get"], app.openapi())
    ]
    return sorted(
        [*_portal_pages(), *operations], key=lambda page: (page.route, page.query, page.accept)
    )


def _portal_pages() -> Iterator[Page]:
    """Yield each page in Chinese, a search on each page that has one, and each list as a workbook."""
    for address in all_addresses():
        if "GET" in address.methods and not address.path.startswith(("/sheets/", "/help/")):
            yield Page(LANGUAGE + address.path)
    for route in (route for router in routers() for route in router.routes):
        if any(parameter.name == "q" for parameter in route.dependant.query_params):
            yield Page(LANGUAGE + route.path, f"q={SEARCHED}")
    for key in SHEETS:
        yield Page(f"{LANGUAGE}/sheets/{key.replace('*', '{id}')}.xlsx")
    yield Page(LANGUAGE + max(chapters("zh"), key=len))


def _variants(route: str, operation: Json, document: Json) -> Iterator[Page]:
    """Yield the operation in each media type, and with each filter that is a flag, a choice, a search or a member."""
    parameters = operation.get("parameters", ())
    names = [one["name"] for one in parameters if one["in"] == "query" and one.get("required")]
    required = "&".join(f"{name}={REQUIRED.get(name, '{member}')}" for name in names)
    yield Page(route, required)

    _default, *formats = operation["responses"].get("200", {}).get("content") or [None]
    yield from (Page(route, required, media_type) for media_type in formats)

    for one in parameters:
        if one["in"] == "query" and not one.get("required"):
            for value in _values(one, document):
                yield Page(route, f"{required}&{one['name']}={value}".lstrip("&"))


def _values(parameter: Json, document: Json) -> Sequence[str]:
    if parameter["name"] == "q":
        return [SEARCHED]
    schema = parameter["schema"].get("anyOf", [parameter["schema"]])[0]
    schema = schema.get("items", schema)
    if "$ref" in schema:
        schema = document["components"]["schemas"][schema["$ref"].rpartition("/")[2]]
    if schema.get("type") == "boolean":
        return [str(value).lower() for value in (True, False) if value != schema.get("default")]
    return ["{member}"] if "mem_" in schema.get("pattern", "") else schema.get("enum", ())
