"""The names and values of the rules of procedure, as pages show them."""

from services.portal.client.lookups import Ratio, Term
from services.portal.client.models import Text
from services.portal.web.i18n import _, localized, ngettext, pgettext
from shared.kernel.rule_names import RULE_NAMES
from shared.kernel.rulebook import HOLIDAYS_PREFIX, RETENTION_PREFIX


def rule_name(key: str) -> str:
    zh, en = RULE_NAMES.get(key, (key, key))
    return localized(Text(zh=zh, en=en))


def describe_rule(key: str, value: Ratio | Term) -> str:
    """Put a value into words. Two-person approval and public holidays are switches that are stored as numbers."""
    if isinstance(value, Ratio):
        return _describe_ratio(key, value)
    if key.startswith(HOLIDAYS_PREFIX):
        return _switch(bool(value.months or value.days))
    if key.startswith(RETENTION_PREFIX) and not (value.months or value.days):
        return _("not set")
    months = ngettext("%(num)d month", "%(num)d months", value.months)
    days = ngettext("%(num)d day", "%(num)d days", value.days)
    if value.months and value.days:
        return _("%(months)s and %(days)s", months=months, days=days)
    return months if value.months else days


def _describe_ratio(key: str, ratio: Ratio) -> str:
    share = f"{ratio.numerator}/{ratio.denominator}"
    if key == "organ.four_eyes":
        excess = 2 * ratio.numerator - ratio.denominator
        return _switch(excess > 0 or (excess == 0 and not ratio.inclusive))
    if key.endswith("_share"):
        return _("after %(share)s of the period", share=share)
    if ratio.inclusive:
        return _("at least %(share)s of all members", share=share)
    if ratio.numerator:
        return _("more than %(share)s of all members", share=share)
    return _("one member is enough")


def _switch(is_on: bool) -> str:
    return pgettext("switch", "on") if is_on else pgettext("switch", "off")
