"""The form for an amendment: its rows, which begin with the present words and numbers, and the ids of new provisions.

The buttons named ``more`` draw the form again. ``drop:changes.2`` leaves a row out. The fields ``pick``, ``how`` and
``pick_rule`` add one.
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from services.portal.choices import full_labels
from services.portal.filling import fields_of
from shared.kernel.provisions import PROVISION_ID_PATTERN, UNNUMBERED_START, is_within

Json = Mapping[str, Any]
Row = dict[str, Any]
"""The values of one change by the ends of their paths, such as ``texts.zh``."""

NEW_ANNEX = "annex"
IF_UNCHANGED = "texts.en:unless"
"""Has the present English text, if that is not to be sent. It then stays, marked as older than the Chinese one."""


class Amendment:
    """What the form shows. ``text`` and ``rulebook``: the latest ones, on which a proposal must be based.

    ``typed``: the form as it was sent. Without it, the form begins with ``begun``, a draft or a proposal, and with the
    provision ``chosen``. ``added``: the row that the visitor has just asked for. ``written_for``: the version for which the
    rows were written.
    """

    def __init__(self, text: Json, rulebook: Json, typed: Json, begun: Json, chosen: str) -> None:
        self.provisions: dict[str, Json] = {one["id"]: one for one in text["provisions"]}
        self.labels = full_labels(text["provisions"])
        self.rules = {e["key"]: e for e in rulebook["entries"] if self._is_for_ballots(e)}
        parts = ("base_version", "changes", "rule_changes", "title", "reasons", "in_force_on")
        self._given = typed or {**fields_of({p: begun.get(p) for p in parts}), "pick": chosen}
        since = str(self._given.get("written_for") or self._given.get("base_version"))
        self.written_for = (
            int(since) if re.fullmatch("[0-9]{1,9}", since) else text["version"]["version"]
        )
        self.changes = [row for row in self._rows("changes") if _is_id(row.get("id"))]
        self.rule_changes = [r for r in self._rows("rule_changes") if r.get("key") in self.rules]
        self.added: Row | None = None
        for row in () if typed else self.changes:
            self._fill(row)
        self._close_gaps()
        self._add_provision(self._given.get("pick") or "", self._given.get("how") or "replace")
        self._add_rule(self._given.get("pick_rule") or "")
        self._match_rules()

    @property
    def values(self) -> dict[str, Any]:
        """What stands in the fields, by path."""
        plain = ("title.", "reasons.", "in_force_on")
        found = {k: v for k, v in self._given.items() if k.startswith(plain)}
        for name, rows in (("changes", self.changes), ("rule_changes", self.rule_changes)):
            found |= {f"{name}.{n}.{k}": v for n, row in enumerate(rows) for k, v in row.items()}
        return found

    def before(self, id: str) -> Json | None:
        """The provision that a new one with this id follows. None for the first item of an article."""
        holder, whole, inserted = _parts(id)
        earlier = (
            p for p in self.provisions.values() if _parts(p["id"]) < (holder, whole, inserted)
        )
        siblings = [one for one in earlier if _parts(one["id"])[0] == holder]
        return max(siblings, key=lambda one: _parts(one["id"]), default=None)

    def _is_for_ballots(self, rule: Json) -> bool:
        article = self.provisions.get(f"art_{rule['article']}")
        has_article = article is not None and not article["is_repealed"]
        return rule["given_by"] == "members" or (rule["given_by"] == "text" and has_article)

    def _rows(self, name: str) -> Iterator[Row]:
        rows: dict[str, Row] = {}
        for path, value in self._given.items():
            if found := re.fullmatch(rf"({name}\.\d+)\.(.+)", path):
                rows.setdefault(found[1], {})[found[2]] = value
        return (row for path, row in rows.items() if self._given.get("more") != f"drop:{path}")

    def _fill(self, row: Row) -> None:
        """Put the present words where a row has none."""
        present = self.provisions.get(row["id"])
        if row["kind"] == "replace" and present:
            if row.get("texts.en") != present["texts"]["en"]:
                row[IF_UNCHANGED] = present["texts"]["en"]
            for language, words in present["texts"].items():
                row[f"texts.{language}"] = row.get(f"texts.{language}") or words

    def _close_gaps(self) -> None:
        """A new provision moves up if the new one before it is left out. Annexes may have gaps."""
        known = set(map(_parts, self.provisions))
        for row in self.changes:
            holder, whole, inserted = _parts(row["id"])
            if row.get("kind") != "insert" or holder == "anx":
                continue
            while inserted > 1 and (holder, whole, inserted - 1) not in known:
                inserted -= 1
            while not inserted and whole > 1 and (holder, whole - 1, 0) not in known:
                whole -= 1
            known.add((holder, whole, inserted))
            row["id"] = f"{holder}_{whole}-{inserted}".removesuffix("-0")

    def _add_provision(self, id: str, how: str) -> None:
        present = self.provisions.get(id)
        if id == NEW_ANNEX:
            row = self._insertion(self._next_among("anx"))
        elif present is None or present["is_repealed"]:
            return
        elif how in ("after", "inside"):
            row = self._insertion(*self._place(present, is_inside=how == "inside"))
        else:
            row = {"kind": "repeal" if how == "repeal" else "replace", "id": id}
            self._fill(row)
        same = next((one for one in self.changes if one["id"] == row["id"]), None)
        if same is None:
            self.changes.append(row)
        elif same.get("kind") != row["kind"]:
            self.changes[self.changes.index(same)] = row
        self.added = next(one for one in self.changes if one["id"] == row["id"])

    def _place(self, present: Json, *, is_inside: bool) -> tuple[str, str | None]:
        """The id of a provision after ``present`` or at its end, and its chapter if it is the first article there."""
        if present["kind"] in ("chapter", "section"):
            order = list(self.provisions)
            inner = [id for id in order if present["id"] in self._above(id)]
            end = order.index(inner[-1] if is_inside and inner else present["id"])
            articles = (id for id in order[end::-1] if self.provisions[id]["kind"] == "article")
            last = next(articles, "art_1")
            return self._after(last), None if last in inner else present["id"]
        if is_inside:
            has_list = any(one["parent"] == present["id"] for one in self.provisions.values())
            is_last_level = present["kind"] == "item" and not has_list
            return self._next_among(present["parent"] if is_last_level else present["id"]), None
        return self._after(present["id"]), None

    def _after(self, id: str) -> str:
        """9-1 after 9, and the next whole number after the last one."""
        holder, whole, _ = _parts(id)
        later = (w for h, w, _ in map(_parts, self.provisions) if h == holder and w > whole)
        if whole < UNNUMBERED_START and all(w >= UNNUMBERED_START for w in later):
            return self._next_among(holder)
        inserted = max(n for h, w, n in self._used() if (h, w) == (holder, whole))
        return f"{holder}_{whole}-{inserted + 1}"

    def _next_among(self, holder: str) -> str:
        numbers = (w for h, w, _ in self._used() if h == holder and w < UNNUMBERED_START)
        return f"{holder}_{max(numbers, default=0) + 1}"

    def _used(self) -> Iterator[tuple[str, int, int]]:
        return map(_parts, (*self.provisions, *(row["id"] for row in self.changes)))

    def _above(self, id: str) -> Iterator[str]:
        while id in self.provisions and (id := self.provisions[id]["parent"]):
            yield id

    def _add_rule(self, key: str) -> None:
        """A rule that stands in an article changes only together with it."""
        rule = self.rules.get(key)
        if rule and rule["given_by"] == "text" and not self._touches(rule):
            self._add_provision(f"art_{rule['article']}", "replace")
        elif rule:
            self.added = self._state(rule)

    def _match_rules(self) -> None:
        """State the rules of exactly those articles that change."""
        for rule in self.rules.values():
            if rule["given_by"] == "text" and self._touches(rule):
                self._state(rule)
            elif rule["given_by"] == "text":
                self.rule_changes = [r for r in self.rule_changes if r["key"] != rule["key"]]

    def _touches(self, rule: Json) -> bool:
        article = f"art_{rule['article']}"
        repealed = {row["id"] for row in self.changes if row.get("kind") == "repeal"}
        is_changed = any(is_within(row["id"], article) for row in self.changes)
        return is_changed or not repealed.isdisjoint(self._above(article))

    def _state(self, rule: Json) -> Row:
        if all(row["key"] != rule["key"] for row in self.rule_changes):
            self.rule_changes.append(fields_of({"key": rule["key"], "value": rule["value"]}))
        return next(row for row in self.rule_changes if row["key"] == rule["key"])

    @staticmethod
    def _insertion(id: str, parent: str | None = None) -> Row:
        return {"kind": "insert", "id": id, "parent": parent}


def _is_id(given: object) -> bool:
    return re.fullmatch(PROVISION_ID_PATTERN, str(given), re.ASCII) is not None


def _parts(id: str) -> tuple[str, int, int]:
    """``art_9_2-1`` is the provision 2-1 among those of ``art_9``."""
    holder, _, number = id.rpartition("_")
    whole, _, inserted = number.partition("-")
    return holder, int(whole), int(inserted or 0)
