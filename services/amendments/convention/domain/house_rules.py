"""Summaries and effective dates of the rule changes that the association's office makes without a ballot.

The summaries are shown to the approving officer and to members.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import date, timedelta

from services.amendments.convention.domain.headings import ProvisionKind
from services.amendments.convention.domain.provision import binding_text
from services.amendments.convention.domain.version import Version
from services.amendments.convention.errors import SectorRepeated
from shared.kernel.names import comparison_key
from shared.kernel.pending import RequestedChange
from shared.kernel.provisions import is_within
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import (
    REFERENCE_RULEBOOK,
    RETENTION_PREFIX,
    Rulebook,
    Sector,
    has_sectors,
)
from shared.kernel.switches import TWO_PERSON_RULE, is_on, is_switch
from shared.kernel.text import Text
from shared.kernel.time_limits import Term

NOTICE_PERIOD = timedelta(days=10)
"""The advance notice that members get before two-person approval is switched off."""

MAX_REWORDED = 50
"""Maximum number of changed provisions to list for the officer who approves an import.

With more changes, the import counts as a different text, which the approver reads in full.
"""


def changed_keys(before: Rulebook, after: Rulebook) -> list[str]:
    """Return the keys of the rules whose values differ between two rulebooks."""
    return [key for key, new in after.entries.items() if new.value != before.entries[key].value]


def changes_between(before: Rulebook, after: Rulebook) -> tuple[RequestedChange, ...]:
    """Return the rules that differ between two rulebooks, with their old and new values formatted for display."""
    return tuple(
        RequestedChange(key, _format_rule_value(before, key), _format_rule_value(after, key))
        for key in changed_keys(before, after)
    )


def changes_of_import(
    replaced: Version | None, version: Version, before: Rulebook, after: Rulebook
) -> list[RequestedChange]:
    """Summarize what a text import changes apart from rules, for the officer who approves it.

    The summary covers the article count, reworded provisions and sectors. The text as a whole is represented by its
    digest.
    """
    changes = [
        RequestedChange(
            "articles", _article_count(replaced) if replaced else None, _article_count(version)
        ),
        RequestedChange(
            "text_digest", replaced.text.digest if replaced else None, version.text.digest
        ),
    ]
    if replaced:
        changes += _reworded(replaced, version)
    return changes + changes_of_sectors(before, after)


def changes_of_sectors(before: Rulebook, after: Rulebook) -> list[RequestedChange]:
    """Return the old and the new list of sectors as one change, or nothing if they are the same."""
    if before.sectors == after.sectors:
        return []
    return [RequestedChange("sectors", _sector_names(before), _sector_names(after))]


def check_distinct(sectors: Sequence[Sector]) -> None:
    """Raise ``SectorRepeated`` if a key or a name, as a member list would give it, could mean two sectors."""
    names: list[str] = []
    for sector in sectors:
        # A set, because one sector's key and names may be the same.
        names += {comparison_key(name) for name in (sector.key, sector.name_zh, sector.name_en)}

    if len(set(names)) < len(names):
        raise SectorRepeated


def _reworded(replaced: Version, version: Version) -> Iterator[RequestedChange]:
    """Yield the provisions whose binding text differs between two versions, with the old and new wording.

    An approver would not spot a single changed word by reading the whole text. Nothing is yielded if more than
    ``MAX_REWORDED`` provisions differ.
    """
    old = _binding_texts_by_id(replaced)
    new = _binding_texts_by_id(version)
    reworded_ids = [id for id in {**new, **old} if old.get(id) != new.get(id)]
    if len(reworded_ids) > MAX_REWORDED:
        return

    for id in reworded_ids:
        text = version.text if id in new else replaced.text
        path = [provision for provision in text.provisions if is_within(id, provision.id)]
        labels = [text.label(provision, text.binding) for provision in path]
        name = " ".join(labels).strip() or "–"
        yield RequestedChange(Text(name, name), old.get(id), new.get(id))


def _binding_texts_by_id(version: Version) -> dict[str, str | None]:
    return {provision.id: binding_text(provision.texts) for provision in version.text.provisions}


def with_two_person_approval(rulebook: Rulebook) -> Rulebook:
    """Return a copy of the rulebook, with the same version number, in which two-person approval is switched on."""
    entry = replace(
        rulebook.entries[TWO_PERSON_RULE], value=REFERENCE_RULEBOOK.ratio(TWO_PERSON_RULE)
    )
    entries = {**rulebook.entries, TWO_PERSON_RULE: entry}
    return Rulebook(rulebook.version, tuple(entries.values()), rulebook.sectors)


def ends_rule_of_two(before: Rulebook, after: Rulebook) -> bool:
    """Check whether the change from ``before`` to ``after`` switches off two-person approval."""
    return before.has_four_eyes and not after.has_four_eyes


def earliest_effective_date(in_force: Rulebook, after: Rulebook, today: date) -> date:
    """Return the earliest date on which the rulebook ``after`` may take effect.

    This is today, or ten days later if ``after`` switches off two-person approval. The comparison is with the rulebook
    in force, not the newest one: each version includes all earlier changes, so any other change during the ten days
    would otherwise shorten the notice period.
    """
    return today + NOTICE_PERIOD if ends_rule_of_two(in_force, after) else today


def _sector_names(rulebook: Rulebook) -> Text:
    sectors = rulebook.sectors
    if not has_sectors(sector.key for sector in sectors):
        return Text("不分行业", "No sectors")
    return Text(
        "、".join(sector.name_zh for sector in sectors),
        ", ".join(sector.name_en for sector in sectors),
    )


def _article_count(version: Version) -> str:
    return str(len(list(version.text.of_kind(ProvisionKind.ARTICLE))))


def _format_rule_value(rulebook: Rulebook, key: str) -> Text:
    """Format a rule's value for display: as on or off, as a share, or as a period in months and days."""
    value = rulebook.entries[key].value
    if is_switch(key):
        return Text("已开启", "on") if is_on(key, value) else Text("未开启", "off")
    if key.startswith(RETENTION_PREFIX) and value == Term():
        return Text("未设定", "not set")

    if isinstance(value, Ratio):
        share = f"{value.numerator}/{value.denominator}"
        zh, en = ("不少于", "at least") if value.inclusive else ("超过", "more than")
        return Text(f"{zh}{share}", f"{en} {share}")

    parts = []
    if value.months:
        parts.append((value.months, "个月", "month"))
    if value.days or not value.months:
        parts.append((value.days, "日", "day"))
    return Text(
        "".join(f"{count}{zh}" for count, zh, _ in parts),
        " ".join(f"{count} {en}{'' if count == 1 else 's'}" for count, _, en in parts),
    )
