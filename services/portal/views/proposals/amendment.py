"""The rows of the amendment editor: their initial text, the ids of new provisions, and the rules that go with them."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from hashlib import sha256
from typing import NamedTuple

from services.portal.client.amendments.proposals import ProposedTextChange, RuleChange
from services.portal.client.lookups import (
    Convention,
    Provision,
    Ratio,
    Rulebook,
    RulebookRule,
    Term,
)
from services.portal.client.models import Text
from shared.kernel.provisions import PROVISION_ID_PATTERN, UNNUMBERED_START, is_within
from shared.kernel.switches import is_on, is_switch

ANNEXES = "anx"
STAYS = "stays"
CHANGES = "changes"


class ProvisionPosition(NamedTuple):
    """A parsed id: ``art_9_2-1`` is the first provision inserted after number 2 of the series ``art_9``."""

    series: str
    number: int
    insertion: int = 0

    @classmethod
    def of(cls, id: str) -> ProvisionPosition:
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
    still equals it, the translation is marked as outdated, unless ``translation_fits``. ``present_digest`` identifies
    the binding text that the row started with.

    ``has_conflict`` is true if a later amendment has changed the provision too. ``own_texts`` and ``own_texts_en`` are
    the author's wording and translation, if they could not be merged with that amendment.
    """

    kind: str
    id: str
    parent: str = ""
    texts: str = ""
    texts_en: str = ""
    present_en: str = ""
    present_digest: str = ""
    translation_fits: bool = False
    has_conflict: bool = False
    own_texts: str = ""
    own_texts_en: str = ""

    @property
    def translation(self) -> str | None:
        """The translation to submit, or None if it is empty or outdated."""
        is_outdated = self.texts_en == self.present_en and not self.translation_fits
        if is_outdated:
            return None
        return self.texts_en or None


@dataclass
class RuleValues:
    """The new value of a rule: a share, a period or a switch.

    ``decision`` says whether a rule that a changed article states ``stays`` or ``changes``. ``own_value`` describes the
    author's value, if a later amendment has changed the rule too.
    """

    key: str
    comparison: str = ""
    numerator: int | None = None
    denominator: int | None = None
    months: int | None = None
    days: int | None = None
    is_on: bool = False
    decision: str = ""
    own_value: str = ""

    @classmethod
    def of(cls, key: str, value: Ratio | Term) -> RuleValues:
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
        self.version = text.version.version
        self.binding = text.binding
        self.provisions = {provision.id: provision for provision in text.provisions}
        self.rules = {rule.key: rule for rule in rulebook.entries if self._needs_ballot(rule)}
        self.changes: list[ChangeValues] = []
        self.rule_changes: list[RuleValues] = []

    def load(self, changes: Iterable[ChangeValues], rule_changes: Iterable[RuleValues]) -> None:
        """Replace the rows with those of the given ones that are valid.

        Rows that depend on a removed one are dropped. The API closes the gaps in the numbers when the draft is saved.
        """
        self.changes = [row for row in changes if re.fullmatch(PROVISION_ID_PATTERN, row.id, re.A)]
        self.rule_changes = [row for row in rule_changes if row.key in self.rules]

        self._drop_orphans()
        self._match_rules()

    def values_of(self, change: ProposedTextChange) -> ChangeValues:
        """Return the row for a saved change. The present wording fills in what the change leaves out."""
        proposed = change.texts or Text()
        present = self.provisions.get(change.id) if change.kind == "replace" else None
        old = present.texts if present else Text()

        row = ChangeValues(change.kind, change.id, change.parent or "")
        row.present_digest = sha256((old.zh or old.en or "").encode()).hexdigest()
        if self.binding == "en":
            row.texts = proposed.en or old.en or ""
        else:
            row.texts = proposed.zh or old.zh or ""
            row.texts_en = proposed.en or old.en or ""
            row.present_en = old.en or ""
            row.translation_fits = bool(old.en) and proposed.en == old.en
        return row

    def rule_values_of(self, change: RuleChange) -> RuleValues:
        """Return the row for a saved rule. An article's rule is asked about again, unless the author has changed it."""
        rule = self.rules.get(change.key)
        if rule is None or rule.given_by != "text":
            return RuleValues.of(change.key, change.value)
        if change.value == rule.value:
            return RuleValues(change.key)
        return replace(RuleValues.of(change.key, change.value), decision=CHANGES)

    def add_provision(self, id: str, how: str) -> str | None:
        """Add a form row that changes provision ``id`` or inserts a new one, and update the rows of the affected rules.

        ``how`` is ``replace``, ``repeal``, ``after`` or ``inside``. Return the row's id, or None if the provision is
        unknown or repealed.
        """
        present = self.provisions.get(id)
        if present is None or present.is_repealed:
            return None

        if how in ("after", "inside"):
            new_id, parent = self._insertion_point(present, is_inside=how == "inside")
            row = ChangeValues("insert", new_id, parent)
        else:
            row = self.values_of(
                ProposedTextChange(kind="repeal" if how == "repeal" else "replace", id=id)
            )

        # A new provision has the id of an existing one if an amendment has taken a number that the draft cites.
        rivals = (change for change in self.changes if change.kind != "insert")
        existing = next((change for change in rivals if change.id == row.id), None)
        if existing is None:
            self.changes.append(row)
        elif existing.kind != row.kind:
            self.changes[self.changes.index(existing)] = row
        self._match_rules()
        return row.id

    def add_clause(self, annex: str) -> str | None:
        """Add an item to an annex that this amendment inserts, and return its id."""
        if all(row.id != annex for row in self.changes):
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
        self._include_rule(rule)
        return key

    def predecessor(self, id: str) -> Provision | None:
        """Return the existing provision that a new one follows, or None if it is the first of its series."""
        new = ProvisionPosition.of(id)
        earlier = [
            position
            for position in map(ProvisionPosition.of, self.provisions)
            if position.series == new.series and position < new
        ]
        return self.provisions[max(earlier).id] if earlier else None

    def items_of(self, id: str) -> list[Provision]:
        """Return the items of a provision that are in force, at all depths."""
        return [
            provision
            for provision in self.provisions.values()
            if provision.kind == "item"
            and provision.id.startswith(f"{id}_")
            and not provision.is_repealed
        ]

    def next_id(self, series: str) -> str:
        """Return the id after the highest number in ``series``, counting new provisions but not unnumbered ones."""
        numbers = (
            position.number for position in self._used_positions() if position.series == series
        )
        highest = max((number for number in numbers if number < UNNUMBERED_START), default=0)
        return ProvisionPosition(series, highest + 1).id

    def _needs_ballot(self, rule: RulebookRule) -> bool:
        article = self.provisions.get(f"art_{rule.article}")
        has_article = article is not None and not article.is_repealed
        return rule.given_by == "members" or (rule.given_by == "text" and has_article)

    def _drop_orphans(self) -> None:
        """Drop the new provisions whose parent is neither in the text nor among the rows."""
        known_series = {*self.provisions, *(row.id for row in self.changes), ANNEXES, "art", "ch"}
        self.changes = [
            row
            for row in self.changes
            if row.kind != "insert" or ProvisionPosition.of(row.id).series in known_series
        ]

    def _insertion_point(self, present: Provision, *, is_inside: bool) -> tuple[str, str]:
        """Return the id and the parent for a new provision after ``present``, or at its end if ``is_inside``.

        The parent is empty unless the new provision comes first in a chapter or section.
        """
        if present.kind in ("chapter", "section"):
            # Articles are numbered across chapters, so the new id follows the nearest preceding article.
            ids_in_order = list(self.provisions)
            descendants = [id for id in ids_in_order if present.id in self._ancestors(id)]
            end = ids_in_order.index(descendants[-1] if is_inside and descendants else present.id)
            articles_backwards = (
                id for id in ids_in_order[end::-1] if self.provisions[id].kind == "article"
            )
            previous_article = next(articles_backwards, "art_1")
            parent = "" if previous_article in descendants else present.id
            return self._id_after(previous_article), parent

        if not is_inside:
            return self._id_after(present.id), ""

        # An item without items of its own gets a sibling instead of a child.
        has_items = any(provision.parent == present.id for provision in self.provisions.values())
        sibling_of = present.parent if present.kind == "item" and not has_items else None
        return self.next_id(sibling_of or present.id), ""

    def _id_after(self, id: str) -> str:
        """Return a free id for a new provision after ``id``.

        Article 9 is followed by 9-1, and the last article by the next whole number.
        """
        series, number, _insertion = ProvisionPosition.of(id)
        siblings = (
            position.number
            for position in map(ProvisionPosition.of, self.provisions)
            if position.series == series
        )
        # Unnumbered provisions have ids from ``UNNUMBERED_START`` on, and do not count.
        is_last_numbered = number < UNNUMBERED_START and not any(
            number < sibling < UNNUMBERED_START for sibling in siblings
        )
        if is_last_numbered:
            return self.next_id(series)

        taken = (
            position.insertion
            for position in self._used_positions()
            if (position.series, position.number) == (series, number)
        )
        return ProvisionPosition(series, number, max(taken, default=0) + 1).id

    def _used_positions(self) -> Iterator[ProvisionPosition]:
        return map(ProvisionPosition.of, (*self.provisions, *(row.id for row in self.changes)))

    def _ancestors(self, id: str) -> Iterator[str]:
        while id in self.provisions:
            parent = self.provisions[id].parent
            if not parent:
                return
            yield parent
            id = parent

    def _match_rules(self) -> None:
        """Include the rules of exactly those articles that change, as the API requires."""
        for rule in self.rules.values():
            if rule.given_by == "text" and self._changes_article_of(rule):
                self._include_rule(rule)
            elif rule.given_by == "text":
                self.rule_changes = [row for row in self.rule_changes if row.key != rule.key]

    def _changes_article_of(self, rule: RulebookRule) -> bool:
        """Return whether a row changes the article that states ``rule``, or repeals its chapter or section."""
        article = f"art_{rule.article}"
        repealed = {row.id for row in self.changes if row.kind == "repeal"}
        is_changed = any(is_within(row.id, article) for row in self.changes)
        return is_changed or not repealed.isdisjoint(self._ancestors(article))

    def _include_rule(self, rule: RulebookRule) -> None:
        if all(row.key != rule.key for row in self.rule_changes):
            self.rule_changes.append(
                self.rule_values_of(RuleChange(key=rule.key, value=rule.value))
            )
