"""Chinese and English display names of officer roles."""

from collections.abc import Collection

from shared.kernel.actor import Role
from shared.kernel.text import Text

_WORDS = {
    Role.SECRETARY: Text("秘书", "secretary"),
    Role.REGISTRAR: Text("登记员", "registrar"),
    Role.BALLOT_OFFICER: Text("表决官员", "ballot officer"),
    Role.CASE_OFFICER: Text("案件官员", "case officer"),
    Role.MEDIATOR: Text("调解员", "mediator"),
    Role.OPERATOR: Text("运维人员", "operator"),
    Role.AUTHORITY: Text("主管部门", "supervising authority"),
}


def in_words(roles: Collection[str] | None) -> Text | None:
    """Return the display names of ``roles`` as a comma-separated text in both languages, or None if there are none."""
    named = [words for role, words in _WORDS.items() if role in (roles or ())]
    zh, en = "、".join(one.zh for one in named), ", ".join(one.en for one in named)
    return Text(zh, en) if named else None
