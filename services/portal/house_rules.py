"""The rules in words, and the interpretation that the short form for one house rule stands for."""

from collections.abc import Mapping
from typing import Any

from shared.kernel.rule_names import RULE_NAMES
from shared.kernel.rulebook import HOLIDAYS_PREFIX, RETENTION_PREFIX
from shared.kernel.text import Text

KEY, VALUE = "rule_changes.0.key", "rule_changes.0.value."
SHORT_FORM = "house_rule"
"""The field that tells the short form from that of any other interpretation."""

TOPICS: Mapping[Text, tuple[str, ...]] = {
    Text("协会的工作", "The work of the association"): ("organ", "holidays", "circular", "inbox"),
    Text("加入和退出", "Joining and leaving"): ("application", "withdrawal", "ending", "bulletin"),
    Text("个人信息的保存期限", "How long personal data are kept"): ("keeping",),
    Text("争议", "Disputes"): ("dispute",),
    Text("违约案件和检查", "Cases and inspections"): ("violation", "case", "inspection"),
    Text("提案与表决", "Proposals and ballots"): (
        *("amendment", "annex", "proposal", "ballot", "promulgation", "founding"),
    ),
}
"""The headings of the page, and how the keys of their rules begin."""

_YES, _NO = Text("是", "yes"), Text("否", "no")


def by_topic(rulebook: Mapping[str, Any]) -> list[tuple[Text, list[Any]]]:
    """The rules under each heading."""
    return [
        (title, [e for one in own for e in rulebook["entries"] if e["key"].startswith(f"{one}.")])
        for title, own in TOPICS.items()
    ]


def rule_value(key: str, value: Mapping[str, Any]) -> Text:
    """The value of a rule as people say it. Two rules are switches, though they are kept as numbers."""
    if "denominator" not in value:
        return _term_value(key, value.get("months", 0), value.get("days", 0))
    top, bottom = value.get("numerator", 0), value["denominator"]
    is_inclusive = value.get("inclusive", True)
    if key == "organ.four_eyes":
        return _YES if 2 * top > bottom or (2 * top == bottom and not is_inclusive) else _NO
    if key.endswith("_share"):
        return Text(f"期限过去{top}/{bottom}时", f"after {top}/{bottom} of the term")
    if not top and not is_inclusive:
        return Text("一家成员单位即可", "one member is enough")
    zh, en = ("不少于", "at least") if is_inclusive else ("超过", "more than")
    return Text(f"{zh}成员单位的{top}/{bottom}", f"{en} {top}/{bottom} of the members")


def _term_value(key: str, months: int, days: int) -> Text:
    if key.startswith(HOLIDAYS_PREFIX):
        return _YES if months or days else _NO
    if key.startswith(RETENTION_PREFIX) and not (months or days):
        return Text("未设定", "not set")
    parts = [(months, "个月", "month")] if months else []
    parts += [(days, "日", "day")] if days or not months else []
    return Text(
        "".join(f"{count}{zh}" for count, zh, _ in parts),
        " ".join(f"{count} {en}{'' if count == 1 else 's'}" for count, _, en in parts),
    )


def text_of_change(form: Mapping[str, Any]) -> dict[str, str]:
    """The fields with the text of the interpretation, which says what the short form changes."""
    key = str(form.get(KEY, ""))
    typed = {n.removeprefix(VALUE): str(form[n]).strip() for n in form if n.startswith(VALUE)}
    numbers = {n: int(text) for n, text in typed.items() if text.isdecimal() and len(text) < 10}
    name, value = RULE_NAMES.get(key, Text(key, key)), rule_value(key, numbers)
    return {
        "text.zh": f"内部规则“{name.zh}”改为：{value.zh}。",
        "text.en": f"The house rule “{name.en}” becomes: {value.en}.",
    }


def is_short_form(entered: Mapping[str, Any]) -> bool:
    """True if the text of an interpretation is in both languages what the short form writes for its rule."""
    rule = next(iter(entered.get("rule_changes") or ()), None)
    if rule is None:
        return False
    numbers = {f"{VALUE}{name}": one for name, one in (rule.get("value") or {}).items()}
    written = {f"text.{language}": one for language, one in entered["text"].items()}
    return written == text_of_change({KEY: rule.get("key"), **numbers})
