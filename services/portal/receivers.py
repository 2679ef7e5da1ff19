"""The receivers of a circular that the secretary chooses by function, or takes from an earlier one. The circular stores their ids."""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from http import HTTPStatus
from typing import Any
from urllib.parse import quote

from starlette.datastructures import FormData

from services.portal.api import Api, Refused
from services.portal.words import Words
from shared.kernel.names import comparison_key

Unit = Mapping[str, Any]

KIND, MEMBERS = "audience.kind", "audience.members"
FEW = 15
"""So many units are read one by one. For more, the pages of the whole register cost less."""


class SomeHaveLeft(Refused):
    """The secretary must read who is left out. ``rest``: the fields with which her form comes back."""

    def __init__(self, left: Sequence[Unit], rest: Sequence[Unit], words: Words) -> None:
        joint = "、" if words.language == "zh" else ", "
        names = joint.join(unit[f"legal_name_{words.language}"] for unit in left)
        super().__init__(409, {"title": words.plain("refused.some_left").format(names, len(rest))})
        self.rest = {KIND: "members", MEMBERS: "\n".join(unit["legal_name_zh"] for unit in rest)}


async def with_receivers(api: Api, form: FormData, words: Words) -> FormData:
    """``form`` with the named members that its answer means. Other forms stay as they are. Raises Refused."""
    if form.get(KIND) == "function":
        units = await _by_function(api, form)
    elif form.get(KIND) == "again":
        units = await _as_before(api, str(form.get("again", "")))
    else:
        return form
    present = [unit for unit in units if unit["status"] == "member"]
    if not present:
        message = words.plain(f"refused.nobody_{form[KIND]}")
        raise Refused(422, {"errors": [{"pointer": "/audience", "message": message}]})
    if left := [unit for unit in units if unit["status"] != "member"]:
        raise SomeHaveLeft(left, present, words)
    others = (field for field in form.multi_items() if field[0] not in (KIND, MEMBERS))
    return FormData([*others, (KIND, "members"), *((MEMBERS, unit["id"]) for unit in present)])


async def _by_function(api: Api, form: FormData) -> list[Unit]:
    sector = {"sector": str(form["of_sector"])} if form.get("of_sector") else {}
    found: dict[str, Unit] = {}
    for function in form.getlist("functions"):
        units = await api.every("members", {"function": str(function), **sector})
        found |= {unit["id"]: unit for unit in units}
    return list(found.values())


async def _as_before(api: Api, circular_id: str) -> list[Unit]:
    earlier = await api.get(f"circulars/{quote(circular_id, safe='')}") if circular_id else None
    return list((await receivers_of(api, earlier)).values())


async def receivers_of(api: Api, item: Mapping[str, Any] | None) -> dict[str, Unit]:
    """The units that a circular names, by id. Empty for other objects. Raises Refused."""
    if not item or item.get("object") != "circular":
        return {}
    return await units_with(api, item["audience"]["members"] or ())


async def units_with(api: Api, ids: Collection[str]) -> dict[str, Unit]:
    """The present and former members with these ``ids``. Raises Refused."""
    public, wanted = (
        api.as_public(),
        set(ids),
    )  # the register does not use up the visitor's requests
    found: dict[str, Unit] = {}
    for status in ("member", "ceased"):
        if len(wanted) - len(found) > FEW:
            units = await public.every("members", {"status": status})
            found |= {unit["id"]: unit for unit in units if unit["id"] in wanted}
    for id in sorted(wanted - found.keys())[:FEW]:
        try:
            found[id] = await public.get(f"members/{id}")
        except Refused as refusal:
            if refusal.status != HTTPStatus.NOT_FOUND:
                raise
    return {id: found[id] for id in ids if id in found}


async def with_known_ids(api: Api, lines: Sequence[str]) -> list[str]:
    """In a long list of units, each whole name that only one member has becomes its id. This saves a search for each line."""
    if sum(not line.startswith("mem_") for line in lines) <= FEW:
        return list(lines)
    ids: dict[str, set[str]] = defaultdict(set)
    for unit in await api.as_public().every("members", {}):
        for name in (unit["legal_name_zh"], unit["legal_name_en"]):
            ids[comparison_key(name)].add(unit["id"])
    only = {name: found.pop() for name, found in ids.items() if len(found) == 1}
    return [only.get(comparison_key(line), line) for line in lines]
