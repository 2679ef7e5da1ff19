"""What the second officer and the members read of rules that the organ changes, and from when on these can apply."""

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
"""Members hear so long before that one officer will be enough."""

MOST_REWORDED = 50
"""Beyond so many differences it is another text, which the second officer reads whole."""


def changed_keys(before: Rulebook, after: Rulebook) -> list[str]:
    """The rules that have another value."""
    return [key for key, new in after.entries.items() if new.value != before.entries[key].value]


def changes_between(before: Rulebook, after: Rulebook) -> tuple[Change, ...]:
    """These rules with their old and new values."""
    return tuple(
        Change(key, _shown(before, key), _shown(after, key)) for key in changed_keys(before, after)
    )


def changes_of_import(
    replaced: Version | None, version: Version, before: Rulebook, after: Rulebook
) -> list[Change]:
    """What an import changes besides rules. The digest stands for the words."""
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
    """The provisions whose binding words differ. Nobody finds one changed word by reading a whole text."""
    old, new = ({p.id: p.law[0] for p in one.text.provisions} for one in (replaced, version))
    differing = [id for id in {**new, **old} if old.get(id) != new.get(id)]
    for id in differing if len(differing) <= MOST_REWORDED else ():
        text = version.text if id in new else replaced.text
        holders = [p for p in text.provisions if is_within(id, p.id)]
        name = " ".join(text.label(p, text.binding) for p in holders).strip() or "–"
        yield Change(Text(name, name), old.get(id), new.get(id))


def with_rule_of_two(rulebook: Rulebook) -> Rulebook:
    """The same version, in which a second officer must still agree."""
    kept = replace(rulebook.entries[RULE_OF_TWO], value=REFERENCE_RULEBOOK.ratio(RULE_OF_TWO))
    entries = {**rulebook.entries, RULE_OF_TWO: kept}
    return Rulebook(rulebook.version, tuple(entries.values()), rulebook.sectors)


def ends_rule_of_two(before: Rulebook, after: Rulebook) -> bool:
    """True if one officer is enough afterwards, and was not before."""
    return before.has_four_eyes and not after.has_four_eyes


def first_day(in_force: Rulebook, after: Rulebook, today: date) -> date:
    """From when on ``after`` can apply.

    It is compared with the rules in force, not with the newest. A version contains all before it, so any change during the ten
    days would otherwise cut them short.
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
