"""What people choose from in forms, and the names of the keys that only the association's data know, such as its sectors."""

import asyncio
import re
import time
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from services.portal.api import Api, Refused
from services.portal.schema import Act, Field
from shared.kernel.ids import short_id
from shared.kernel.text import shortened

Names = Mapping[str, tuple[str, str]]
CACHE_SECONDS = 60
MOST_UNITS = 3
MATTERS = ("dsp_", "rpt_", "cas_", "ins_", "asm_")

IN_TALKS = ("consultation", "mediation")
"""A new dispute follows one that is over."""

LISTS = {
    "follows": "disputes",
    "petitions": "petitions?status=submitted petitions?status=forwarded",
    "source_id": "assessments",
    "supersedes": "interpretations",
}
"""The fields that take ids, with the lists from which visitors choose."""


class Choices:
    """For each field its keys, with their Chinese and English names. Reads them again after a minute."""

    def __init__(self) -> None:
        self._read_at = float("-inf")
        self.of: dict[str, Names] = {}
        self.rulebook: Mapping[str, Any] | None = None

    def forget(self) -> None:
        """Let the next page read them again, because they have just changed."""
        self._read_at = float("-inf")

    async def refresh(self, api: Api) -> None:
        """Read the data of the association if they are not known or old."""
        if time.monotonic() - self._read_at <= CACHE_SECONDS:
            return
        paths = ("rulebook", "convention", "event-types")
        try:
            rulebook, text, events = await asyncio.gather(*(api.get(path) for path in paths))
        except Refused:
            return  # the pages show keys until they can be read
        sectors = {s["key"]: (s["name_zh"], s["name_en"]) for s in rulebook["sectors"]}
        known = {e["type"]: _pair(e["description"]) for e in events["items"]}
        provisions = dict(_provisions(text["provisions"]))
        self.of = {
            "all events": known,
            "provisions in records": dict(_in_records(text["provisions"])),
            "sectors": sectors,
            "sector": sectors,
            "event_types": {e["type"]: known[e["type"]] for e in events["items"] if e["choosable"]},
            "rule_changes.key": {e["key"]: (e["key"], e["key"]) for e in rulebook["entries"]},
            **dict.fromkeys(("provision", "provisions", "provision_id"), provisions),
        }
        self.rulebook, self._read_at = rulebook, time.monotonic()

    async def lists_for(self, api: Api, act: Act) -> dict[str, Names]:
        """What a visitor can choose for the fields of ``act`` that take ids. The object of the act is no choice."""
        names = {f.name for f in _fields(act.operation.body) if f.name in LISTS}
        found = await asyncio.gather(*(_listed(api, LISTS[name]) for name in names))
        others = ({id: one for id, one in f.items() if id not in act.target} for f in found)
        return dict(zip(names, others, strict=True))


def cases_to_join(found: Mapping[str, Any]) -> Names:
    """The cases about the same unit that the report or the case of a page can join. ``found``: what the page shows."""
    item, cases = found.get("item") or {}, (found.get("cases") or {}).get("items", ())
    later = ("decided", "reconsideration", "published") if item.get("object") == "report" else ()
    return {
        case["id"]: title_of(case)
        for status in ("investigation", "hearing", *later)
        for case in cases
        if case["status"] == status and case["id"] != item["id"]
    }


def lines_of(found: Mapping[str, Any]) -> Names:
    """The lines that begin with a day in the matter of a page, the open ones first."""
    days = (found.get("item") or {}).get("watched_days") or ()
    names = {}
    for day in sorted(days, key=lambda day: day["status"] == "done"):
        text, is_done = shortened(day["text"], 80), day["status"] == "done"
        names[day["id"]] = (f"{text}（已完成）", f"{text} (done)") if is_done else (text, text)
    return names


async def _listed(api: Api, paths: str) -> Names:
    items = []
    try:
        for path in paths.split():  # ``params`` would replace the filter in it
            items += (await api.get(f"{path}{'&' if '?' in path else '?'}limit=200"))["items"]
    except Refused:
        return {}
    return {item["id"]: title_of(item) for item in items if item.get("status") not in IN_TALKS}


def title_of(item: Mapping[str, Any]) -> tuple[str, str]:
    """The Chinese and the English title of an object in one line: its units, what it is about, and its reference."""
    reference = reference_of(str(item.get("id")))
    return _joined([*parts_of_title(item), (reference, reference)])


def parts_of_title(item: Mapping[str, Any]) -> tuple[tuple[str, str], tuple[str, str]]:
    """The names of the units of an object, and what it is about. Each is Chinese and English, and can be empty."""
    name = item.get("object") == "officer" and item["name"]
    about = item.get("title") or item.get("text") or name or {}
    units = item.get("participants") or [item.get("particulars") or item]
    named = (unit for unit in units if unit.get("legal_name_zh"))
    names = [(u["legal_name_zh"], u.get("legal_name_en") or u["legal_name_zh"]) for u in named]
    if len(names) > MOST_UNITS:
        others = len(names) - MOST_UNITS + 1
        names[MOST_UNITS - 1 :] = [(f"另{others}家单位", f"{others} more")]
    zh, en = (about, about) if isinstance(about, str) else _pair(about)
    if not item.get("title"):  # a whole text
        zh, en = shortened(zh, 40), shortened(en, 100)
    return _joined(names), (zh, en)


def _joined(pairs: Sequence[tuple[str, str]]) -> tuple[str, str]:
    return " · ".join(zh for zh, _ in pairs if zh), " · ".join(en for _, en in pairs if en)


def days_of(rulebook: Mapping[str, Any], key: str) -> int:
    """The days of a term in the rulebook. A month counts as 30."""
    term = next(entry["value"] for entry in rulebook["entries"] if entry["key"] == key)
    return int(term.get("days") or 30 * term.get("months", 0))


def reference_of(address: str) -> str:
    """What tells the matter with this id or URL apart from others of the same units. Empty for other objects."""
    id = address.rpartition("/")[2]
    return short_id(id) if id.startswith(MATTERS) else ""


def _fields(field: Field | None) -> Iterator[Field]:
    if field is not None:
        yield field
        for part in field.parts:
            yield from _fields(part)


def _labelled(found: list[dict[str, Any]]) -> Iterator[tuple[dict[str, Any], str, str]]:
    """The provisions that can be cited, each with its Chinese and English label."""
    labels = full_labels(found)
    return ((one, *labels[one["id"]]) for one in found if one["kind"] not in ("chapter", "section"))


def full_labels(provisions: Sequence[Mapping[str, Any]]) -> Names:
    """The printed numbers of each provision and of those in which it stands, by id. Without a number, its first words."""
    is_english = not any(one["texts"]["zh"] for one in provisions)
    labels: dict[str, tuple[str, str]] = {}
    for one in provisions:
        zh, en = _pair({"en": one["label"]["en"]} if is_english else one["label"])
        if not zh:
            zh, en = (shortened(words.partition("\n")[0], 20) for words in _pair(one["texts"]))
        if one["kind"] in ("item", "section"):
            above = labels[one["parent"]]
            zh, en = _below(above[0], zh, " " if is_english else ""), _below(above[1], en, " ")
        labels[one["id"]] = zh, en
    return labels


def _below(above: str, label: str, gap: str) -> str:
    """A number such as 2.1 says by itself where it stands."""
    return label if re.search(r"\d\.\d", label) else f"{above}{gap}{label}"


def _with_words(one: Mapping[str, Any], zh: str, en: str) -> tuple[str, str]:
    texts = ("（已废止）", "(repealed)") if one["is_repealed"] else _pair(one["texts"])
    return f"{zh} {shortened(texts[0], 21)}".strip(), f"{en} {shortened(texts[1], 48)}".strip()


def _provisions(found: list[dict[str, Any]]) -> Iterator[tuple[str, tuple[str, str]]]:
    for one, zh, en in _labelled(found):
        yield one["id"], _with_words(one, zh, en)


def _in_records(found: list[dict[str, Any]]) -> Iterator[tuple[str, tuple[str, str]]]:
    """Names for provisions where an earlier wording can count.

    A record cites one without today's words. The choice for an allegation says since when these words apply.
    """
    for one, zh, en in _labelled(found):
        yield f"cited.{one['id']}", (zh, en)
        if (version := one["changed_in"]) > 1:
            since = f"{zh}（自第{version}版起）", f"{en} (since version {version})"
            yield f"provision.{one['id']}", _with_words(one, *since)


def _pair(texts: Mapping[str, str]) -> tuple[str, str]:
    zh, en = texts.get("zh") or "", texts.get("en") or ""
    return zh or en, en or zh
