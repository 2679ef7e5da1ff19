"""Detects changes to the error codes between two versions of an OpenAPI document."""

from collections.abc import Collection, Iterator

from tests.released.schemas import Schema
from tests.support.checks.openapi_checks import LISTED_ERROR_CODE


def errors_by_operation(document: Schema) -> dict[str, set[tuple[str, str]]]:
    """Return the status and code of each error that an operation lists."""
    return {
        f"{method.upper()} {path}": {
            (status, code)
            for status, response in operation["responses"].items()
            for code in LISTED_ERROR_CODE.findall(response["description"])
        }
        for path, operations in document["paths"].items()
        for method, operation in operations.items()
    }


def new_refusals(old: Schema, new: Schema) -> Iterator[str]:
    """Yield a message for each 4xx code that an operation of ``old`` has gained, because it may refuse a valid request."""
    today = errors_by_operation(new)
    for operation, errors in errors_by_operation(old).items():
        for status, code in sorted(today.get(operation, set()) - errors):
            if status.startswith("4"):
                yield f"{operation} can answer {status} {code}"


def lost_errors(old: Schema, today: Collection[tuple[str, str]]) -> Iterator[str]:
    """Yield a message for each error of ``old`` whose status and code are not among those of ``today``."""
    released = set().union(*errors_by_operation(old).values())
    assert released
    for status, code in sorted(released.difference(today)):
        yield f"the error {status} {code} is gone"
