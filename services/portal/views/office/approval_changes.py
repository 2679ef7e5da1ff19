"""Puts the changes and the texts of a request for approval into words."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import date
from difflib import SequenceMatcher
from typing import Literal

from services.portal.client.approvals import Approval, ChangeToApprove, RuleChange, RuleValue
from services.portal.client.models import Text
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, _l, _lp, localized, ngettext, pgettext
from shared.kernel.ids import short_id
from shared.kernel.rule_names import RULE_NAMES
from shared.kernel.rulebook import RETENTION_PREFIX
from shared.kernel.switches import is_on, is_switch

MAX_COMPARED_LENGTH = 3_000
"""Longer texts are shown without highlights, because comparing them takes quadratic time."""

LABELS = {
    "account": _l("Sign-in account"),
    "answer": _lp("approval", "Answer to the member"),
    "articles": _l("Number of articles"),
    "contact_email": _l("Contact e-mail"),
    "ground": _l("Ground for refusal"),
    "in_force_on": _l("Effective date"),
    "legal_name_en": _l("English name"),
    "legal_name_zh": _l("Chinese name"),
    "legal_representative": _l("Legal representative"),
    "legal_representative_subject": _l("Legal representative’s account"),
    "name": _lp("person", "Name"),
    "only_case": _l("Access to one case only"),
    "reasons": _l("Reasons"),
    "representative": _l("Authorized person"),
    "roles": _l("Roles"),
    "scopes": _l("Permissions"),
    "signed_on": _l("Date on the paper"),
    "sectors": _l("Sectors"),
    "tally": _l("Votes at the meeting"),
}
GROUNDS = {
    "not_a_practitioner": _l("The organization is not in this industry"),
    "rules_not_accepted": _l("The organization does not accept the convention’s rules"),
}

_MARK = re.compile(r"(//|#+\+?|\+)\s*")
_WORD = re.compile(r"[A-Za-z0-9]+|.", re.DOTALL)

Passages = list[tuple[str, bool]]
"""The parts of a value, each with whether it is highlighted as changed."""


@dataclass(frozen=True)
class ApprovalChangeRow:
    """One changed value of a request, before and after. A value that is not set has no passages."""

    label: str
    old: Passages
    new: Passages


def change_rows(approval: Approval, formats: Formats) -> list[ApprovalChangeRow]:
    """Return a row for each change, except checksums and unchanged counts, which tell an approver nothing."""
    rows = []
    for change in approval.changes:
        if change.name == "text_digest" or (change.name == "articles" and change.old == change.new):
            continue

        old = _format_value(change, change.old, formats)
        new = _format_value(change, change.new, formats)
        if isinstance(change.name, Text) or change.name in ("answer", "reasons"):
            old_passages, new_passages = highlighted(old, new)
        else:
            old_passages = _unhighlighted(old)
            new_passages = _unhighlighted(new)
        rows.append(ApprovalChangeRow(_label(change.name), old_passages, new_passages))
    return rows


def highlighted(old: str, new: str) -> tuple[Passages, Passages]:
    """Mark the words that differ between two similar texts."""
    if max(len(old), len(new)) > MAX_COMPARED_LENGTH:
        return _unhighlighted(old), _unhighlighted(new)

    old_words = _WORD.findall(old)
    new_words = _WORD.findall(new)
    matcher = SequenceMatcher(None, old_words, new_words, autojunk=False)
    if matcher.ratio() < 0.5:
        return _unhighlighted(old), _unhighlighted(new)

    old_passages = []
    new_passages = []
    for tag, old_start, old_end, new_start, new_end in matcher.get_opcodes():
        is_changed = tag != "equal"
        if old_start < old_end:
            old_passages.append(("".join(old_words[old_start:old_end]), is_changed))
        if new_start < new_end:
            new_passages.append(("".join(new_words[new_start:new_end]), is_changed))
    return old_passages, new_passages


def _unhighlighted(text: str) -> Passages:
    return [(text, False)] if text else []


def _label(name: Text | str) -> str:
    if isinstance(name, Text):
        return localized(name)
    return rule_name(name) if name in RULE_NAMES else str(LABELS.get(name, name))


def _format_value(change: ChangeToApprove, value: Text | str | None, formats: Formats) -> str:
    if not isinstance(value, str):
        return localized(value or Text())
    if change.name == "only_case":
        return _("Case %(reference)s", reference=short_id(value))
    if change.name in ("in_force_on", "signed_on"):
        return formats.day(date.fromisoformat(value))
    return str(GROUNDS.get(value, value)) if change.name == "ground" else value


def changed_rules(approval: Approval) -> list[str]:
    """Name the rules that the request changes. All such requests have the same title."""
    keys = (change.name for change in approval.changes if isinstance(change.name, str))
    return [rule_name(key) for key in keys if key in RULE_NAMES]


def rule_name(key: str) -> str:
    zh, en = RULE_NAMES.get(key, (key, key))
    return localized(Text(zh=zh, en=en))


def rule_value(rule: RuleChange) -> str:
    """Describe a rule's new value."""
    value = rule.value
    if is_switch(rule.key):
        return pgettext("switch", "on") if is_on(rule.key, value) else pgettext("switch", "off")

    if value.denominator is not None:
        share = f"{value.numerator}/{value.denominator}"
        if value.inclusive:
            return _("at least %(share)s", share=share)
        return _("more than %(share)s", share=share)

    if rule.key.startswith(RETENTION_PREFIX) and not (value.months or value.days):
        return _("not set")
    return _period(value)


def _period(value: RuleValue) -> str:
    months = ngettext("%(num)d month", "%(num)d months", value.months)
    days = ngettext("%(num)d day", "%(num)d days", value.days)
    if value.months and value.days:
        return _("%(months)s and %(days)s", months=months, days=days)
    return months if value.months else days


def new_retention_rules(approval: Approval) -> list[str]:
    """Return the keys of the retention periods that the request sets."""
    return [
        rule.key
        for rule in (approval.entered.rule_changes if approval.entered else ())
        if rule.key.startswith(RETENTION_PREFIX) and (rule.value.months or rule.value.days)
    ]


def imported_lines(text: str) -> Iterator[tuple[Literal["top", "text", "omitted"], str]]:
    """Yield the style and the words of each line of a convention's text.

    In a marked text, ``#`` starts a provision, ``+`` continues one, and ``//`` leaves a line out.
    """
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    is_marked = any(line.startswith("#") for line in lines)

    for line in lines:
        mark = _MARK.match(line) if is_marked else None
        if mark is None:
            yield "text", line
        elif mark[1] == "//":
            yield "omitted", line[mark.end() :]
        else:
            yield "top" if mark[1] == "#" else "text", line[mark.end() :]
