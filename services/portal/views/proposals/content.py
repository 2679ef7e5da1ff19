"""What the pages of drafts and of proposals share."""

from dataclasses import dataclass

from services.portal.client.amendments.proposals import EffectOnPastBallots, ProposalOrDraft
from services.portal.client.amendments.redlines import ProvisionRedline, Redline
from services.portal.client.models import Text
from services.portal.web.citations import full_labels
from services.portal.web.page import Page
from services.portal.web.rules import describe_rule, rule_name


@dataclass(frozen=True)
class ProposedRule:
    """A rule's value after the change, and before it. ``old_value`` is None if the rulebook cannot be read."""

    name: str
    value: str
    old_value: str | None
    effect: Text | None


@dataclass(frozen=True)
class ProposedChanges:
    """The changes of a draft or proposal. ``labels`` names the provisions of the version that it amends."""

    provisions: list[ProvisionRedline]
    rules: list[ProposedRule]
    labels: dict[str, Text]


async def changes_of(
    page: Page,
    content: ProposalOrDraft,
    redline: Redline | None,
    effect: EffectOnPastBallots | None = None,
) -> ProposedChanges:
    """Describe the changed provisions and rules of a draft or proposal for its page."""
    base = await page.optional(page.site.texts.convention(content.base_version))
    effects = {rule.key: rule.sentence for rule in effect.rules} if effect else {}

    old_values = {}
    if base and content.rule_changes:
        rulebook = await page.optional(page.site.texts.rulebook(base.version.rulebook_version))
        entries = rulebook.entries if rulebook else ()
        old_values = {rule.key: describe_rule(rule.key, rule.value) for rule in entries}

    rules = [
        ProposedRule(
            name=rule_name(rule.key),
            value=describe_rule(rule.key, rule.value),
            old_value=old_values.get(rule.key),
            effect=effects.get(rule.key),
        )
        for rule in content.rule_changes
    ]
    labels = full_labels(base.provisions) if base else {}
    return ProposedChanges(redline.provisions if redline else [], rules, labels)


def can_propose(page: Page) -> bool:
    return page.has_role("secretary") or page.may("vote")


def can_see_conflicts(page: Page) -> bool:
    """Return whether the visitor may see unfinished proposals, which are not public."""
    return can_propose(page) or page.has_role("ballot_officer", "authority")
