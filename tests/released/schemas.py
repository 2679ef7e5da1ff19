"""Detect breaking changes between two versions of a JSON schema."""

import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from functools import reduce
from typing import Any

from jsonschema import Draft202012Validator  # type: ignore[import-untyped]

Schema = Mapping[str, Any]

ANNOTATION_KEYWORDS = {
    "title",
    "description",
    "examples",
    "example",
    "deprecated",
    "default",
    "discriminator",
    "$defs",
}
"""Keywords that do not constrain values.

Defaults are compared separately for each field, and the alternatives of a union are distinguished by their constants.
"""
STRUCTURE = {"type", "const", "properties", "required", "additionalProperties", "items"}


@dataclass(frozen=True, slots=True)
class Comparison:
    """A compatibility check between schemas of the documents ``old`` and ``new``.

    By default, the schemas describe data that a client sends, which the new schema must still accept. With ``gets``,
    they describe data that a client receives: new fields are compatible, but new enum values are compatible only if
    ``may_grow`` is set.
    """

    old: Schema
    new: Schema
    gets: bool = False
    may_grow: bool = False
    _open: set[str] = field(default_factory=set)
    _fine: set[str] = field(default_factory=set)

    def breaks(self, old: Schema, new: Schema, path: str = "") -> list[str]:
        """Return a message for each breaking change, starting with the ``path`` of the field."""
        pair = json.dumps([old, new, self.gets, self.may_grow])
        # A pair that is still being compared means that the schema is recursive.
        if pair in self._open or pair in self._fine:
            return []
        self._open.add(pair)
        before, after = forms(old, self.old), forms(new, self.new)
        given, taken = (after, before) if self.gets else (before, after)
        found, used = [], []
        for form in given:
            misfits = [self._mismatches(form, taker, path) for taker in taken]
            fewest = min(misfits, key=len, default=[f"{path} accepts nothing"])
            if not fewest:
                used.append(taken[misfits.index(fewest)])
            elif not (self.may_grow and form.get("const") is not None):
                found += fewest
        if self.gets and not found:
            unused = [form for form in taken if form not in used and form.get("type") != "null"]
            found = [f"{path} is never {_name(form)}" for form in unused]
        self._open.remove(pair)
        if not self._open and not found:
            self._fine.add(pair)
        return found

    def _mismatches(self, given: Schema, taken: Schema, path: str) -> list[str]:
        """Return the reasons why a value that matches ``given`` might not match ``taken``."""
        if "const" in given:
            is_taken = (
                _name(given) == _name(taken)
                if "const" in taken
                else _is_valid(given["const"], taken)
            )
        else:
            kinds = {None, given.get("type"), "number" if given.get("type") == "integer" else None}
            is_taken = "const" not in taken and taken.get("type") in kinds
        if not is_taken:
            return [f"{path} {'can be' if self.gets else 'does not accept'} {_name(given)}"]
        if "const" in given:
            return []
        old, new = (taken, given) if self.gets else (given, taken)
        limits = [
            f"{path}: {word} {_change(word, old, new)}"
            for word in sorted(taken.keys() - STRUCTURE)
            if word not in given or not _is_within(word, given[word], taken[word])
        ]
        items = self.breaks(old.get("items", {}), new.get("items", {}), f"{path}[]")
        return [*limits, *items, *self._fields(old, new, f"{path}." if path else "")]

    def _fields(self, old: Schema, new: Schema, path: str) -> Iterator[str]:
        before, after = old.get("properties", {}), new.get("properties", {})
        needed, needed_now = set(old.get("required", ())), set(new.get("required", ()))
        yield from (f"{path}{name} is gone" for name in before if name not in after)
        if self.gets:
            yield from (
                f"{path}{n} can be missing" for n in sorted(needed & after.keys() - needed_now)
            )
        else:
            yield from (f"{path}{n} is required" for n in sorted(needed_now - needed))
        for name in (name for name in before if name in after):
            yield from self.breaks(before[name], after[name], f"{path}{name}")
            default, default_now = before[name].get("default"), after[name].get("default")
            if default != default_now and not self.gets and name not in needed:
                yield f"{path}{name}: the default was {default} and is {default_now}"
        yield from self._other_fields(old, new, path)

    def _other_fields(self, old: Schema, new: Schema, path: str) -> Iterator[str]:
        others, others_now = (part.get("additionalProperties", True) for part in (old, new))
        if others_now is False and (isinstance(others, Mapping) or (others and not self.gets)):
            yield f"{path}* is gone"
        elif others is not False and others_now is not False:
            old_value, new_value = ({} if o is True else o for o in (others, others_now))
            yield from self.breaks(old_value, new_value, f"{path}*")


def forms(schema: Schema, document: Schema) -> list[Schema]:
    """Expand a schema into a list of alternatives without references or unions. Each enum value is one alternative."""
    rest = {word: value for word, value in schema.items() if word not in ANNOTATION_KEYWORDS}
    choices = [rest.pop(word) for word in ("anyOf", "oneOf") if word in rest]
    choices += [[part] for part in rest.pop("allOf", ())]
    if "$ref" in rest:
        choices.append(
            [reduce(lambda part, name: part[name], rest.pop("$ref").split("/")[1:], document)]
        )
    if "enum" in rest:
        choices.append([{"const": value} for value in rest.pop("enum")])
    if isinstance(rest.get("type"), list):
        choices.append([{"type": type_} for type_ in rest.pop("type")])
    found: list[Schema] = [rest]
    for choice in choices:
        ways = [form for part in choice for form in forms(part, document)]
        found = [
            both for form in found for way in ways if (both := _intersection(form, way)) is not None
        ]
    return [form for form in found if "const" not in form or _is_valid(form["const"], form)]


def _intersection(one: Schema, other: Schema) -> Schema | None:
    """Return the intersection of two schemas, or None if no value can match both."""
    both = {**one, **other}
    for word in one.keys() & other.keys():
        first, second = one[word], other[word]
        if word == "properties":
            shared = {n: {"allOf": [first[n], second[n]]} for n in first.keys() & second.keys()}
            both[word] = {**first, **second, **shared}
        elif word == "required":
            both[word] = sorted({*first, *second})
        elif word == "type" and {first, second} == {"integer", "number"}:
            both[word] = "integer"
        elif word in ("type", "const") and first != second:
            return None
        elif word.startswith(("min", "max", "exclusive")):
            both[word] = first if _is_within(word, first, second) else second
        elif first != second:
            raise NotImplementedError(f"a schema combines two values of {word}")
    return both


def _is_within(word: str, limit: Any, other: Any) -> bool:
    """Check whether ``limit`` is at least as strict as ``other`` for the schema keyword ``word``."""
    if word.startswith(("max", "exclusiveMax")):
        return bool(limit <= other)
    if word.startswith(("min", "exclusiveMin")):
        return bool(limit >= other)
    return bool(limit == other)


def _is_valid(value: Any, form: Schema) -> bool:
    return bool(Draft202012Validator(form).is_valid(value))


def _name(form: Schema) -> str:
    if "const" in form:
        return json.dumps(form["const"], ensure_ascii=False)
    return str(form.get("type", "any value"))


def _change(word: str, old: Schema, new: Schema) -> str:
    """Describe a changed keyword. Of a long list of values, name only those that differ."""
    if word not in ("x-extensible-enum", "x-details"):
        return f"was {old.get(word, 'absent')} and is {new.get(word, 'absent')}"

    before, after = (set(_values_in(schema.get(word, []))) for schema in (old, new))
    return f"gains {sorted(after - before)} and loses {sorted(before - after)}"


def _values_in(listed: list[str] | Mapping[str, Mapping[str, Schema]]) -> Iterator[str]:
    if isinstance(listed, list):
        yield from listed
        return
    for kind, actions in listed.items():
        for action, details in actions.items():
            yield f"{kind} {action} {details['$ref'].rpartition('/')[2]}"
