"""The names and values of the rules of procedure, as pages show them."""

from services.portal.client.lookups import Ratio, Term
from services.portal.client.models import Text
from services.portal.web.i18n import _, localized, ngettext, pgettext
from shared.kernel.rule_names import RULE_NAMES
from shared.kernel.rulebook import RETENTION_PREFIX
from shared.kernel.switches import is_on, is_switch


def rule_name(key: str) -> str:
    zh, en = RULE_NAMES.get(key, (key, key))
    return localized(Text(zh=zh, en=en))


def describe_rule(key: str, value: Ratio | Term) -> str:
    """Describe a rule's value in words: a switch, a ratio or a period."""
    if is_switch(key):
        return pgettext("switch", "on") if is_on(key, value) else pgettext("switch", "off")
    if isinstance(value, Ratio):
        return _describe_ratio(key, value)
    if key.startswith(RETENTION_PREFIX) and not (value.months or value.days):
        return _("not set")

    months = ngettext("%(num)d month", "%(num)d months", value.months)
    days = ngettext("%(num)d day", "%(num)d days", value.days)
    if value.months and value.days:
        return _("%(months)s and %(days)s", months=months, days=days)
    return months if value.months else days


def _describe_ratio(key: str, ratio: Ratio) -> str:
    share = f"{ratio.numerator}/{ratio.denominator}"
    if key.endswith("_share"):
        return _("after %(share)s of the period", share=share)
    if ratio.inclusive:
        return _("at least %(share)s of all members", share=share)
    if ratio.numerator:
        return _("more than %(share)s of all members", share=share)
    return _("one member is enough")
