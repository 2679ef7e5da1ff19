"""Use cases for importing the published text of the convention and editing its translation."""

import asyncio
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date

from services.amendments.convention import store as convention
from services.amendments.convention.domain.headings import Headings, ProvisionKind
from services.amendments.convention.domain.house_rules import (
    changed_keys,
    changes_of_import,
    earliest_effective_date,
    with_two_person_approval,
)
from services.amendments.convention.domain.provision import Translation, Wording, is_valid_wording
from services.amendments.convention.domain.rules import (
    ALL_ENTRIES,
    OBSERVE_HOLIDAYS,
    SetRule,
    apply_rule_changes,
    entries_for_text,
)
from services.amendments.convention.domain.version import Version, check_import_dates
from services.amendments.convention.errors import (
    DatesOutOfOrder,
    EffectiveDateMissing,
    ProvisionUnknown,
)
from services.amendments.convention.usecases import (
    notify_rule_changes,
    publish_rulebook,
    publish_version,
    require_rule_approval,
)
from services.amendments.founding import store as founding_store
from services.amendments.founding.domain.founding import Founding
from services.amendments.founding.usecases import reset_signatures_if_changed
from services.amendments.text_import.domain.shares import has_other_share, share_sentences
from services.amendments.text_import.domain.text import PublishedText, read_published_text
from services.amendments.text_import.errors import (
    ConventionInUse,
    MajorityNotStated,
    TranslationNotPossible,
)
from services.amendments.text_import.store import (
    interpreted_rules,
    is_text_in_use,
    set_text_applied,
)
from shared.contracts.amendments import ConventionTranslated
from shared.db.transaction import Transaction
from shared.kernel.actor import Subject
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Rulebook, RuleDefinition, Sector
from shared.kernel.switches import HOLIDAYS_RULE
from shared.kernel.text import Text
from shared.stores.roster.roster import highest_version
from shared.stores.rulebook.rulebooks import newest_rulebook, rulebook_in_force


@dataclass(frozen=True, slots=True)
class TextImport:
    """The input of a text import: the published text and the settings of its convention.

    - ``rules``: the rules that differ from the reference rulebook.
    - ``articles``: the article on which each rule is based, by rule key.
    - ``states_rules``: whether the text states exactly the rules in ``articles`` (see ``entries_for_text``).
    - ``sectors``: the industry sectors. If empty, those of the reference rulebook are used.
    - ``awaits_founding``: whether the initiating units still have to sign the text, which then has no dates yet
      (Art. 26).
    """

    text: str
    titles: Wording
    headings: Headings
    rules: Sequence[SetRule]
    articles: Mapping[str, str]
    sectors: Sequence[Sector]
    valid_on: date | None
    in_force_on: date | None
    awaits_founding: bool
    states_rules: bool


@dataclass(frozen=True, slots=True)
class TextImportResult:
    """The result of importing a convention text, or of a dry run.

    ``unfounded`` lists the rules that cite no article of the imported text.
    """

    version: Version
    published: PublishedText
    unfounded: Sequence[RuleDefinition]
    can_be_imported: bool
    share_sentences: Sequence[str]


async def import_text(tx: Transaction, source: TextImport, *, dry_run: bool) -> TextImportResult:
    """Import a published text as version 1 of the convention, and publish its rules. ``dry_run`` only validates.

    The import can be repeated until all initiating units have signed the text, or a case result, a proposal or an
    interpretation refers to it. Raises PublishedTextUnreadable, ConventionInUse, DatesOutOfOrder,
    EffectiveDateMissing and MajorityNotStated.
    """
    await convention.lock_convention(tx)
    founding = await founding_store.find_founding(tx)
    can_be_imported = await _is_replaceable(tx, founding, source)
    if not (can_be_imported or dry_run):
        raise ConventionInUse
    # A text that the founding members have yet to sign cannot have dates.
    if source.awaits_founding and (source.valid_on or source.in_force_on):
        raise DatesOutOfOrder
    check_import_dates(source.valid_on, source.in_force_on)

    published = await asyncio.to_thread(
        read_published_text, source.text, source.titles, source.headings
    )
    shares = await asyncio.to_thread(share_sentences, published.text)
    states_majority = any(rule.key == "amendment.adoption" for rule in source.rules)
    if not (dry_run or states_majority) and has_other_share(shares):
        raise MajorityNotStated

    newest = await newest_rulebook(tx)
    # Keep the rule values that interpretations have set, unless the import overrides them.
    source = await _with_house_rules(tx, source, newest)
    article_numbers = {article.number for article in published.text.of_kind(ProvisionKind.ARTICLE)}
    rulebook = _build_rulebook(source, newest, article_numbers)

    valid_on = source.valid_on or source.in_force_on
    in_force_on = source.in_force_on or valid_on
    if not (in_force_on or source.awaits_founding or dry_run):
        raise EffectiveDateMissing
    version = Version(
        number=1,
        text=published.text,
        rulebook_version=rulebook.version,
        valid_on=valid_on,
        in_force_on=in_force_on,
        changed=tuple(published.text.by_id),
    )

    rules_without_article = [
        replace(entry, article=source.articles.get(key, entry.article))
        for key, entry in REFERENCE_RULEBOOK.entries.items()
        if not rulebook.entries[key].article
    ]
    imported = TextImportResult(version, published, rules_without_article, can_be_imported, shares)
    if dry_run:
        return imported

    version = await _with_import_time(tx, version)
    if founding is not None:
        await reset_signatures_if_changed(tx, founding, version, rulebook)
    has_members = bool(await highest_version(tx))
    if has_members:
        await _publish_rulebook_with_approval(tx, version, newest, rulebook)
    else:
        await publish_rulebook(tx, rulebook, tx.today)

    if in_force_on is None:
        await convention.save_version(tx, version)
    else:
        await publish_version(tx, version, "import")
    return imported


async def _with_import_time(tx: Transaction, version: Version) -> Version:
    """Set the time of the import, unless it repeats the stored text. Papers that were issued earlier get a note."""
    stored = next(iter(await convention.all_versions(tx)), None)
    if stored and stored.text == version.text:
        return replace(version, imported_at=stored.imported_at)
    return replace(version, imported_at=tx.now)


async def _publish_rulebook_with_approval(
    tx: Transaction, version: Version, newest: Rulebook, rulebook: Rulebook
) -> None:
    """Publish the rulebook of an import when members already exist, and notify them of changed rules.

    Replacing the text or changing rules or sectors then requires a second officer's approval. Observing public holidays
    does not, because it is the default. The imported rules take effect immediately. Only switching off two-person
    approval is delayed, as a separate rulebook version.
    """
    replaced_version = next(iter(await convention.all_versions(tx)), None)
    effective_on = earliest_effective_date(await rulebook_in_force(tx), rulebook, tx.today)
    chosen_keys = set(changed_keys(newest, rulebook))
    if rulebook.countries:
        chosen_keys.discard(HOLIDAYS_RULE)
    if replaced_version or chosen_keys or rulebook.sectors != newest.sectors:
        title = Text("导入公约文本", "Import the text of the convention")
        changes = changes_of_import(replaced_version, version, newest, rulebook)
        # This returns even without approval. The route then rolls back, and runs the import again once approved.
        await require_rule_approval(tx, title, newest, rulebook, effective_on, *changes)

    if rulebook is newest and effective_on > tx.today:
        return  # this rulebook is already scheduled
    immediate = rulebook if effective_on == tx.today else with_two_person_approval(rulebook)
    await publish_rulebook(tx, immediate, tx.today)
    await notify_rule_changes(tx, newest, immediate, tx.today)

    if immediate is not rulebook:
        delayed = Rulebook(rulebook.version + 1, tuple(rulebook.entries.values()), rulebook.sectors)
        await publish_rulebook(tx, delayed, effective_on)
        await notify_rule_changes(tx, immediate, delayed, effective_on)


async def _is_replaceable(tx: Transaction, founding: Founding | None, source: TextImport) -> bool:
    """Check whether an import may replace the text: it is not in use, and a founding that has begun can continue."""
    is_founded = founding is not None and (not source.awaits_founding or not founding.unsigned)
    return not (is_founded or await is_text_in_use(tx))


async def _with_house_rules(tx: Transaction, source: TextImport, newest: Rulebook) -> TextImport:
    """Return ``source`` with the current values of the house rules that interpretations have set.

    Interpretations survive a re-import, so their rules do too, unless ``source`` sets them explicitly. Public holidays
    are observed, unless the association has decided otherwise.
    """
    explicit_keys = {rule.key for rule in source.rules}
    retained = [key for key in await interpreted_rules(tx) if key not in explicit_keys]
    rules = [*source.rules, *(SetRule(key, newest.entries[key].value) for key in retained)]

    is_set = any(rule.key == HOLIDAYS_RULE for rule in rules)
    has_opted_out = not newest.countries and await convention.keeps_holidays_off(tx)
    if not (is_set or has_opted_out):
        rules.append(OBSERVE_HOLIDAYS)
    return replace(source, rules=rules)


async def mark_text_in_use(tx: Transaction) -> None:
    """Record that a member has been judged under the convention text, so that no import can replace the text."""
    await convention.lock_convention(tx)
    await set_text_applied(tx)


def _build_rulebook(source: TextImport, newest: Rulebook, articles: Collection[str]) -> Rulebook:
    """Build the next rulebook version from the reference rulebook and the rules and sectors of an import.

    An import without sectors keeps those of ``newest``. Returns ``newest`` if the content would be the same.
    """
    base_entries = entries_for_text(
        REFERENCE_RULEBOOK, source.articles, articles, are_stated=source.states_rules
    )
    changed = apply_rule_changes(Rulebook(1, base_entries), source.rules, ALL_ENTRIES)
    entries = tuple(changed.entries.values())
    sectors = tuple(source.sectors) or newest.sectors

    rulebook = Rulebook(newest.version + 1, entries, sectors)
    is_same = (rulebook.entries, rulebook.sectors) == (newest.entries, newest.sectors)
    return newest if is_same else rulebook


async def translate(
    tx: Transaction, provision_id: str, text: str, reasons: str, by: Subject
) -> Translation:
    """Change the English translation of a provision, in all versions in which it has the same Chinese text.

    No ballot is needed, because the translation is not legally binding. An outdated translation that is still correct
    can be confirmed by submitting it unchanged. Raises ProvisionUnknown and TranslationNotPossible.
    """
    locked_convention = await convention.lock_convention(tx)
    latest = await convention.get_latest_version(tx)
    provision = latest.text.get(provision_id)
    if provision.is_repealed:
        raise ProvisionUnknown
    old_text = provision.display_texts["en"]
    if not is_valid_wording(text, provision.kind) or text == provision.texts.get("en"):
        raise TranslationNotPossible

    translated_versions = [
        _with_translation(version, provision_id, text)
        for version in await convention.all_versions(tx)
        if provision_id in version.text.by_id
        and version.text.get(provision_id).legal_content == provision.legal_content
    ]
    await convention.save_version(tx, *translated_versions)

    number = await convention.last_translation_number(tx) + 1
    translation = Translation(
        number=number,
        provision_id=provision_id,
        before=old_text,
        after=text,
        reasons=reasons,
        translated_by=by,
        translated_at=tx.now,
    )
    await convention.save_translation(tx, translation)

    await tx.publish(
        ConventionTranslated(
            convention_id=locked_convention.id, number=number, provision=provision_id
        )
    )
    return translation


def _with_translation(version: Version, provision_id: str, text: str) -> Version:
    provisions = tuple(
        provision.with_texts({**provision.texts, "en": text})
        if provision.id == provision_id
        else provision
        for provision in version.text.provisions
    )
    return replace(version, text=replace(version.text, provisions=provisions))
