"""Limits the cost of validating large JSON bodies.

Pydantic builds every validation error before the response can truncate the list, and a 1 MB body can cause 200,000
errors.
"""

import asyncio
from functools import cache
from typing import Annotated, Any

from fastapi.exceptions import RequestValidationError
from pydantic import TypeAdapter, ValidationError

from shared.http.errors.problems import MAX_REPORTED_ERRORS
from shared.http.errors.validation import fields_of


def cut_invalid_lists(model: Any, parsed_body: object) -> None:
    """Truncate each list in a parsed JSON body, in place, once its items have caused ``MAX_REPORTED_ERRORS`` errors.

    The body remains invalid. ``model`` is the type of the body.
    """
    if isinstance(parsed_body, dict):
        for name in fields_of(model):
            if isinstance(parsed_body.get(name), list):
                parsed_body[name] = _truncate_at_error_limit(
                    _adapter_of(model, name), parsed_body[name]
                )


async def validate_list_in_thread[T](adapter: TypeAdapter[T], name: str, given: Any) -> T:
    """Validate the request body's list field ``name`` in a worker thread. Raises RequestValidationError.

    Use this for a list that can contain tens of thousands of values, and declare the field with ``SkipValidation``.
    """

    def validate() -> T:
        items = _truncate_at_error_limit(adapter, given) if isinstance(given, list) else given
        try:
            return adapter.validate_python(items, strict=True)
        except ValidationError as invalid:
            errors = [{**error, "loc": ("body", name, *error["loc"])} for error in invalid.errors()]
            raise RequestValidationError(errors, body={name: given}) from None

    return await asyncio.to_thread(validate)


@cache
def _adapter_of(model: Any, name: str) -> TypeAdapter[Any]:
    field = fields_of(model)[name]
    field_type: Any = (
        Annotated[field.annotation, *field.metadata] if field.metadata else field.annotation
    )
    return TypeAdapter(field_type)


def _truncate_at_error_limit(adapter: TypeAdapter[Any], items: list[Any]) -> list[Any]:
    error_count = 0
    for count, element in enumerate(items, start=1):
        try:
            adapter.validate_python([element])
        except ValidationError as invalid:
            # An error without a location concerns the temporary one-item list, not the item.
            error_count += sum(1 for error in invalid.errors() if error["loc"])
        if error_count >= MAX_REPORTED_ERRORS:
            return items[:count]
    return items
