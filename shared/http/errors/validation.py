"""Reports all validation errors of a request in one response, each with its location.

The response keeps the type of the first error; further errors are only appended to ``errors``.
"""

from collections.abc import Callable, Coroutine, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Annotated, Any, get_args

from fastapi import Request, Response
from fastapi.exceptions import RequestValidationError
from pydantic import BaseModel, TypeAdapter, ValidationError

from shared.http.errors.problems import invalid_request
from shared.http.state import state_of
from shared.kernel.errors import Invalid, Refusal
from shared.kernel.rulebook import Rulebook
from shared.stores.rulebook.rulebooks import rulebook_in_force

RouteHandler = Callable[[Request], Coroutine[Any, Any, Response]]


@dataclass(frozen=True, slots=True)
class BodyFieldRule:
    """An annotation that attaches a business rule to a request body field. ``check`` raises Invalid for a bad value.

    The rule must depend only on the field's value and the rulebook. It is checked only when the request is already
    being rejected, so the use case must still enforce it.
    """

    check: Callable[[Any, Rulebook], object]


KNOWN_SECTOR = BodyFieldRule(lambda key, rulebook: rulebook.check_sectors([key], ""))
KNOWN_SECTORS = BodyFieldRule(lambda keys, rulebook: rulebook.check_sectors(keys, ""))


def with_all_errors(handle: RouteHandler, body_type: Any) -> RouteHandler:
    """Wrap a route handler so that a validation failure lists all invalid fields, each with its location.

    ``body_type`` is the type of the route's JSON body, or None.
    """

    async def respond(request: Request) -> Response:
        refusal: Refusal
        try:
            return await handle(request)
        except RequestValidationError as error:
            refusal = invalid_request(error)
        except Invalid as error:
            refusal = error

        parsed_body = await request.json() if body_type and await request.body() else None
        if not isinstance(parsed_body, dict):
            parsed_body = {}
        if isinstance(refusal, Invalid) and not refusal.errors:
            refusal.add_locations(
                *_error_locations(request, body_type, parsed_body, refusal.places)
            )

        # The request has already failed. Check the rulebook's rules too, so that the response lists every error.
        values_to_check = list(_values_with_rules(body_type, parsed_body))
        tx = state_of(request).tx
        if values_to_check and tx:
            rulebook = await rulebook_in_force(tx)
            for pointer, rule, value in values_to_check:
                _apply_rule(rule, value, rulebook, pointer=pointer, refusal=refusal)
        raise refusal

    return respond


def fields_of(kind: Any) -> Mapping[str, Any]:
    """Return the Pydantic fields of a model type, which may be optional or a union. Empty for other types."""
    if isinstance(kind, type) and issubclass(kind, BaseModel):
        return kind.model_fields
    return {name: field for part in get_args(kind) for name, field in fields_of(part).items()}


def _error_locations(
    request: Request, body_type: Any, parsed_body: Mapping[str, Any], places: Sequence[str]
) -> list[str]:
    """Return the candidate error locations in ``places`` for which the request supplied a value.

    If there are none, return the first location that is a field of the body model.
    """
    sent = {f"?{name}" for name in request.query_params}
    sent |= {f"/{name}" for name, value in parsed_body.items() if value}
    if sent_places := [place for place in places if place in sent]:
        return sent_places

    body_fields = {f"/{name}" for name in fields_of(body_type)}
    return [place for place in places if place in body_fields][:1]


def _values_with_rules(
    body_type: Any, parsed_body: Any, prefix: str = ""
) -> Iterator[tuple[str, BodyFieldRule, Any]]:
    """Yield ``(JSON pointer, rule, value)`` for each well-formed body value whose field is annotated with a
    ``BodyFieldRule``.
    """
    for name, field in fields_of(body_type).items():
        if not isinstance(parsed_body, dict) or parsed_body.get(name) is None:
            continue
        yield from _values_with_rules(field.annotation, parsed_body[name], f"{prefix}/{name}")

        rules = [marker for marker in field.metadata if isinstance(marker, BodyFieldRule)]
        for rule in rules:
            with suppress(ValidationError):
                field_type: Any = Annotated[field.annotation, *field.metadata]
                yield (
                    f"{prefix}/{name}",
                    rule,
                    TypeAdapter(field_type).validate_python(parsed_body[name]),
                )


def _apply_rule(
    rule: BodyFieldRule, value: Any, rulebook: Rulebook, pointer: str, refusal: Refusal
) -> None:
    """Check ``value`` against ``rule`` and append any errors to ``refusal``, unless the field already has an error."""
    if any(f"{error.get('pointer')}/".startswith(f"{pointer}/") for error in refusal.errors):
        return

    try:
        rule.check(value, rulebook)
    except Invalid as violation:
        codes = [error["code"] for error in violation.errors] or [violation.code]
        refusal.errors += [{"pointer": pointer, "code": code, "of": violation} for code in codes]
