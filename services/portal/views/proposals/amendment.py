"""The rows of the amendment editor: their initial text, the ids of new provisions, and the rules that go with them."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from services.portal.client.amendments.proposals import Change
from services.portal.client.lookups import Convention, Provision, Ratio, Rule, Rulebook, Term
from services.portal.client.models import Text
from shared.kernel.provisions import PROVISION_ID_PATTERN, UNNUMBERED_START, is_within
from shared.kernel.switches import is_on, is_switch

ANNEXES = "anx"


class Position(NamedTuple):
    """A parsed id: ``art_9_2-1`` is the first provision inserted after number 2 of the series ``art_9``."""

    series: str
    number: int
    insertion: int = 0

    @classmethod
    def of(cls, id: str) -> "Position":
        series, _separator, last = id.rpartition("_")
        number, _separator, insertion = last.partition("-")
        return cls(series, int(number), int(insertion or 0))

    @property
    def id(self) -> str:
        return f"{self.series}_{self.number}-{self.insertion}".removesuffix("-0")


@dataclass
class ChangeValues:
    """One change to a provision.

    ``texts`` is in the binding language. ``present_en`` is the translation that the row started with. If ``texts_en``
    still equals it, the translation is marked as outdated, unless ``translation_fits``.
    """

    kind: str
    id: str
    parent: str = ""
    texts: str = ""
    texts_en: str = ""
    present_en: str = ""
    translation_fits: bool = False

    @property
    def translation(self) -> str | None:
        is_outdated = self.texts_en == self.present_en and not self.translation_fits
        return None if is_outdated else self.texts_en or None


@dataclass
class RuleValues:
    """The new value of a rule: a share, a period or a switch."""

    key: str
    comparison: str = ""
    numerator: int | None = None
    denominator: int | None = None
    months: int | None = None
    days: int | None = None
    is_on: bool = False

    @classmethod
    def of(cls, key: str, value: Ratio | Term) -> "RuleValues":
        if isinstance(value, Term):
            return cls(
                key,
                months=value.months,
                days=value.days,
                is_on=is_switch(key) and is_on(key, value),
            )
        comparison = "at_least" if value.inclusive else "more_than"
        return cls(key, comparison, value.numerator, value.denominator)


class Amendment:
    """The changes to one version of the convention. ``rules`` holds the rules that a ballot can change."""

    def __init__(self, text: Convention, rulebook: Rulebook) -> None:
        self.binding = text.binding
        self.provisions = {one.id: one for one in text.provisions}
        self.rules = {one.key: one for one in rulebook.entries if self._needs_ballot(one)}
        self.changes: list[ChangeValues] = []
        self.rule_changes: list[RuleValues] = []

    def load(self, changes: Iterable[ChangeValues], rule_changes: Iterable[RuleValues]) -> None:
        """Continue with these rows. Rows that depend on a removed one are renumbered or dropped."""
        self.changes = [one for one in changes if re.fullmatch(PROVISION_ID_PATTERN, one.id, re.A)]
        self.rule_changes = [one for one in rule_changes if one.key in self.rules]
        self._drop_orphans()
        self._close_gaps()
        self._match_rules()

    def values_of(self, change: Change) -> ChangeValues:
        """Return the row for a saved change. The present wording fills in what the change leaves out."""
        given = change.texts or Text()
        present = self.provisions.get(change.id) if change.kind == "replace" else None
        old = present.texts if present else Text()
        row = ChangeValues(change.kind, change.id, change.parent or "")
        if self.binding == "en":
            row.texts = given.en or old.en or ""
        else:
            row.texts = given.zh or old.zh or ""
            row.texts_en = given.en or old.en or ""
            row.present_en = old.en or ""
            row.translation_fits = bool(old.en) and given.en == old.en
        return row

    def add_provision(self, id: str, how: str) -> str | None:
        """Add a row and return its id. ``how`` is ``replace``, ``repeal``, ``after`` or ``inside``."""
        present = self.provisions.get(id)
        if present is None or present.is_repealed:
            return None
        if how in ("after", "inside"):
            row = ChangeValues("insert", *self._place(present, is_inside=how == "inside"))
        else:
            row = self.values_of(Change(kind="repeal" if how == "repeal" else "replace", id=id))
        same = next((one for one in self.changes if one.id == row.id), None)
        if same is None:
            self.changes.append(row)
        elif same.kind != row.kind:
            self.changes[self.changes.index(same)] = row
        self._match_rules()
        return row.id

    def add_clause(self, annex: str) -> str | None:
        """Add an item to an annex that this amendment inserts, and return its id."""
        if all(one.id != annex for one in self.changes):
            return None
        self.changes.append(ChangeValues("insert", self.next_id(annex)))
        return self.changes[-1].id

    def add_rule(self, key: str) -> str | None:
        """Add a rule and return its key. If an article states the rule, add and return that article instead."""
        rule = self.rules.get(key)
        if rule is None:
            return None
        if rule.given_by == "text" and not self._changes_article_of(rule):
            return self.add_provision(f"art_{rule.article}", "replace")
        self._include(rule)
        return key

    def predecessor(self, id: str) -> Provision | None:
        """Return the existing provision that a new one follows, or None if it is the first of its series."""
        new = Position.of(id)
        earlier = [
            p for p in map(Position.of, self.provisions) if p.series == new.series and p < new
        ]
        return self.provisions[max(earlier).id] if earlier else None

    def next_id(self, series: str) -> str:
        numbers = (p.number for p in self._used() if p.series == series)
        return Position(series, max((n for n in numbers if n < UNNUMBERED_START), default=0) + 1).id

    def _needs_ballot(self, rule: Rule) -> bool:
        article = self.provisions.get(f"art_{rule.article}")
        has_article = article is not None and not article.is_repealed
        return rule.given_by == "members" or (rule.given_by == "text" and has_article)

    def _drop_orphans(self) -> None:
        known = {*self.provisions, *(one.id for one in self.changes), ANNEXES, "art", "ch"}
        self.changes = [
            one
            for one in self.changes
            if one.kind != "insert" or Position.of(one.id).series in known
        ]

    def _close_gaps(self) -> None:
        """Move a new provision up if the new one before it was removed. Annexes may have gaps."""
        known = set(map(Position.of, self.provisions))
        for row in self.changes:
            series, number, insertion = Position.of(row.id)
            if row.kind != "insert" or series == ANNEXES:
                continue
            while insertion > 1 and (series, number, insertion - 1) not in known:
                insertion -= 1
            while not insertion and number > 1 and (series, number - 1, 0) not in known:
                number -= 1
            known.add(Position(series, number, insertion))
            row.id = Position(series, number, insertion).id

    def _place(self, present: Provision, *, is_inside: bool) -> tuple[str, str]:
        """Return the id of a provision after or at the end of ``present``, and its chapter if it comes first there."""
        if present.kind in ("chapter", "section"):
            order = list(self.provisions)
            inner = [id for id in order if present.id in self._ancestors(id)]
            end = order.index(inner[-1] if is_inside and inner else present.id)
            articles = (id for id in order[end::-1] if self.provisions[id].kind == "article")
            last = next(articles, "art_1")
            return self._id_after(last), "" if last in inner else present.id
        if not is_inside:
            return self._id_after(present.id), ""
        has_items = any(one.parent == present.id for one in self.provisions.values())
        sibling_of = present.parent if present.kind == "item" and not has_items else None
        return self.next_id(sibling_of or present.id), ""

    def _id_after(self, id: str) -> str:
        """Article 9 is followed by 9-1, and the last article by the next whole number."""
        series, number, _insertion = Position.of(id)
        siblings = (p.number for p in map(Position.of, self.provisions) if p.series == series)
        if number < UNNUMBERED_START and not any(number < n < UNNUMBERED_START for n in siblings):
            return self.next_id(series)
        taken = (p.insertion for p in self._used() if (p.series, p.number) == (series, number))
        return Position(series, number, max(taken, default=0) + 1).id

    def _used(self) -> Iterator[Position]:
        return map(Position.of, (*self.provisions, *(row.id for row in self.changes)))

    def _ancestors(self, id: str) -> Iterator[str]:
        while id in self.provisions and (id := self.provisions[id].parent or ""):
            yield id

    def _match_rules(self) -> None:
        """Include the rules of exactly those articles that change, as the API requires."""
        for rule in self.rules.values():
            if rule.given_by == "text" and self._changes_article_of(rule):
                self._include(rule)
            elif rule.given_by == "text":
                self.rule_changes = [one for one in self.rule_changes if one.key != rule.key]

    def _changes_article_of(self, rule: Rule) -> bool:
        article = f"art_{rule.article}"
        repealed = {row.id for row in self.changes if row.kind == "repeal"}
        is_changed = any(is_within(row.id, article) for row in self.changes)
        return is_changed or not repealed.isdisjoint(self._ancestors(article))

    def _include(self, rule: Rule) -> None:
        if all(one.key != rule.key for one in self.rule_changes):
            self.rule_changes.append(RuleValues.of(rule.key, rule.value))
