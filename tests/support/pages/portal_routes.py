"""The addresses of the portal's view functions."""

import itertools
import re
import typing
from collections.abc import Iterable
from dataclasses import dataclass
from functools import cache

from fastapi import APIRouter

from services.portal.app import routers


@dataclass(frozen=True)
class Address:
    """A path such as ``/petitions/{id}/answer``, and its methods."""

    path: str
    methods: frozenset[str]

    def matches(self, path: str) -> bool:
        pattern = re.sub(r"{\w+}", "[^/]+", re.sub(r"{\w+:path}", ".+", self.path))
        return bool(re.fullmatch(pattern, path))


def addresses_of(selected: Iterable[APIRouter]) -> list[Address]:
    """List the routes. One whose path parameter is a ``Literal`` counts once for each value."""
    found: dict[str, frozenset[str]] = {}
    for route in (route for router in selected for route in router.routes):
        literals = {
            f"{{{name}}}": typing.get_args(hint)
            for name, hint in typing.get_type_hints(route.endpoint).items()
            if typing.get_origin(hint) is typing.Literal and f"{{{name}}}" in route.path
        }
        for values in itertools.product(*literals.values()):
            path = route.path
            for placeholder, value in zip(literals, values, strict=True):
                path = path.replace(placeholder, value)
            found[path] = found.get(path, frozenset()) | route.methods
    return [Address(path, methods) for path, methods in found.items()]


@cache
def all_addresses() -> list[Address]:
    """List all routes, those with the fewest placeholders and then the longest first."""
    return sorted(
        addresses_of(routers()),
        key=lambda one: (one.path.count("{"), -len(re.sub("{.*?}", "", one.path))),
    )


@cache
def address_of(path: str) -> Address | None:
    """Find the route for a path without the language."""
    return next((one for one in all_addresses() if one.matches(path)), None)
