"""Summaries and effective dates of the rule changes that the association's office makes without a ballot.

The summaries are shown to the approving officer and to members.
"""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date, timedelta

from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.version import Version
from shared.kernel.pending import Change
from shared.kernel.provisions import is_within
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import HOLIDAYS, REFERENCE_RULEBOOK, RETENTION, Rulebook
from shared.kernel.terms import Term
from shared.kernel.text import Text

RULE_OF_TWO = "organ.four_eyes"
NOTICE = timedelta(days=10)
"""The advance notice that members get before two-person approval is switched off."""

MOST_REWORDED = 50
"""Maximum number of changed provisions to list for the officer who approves an import.

With more changes, the import counts as a different text, which the approver reads in full.
"""


def changed_keys(before: Rulebook, after: Rulebook) -> list[str]:
    """Return the keys of the rules whose values differ between two rulebooks."""
    return [key for key, new in after.entries.items() if new.value != before.entries[key].value]


def changes_between(before: Rulebook, after: Rulebook) -> tuple[Change, ...]:
    """Return the rules that differ between two rulebooks, with their old and new values formatted for display."""
    return tuple(
        Change(key, _shown(before, key), _shown(after, key)) for key in changed_keys(before, after)
    )


def changes_of_import(
    replaced: Version | None, version: Version, before: Rulebook, after: Rulebook
) -> list[Change]:
    """Summarize what a text import changes apart from rules, for the officer who approves it.

    The summary covers the article count, reworded provisions and sectors. The text as a whole is represented by its
    digest.
    """
    found = [
        Change("articles", _articles(replaced) if replaced else None, _articles(version)),
        Change("text_digest", replaced.text.digest if replaced else None, version.text.digest),
    ]
    if replaced:
        found += _reworded(replaced, version)
    if before.sectors != after.sectors:
        found.append(Change("sectors", _sectors(before), _sectors(after)))
    return found


def _reworded(replaced: Version, version: Version) -> Iterator[Change]:
    """Yield the provisions whose binding text differs between two versions, with the old and new wording.

    An approver would not spot a single changed word by reading the whole text. Nothing is yielded if more than
    ``MAX_REWORDED`` provisions differ.
    """
    old, new = ({p.id: p.law[0] for p in one.text.provisions} for one in (replaced, version))
    differing = [id for id in {**new, **old} if old.get(id) != new.get(id)]
    for id in differing if len(differing) <= MOST_REWORDED else ():
        text = version.text if id in new else replaced.text
        holders = [p for p in text.provisions if is_within(id, p.id)]
        name = " ".join(text.label(p, text.binding) for p in holders).strip() or "–"
        yield Change(Text(name, name), old.get(id), new.get(id))


def with_rule_of_two(rulebook: Rulebook) -> Rulebook:
    """Return a copy of the rulebook, with the same version number, in which two-person approval is switched on."""
    kept = replace(rulebook.entries[RULE_OF_TWO], value=REFERENCE_RULEBOOK.ratio(RULE_OF_TWO))
    entries = {**rulebook.entries, RULE_OF_TWO: kept}
    return Rulebook(rulebook.version, tuple(entries.values()), rulebook.sectors)


def ends_rule_of_two(before: Rulebook, after: Rulebook) -> bool:
    """Check whether the change from ``before`` to ``after`` switches off two-person approval."""
    return before.has_four_eyes and not after.has_four_eyes


def first_day(in_force: Rulebook, after: Rulebook, today: date) -> date:
    """Return the earliest date on which the rulebook ``after`` may take effect.

    This is today, or ten days later if ``after`` switches off two-person approval. The comparison is with the rulebook
    in force, not the newest one: each version includes all earlier changes, so any other change during the ten days
    would otherwise shorten the notice period.
    """
    return today + NOTICE if ends_rule_of_two(in_force, after) else today


def _sectors(rulebook: Rulebook) -> Text:
    known = rulebook.sectors
    return Text("、".join(s.name_zh for s in known), ", ".join(s.name_en for s in known))


def _articles(version: Version) -> str:
    return str(len(list(version.text.of_kind(ProvisionKind.ARTICLE))))


def _shown(rulebook: Rulebook, key: str) -> Text:
    value = rulebook.entries[key].value
    if key == RULE_OF_TWO or key.startswith(HOLIDAYS):
        is_on = rulebook.has_four_eyes if key == RULE_OF_TWO else value != Term()
        return Text("是", "yes") if is_on else Text("否", "no")
    if key.startswith(RETENTION) and value == Term():
        return Text("未设定", "not set")
    if isinstance(value, Ratio):
        share = f"{value.numerator}/{value.denominator}"
        zh, en = ("不少于", "at least") if value.inclusive else ("超过", "more than")
        return Text(f"{zh}{share}", f"{en} {share}")
    parts = [(value.months, "个月", "month")] if value.months else []
    parts += [(value.days, "日", "day")] if value.days or not parts else []
    return Text(
        "".join(f"{count}{zh}" for count, zh, _ in parts),
        " ".join(f"{count} {en}{'' if count == 1 else 's'}" for count, _, en in parts),
    )
