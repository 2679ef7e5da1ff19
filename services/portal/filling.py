"""The values that a form shows: those of the object that it changes, or what the visitor has typed, with its mistakes."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from starlette.datastructures import FormData

from services.portal.schema import Act

RULINGS = ("decision", "discontinuance", "reconsideration")


def begun_with(act: Act, found: Mapping[str, Any], asked: Mapping[str, str]) -> dict[str, Any]:
    """The values with which the form of ``act`` begins. ``found``: what its page shows. ``asked``: the query of its link."""
    item, kind = found.get("item"), act.operation.template.rpartition("/")[2]
    if not item:
        words = (w for w in _items(found.get("found") or {}) if f"/{w.get('type')}" in act.target)
        return next((fields_of(w["own"] or w["builtin"]) for w in words), dict(asked))
    if act.method in ("PATCH", "PUT") or kind == "resubmission":
        return fields_of(item)
    if kind == "correction" and item.get("object") in ("application", "petition"):
        return fields_of(item["steps"][-1] if item.get("steps") else item)
    entries = (found.get("docket") or {}).get("items") or [{}]
    alleged = [e for e in entries if (e.get("details") or {}).get("allegations")]
    if kind == "opening" and alleged:
        return fields_of(alleged[-1]["details"])
    if kind == "findings" and alleged:
        count = len(alleged[-1]["details"]["allegations"])
        return {f"findings.{n}.allegation": n + 1 for n in range(count)}
    intended = [e["details"].get("intended") for e in entries if e.get("action") == "findings"]
    if kind == "decision" and intended[-1:] == ["cancellation"]:
        asked = {"effective_on": item.get("proposed_effective_on") or "", **asked}
    result = _words_for_result(entries, found) if kind in ("publication", "addendum") else {}
    if "each" in asked and found.get("standing"):
        result = {**fields_of(found["standing"]), "measure": None, "outcome": "replaced"}
    if erasure := _exhibit_of(act, found).get("erasure_request"):
        result = {"reason": erasure["reason"]}
    return {"petitions": item.get("id"), **result, **asked}


def _words_for_result(entries: list[Any], found: Mapping[str, Any]) -> dict[str, Any]:
    """The latest words for the result of a case, or else the reasons of its ruling.

    Those of a review say little without the decision. But no text may accuse a unit that is cleared.
    """
    findings = (found.get("standing") or {}).get("findings") or ()
    rulings = [entry["text"] for entry in entries if entry.get("action") in RULINGS]
    reasons = rulings if any(finding["breach"] for finding in findings) else rulings[-1:]
    for entry in reversed(entries):
        if entry.get("action") in RULINGS:
            return {"text.zh": "\n\n复议决定：".join(reasons)}
        if entry.get("action") in ("publication", "addendum"):
            return fields_of(entry["details"])
    return {}


def basis_of(found: Mapping[str, Any]) -> list[Any]:
    """What was alleged in a case, what was found and what its result leaves out, as a decision about it needs to know."""
    entries = [entry.get("details") or {} for entry in _items(found.get("docket") or {})]
    entries.append(found.get("standing") or {})  # a ruling lists only the findings that it changes
    kinds = ("allegations", "findings", "redactions")
    latest = ([e[part] for e in entries if e.get(part)] for part in kinds)
    return [one for parts in latest if parts for one in parts[-1]]


def offers_to(unit: str | None, found: Mapping[str, Any]) -> list[Any]:
    """The offers in a dispute that ``unit`` can accept or refuse: the latest one of each author, until it is refused or settles."""
    latest, mediators = dict[object, Any](), 0
    for entry in _items(found.get("docket") or {}):
        mediators += entry["action"] == "assignment"
        if entry["action"] == "offer":
            latest[entry["member_id"] or mediators] = entry
        elif entry["action"] in ("offer-refusal", "settlement", "partial-settlement"):
            latest = {by: e for by, e in latest.items() if e["number"] != entry["details"]["offer"]}
    others = (offer for by, offer in latest.items() if by != unit)
    return [offer for offer in others if unit in (offer["details"].get("to") or [unit])]


def subject_of(act: Act, found: Mapping[str, Any]) -> Mapping[str, Any]:
    """The person or thing that ``act`` is about, if the page shows several."""
    if exhibit := _exhibit_of(act, found):
        return {"name": exhibit["title"]}
    listed = (one for part in found.values() if isinstance(part, dict) for one in _items(part))
    own = (found.get("item") or {}).get("id")
    others = (one for one in listed if one.get("id") != own)
    return next((one for one in others if one.get("id") in act.target.split("/")), {})


def _exhibit_of(act: Act, found: Mapping[str, Any]) -> Mapping[str, Any]:
    """The document of the docket that ``act`` erases. Empty for other actions."""
    shown = (file for entry in _items(found.get("docket") or {}) for file in entry["documents"])
    return next((file for file in shown if act.target == f"documents/{file['id']}/erasure"), {})


def _items(part: Mapping[str, Any]) -> list[Any]:
    return [one for one in part.get("items") or () if isinstance(one, dict)]


def typed_in(form: FormData) -> dict[str, Any]:
    """The texts of a submitted form by field. Several values are on separate lines.

    A visitor who asks for one more row gets it.
    """
    typed = {
        name: "\n".join(text for text in form.getlist(name) if isinstance(text, str))
        for name in form
    }
    if "more" in form:
        path = str(form["more"])
        numbers = [
            int(n) for n in re.findall(rf"^{re.escape(path)}\.(\d+)\.", "\n".join(form), re.M)
        ]
        typed[f"{path}.{max(numbers, default=0) + 1}."] = ""
    return typed


def mistakes_in(problem: Mapping[str, Any]) -> dict[str, str]:
    """What is wrong with a submitted form, by field. The place of one value in a list is that of the list.

    The empty place is the whole body, which can be a file.
    """
    places = ((e.get("pointer", e.get("parameter")), e) for e in problem.get("errors") or ())
    return {
        _field_at(place): error["message"]
        for place, error in places
        if place is not None and error.get("message")
    }


def _field_at(place: str) -> str:
    """The questions of a reply slip are fields whose names can have any character."""
    if place.startswith("answers."):
        return place
    path = re.sub(r"/\d+$", "", place).strip("/").replace("/", ".")
    return path.replace("~1", "/").replace("~0", "~")


def fields_of(item: Mapping[str, Any]) -> dict[str, Any]:
    """The values of an object by their paths, with which a form for its change begins. Contact data and extras have no path."""
    found = dict(_fields(item, ""))
    for part in ("contact", "extras"):
        found.update(_fields(item.get(part) or {}, ""))
    return found


def _fields(item: Mapping[str, Any], above: str) -> Iterator[tuple[str, Any]]:
    for name, value in item.items():
        path = f"{above}{name}"
        if isinstance(value, dict):
            yield from _fields(value, f"{path}.")
        elif isinstance(value, list) and value and isinstance(value[0], dict):
            for number, one in enumerate(value):
                yield from _fields(one, f"{path}.{number}.")
        elif isinstance(value, list):
            yield path, "\n".join(str(one) for one in value)
        else:
            yield path, value
