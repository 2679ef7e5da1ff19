"""``@declares``: the errors and headers of a route or a dependency, for the OpenAPI document.

Tests fail for a response that is not declared, so the lists cannot fall behind unnoticed.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, TypeVar

from shared.kernel.errors import Refusal

F = TypeVar("F", bound=Callable[..., Any])


@dataclass(frozen=True, slots=True)
class Declaration:
    """The arguments of ``declares``."""

    errors: frozenset[type[Refusal]] = frozenset()
    etag: bool = False
    location: bool = False
    approval: bool = False
    runs_approved: bool = False


def declares(
    *errors: type[Refusal],
    etag: bool = False,
    location: bool = False,
    approval: bool = False,
    runs_approved: bool = False,
) -> Callable[[F], F]:
    """Declare the ``errors`` of a route function or a dependency. A route need not repeat those of its dependencies.

    - ``etag``: the response to a write has an ``ETag``. Responses to GET always have one.
    - ``location``: the response has the ``Location`` of a new resource.
    - ``approval``: the request can need a second officer, so it also has the errors of an approval.
    - ``runs_approved``: the route runs such requests, so it has all their errors.
    """

    def decorate(function: F) -> F:
        vars(function)["declaration"] = Declaration(
            frozenset(errors), etag, location, approval, runs_approved
        )
        return function

    return decorate


def declaration_of(function: object) -> Declaration:
    """The declaration of a route function or a dependency. It is empty if there is none."""
    return getattr(function, "declaration", Declaration())
