"""Keeps the validation of a large JSON body cheap.

Pydantic builds every error before a response can leave some out, and a body of 1 MB can have 200,000 of them.
"""

import asyncio
from functools import cache
from typing import Annotated, Any, TypeVar

from fastapi.exceptions import RequestValidationError
from pydantic import TypeAdapter, ValidationError

from shared.http.problems import MOST_ERRORS
from shared.http.validation import fields_of

T = TypeVar("T")


def cut_invalid_lists(model: Any, given: object) -> None:
    """Drop the items of each list in ``given`` that follow its first ``MOST_ERRORS`` errors. The body stays invalid.

    ``model``: the type of the body.
    """
    if isinstance(given, dict):
        for name in fields_of(model):
            if isinstance(given.get(name), list):
                given[name] = _up_to_enough_errors(_adapter_of(model, name), given[name])


async def validate_list_in_thread(adapter: TypeAdapter[T], name: str, given: Any) -> T:
    """Validate the field ``name`` of a body off the event loop. Raises RequestValidationError.

    Use it for a list that can contain tens of thousands of values. Declare the field with ``SkipValidation``.
    """

    def validate() -> T:
        items = _up_to_enough_errors(adapter, given) if isinstance(given, list) else given
        try:
            return adapter.validate_python(items, strict=True)
        except ValidationError as invalid:
            errors = [{**error, "loc": ("body", name, *error["loc"])} for error in invalid.errors()]
            raise RequestValidationError(errors, body={name: given}) from None

    return await asyncio.to_thread(validate)


@cache
def _adapter_of(model: Any, name: str) -> TypeAdapter[Any]:
    field = fields_of(model)[name]
    kind: Any = Annotated[field.annotation, *field.metadata] if field.metadata else field.annotation
    return TypeAdapter(kind)


def _up_to_enough_errors(adapter: TypeAdapter[Any], items: list[Any]) -> list[Any]:
    errors = 0
    for count, item in enumerate(items, start=1):
        try:
            adapter.validate_python([item])
        except ValidationError as invalid:
            # An error without a location is about this list of one item, not about the item.
            errors += sum(1 for error in invalid.errors() if error["loc"])
        if errors >= MOST_ERRORS:
            return items[:count]
    return items
