"""Chinese and English display names of officers' roles and of the scopes of mandates."""

from collections.abc import Collection

from shared.kernel.actor import Role, Scope
from shared.kernel.text import Text

_ROLE_LABELS = {
    Role.SECRETARY: Text("秘书处工作人员", "secretary"),
    Role.REGISTRAR: Text("会籍管理员", "registrar"),
    Role.BALLOT_OFFICER: Text("表决管理员", "ballot officer"),
    Role.CASE_OFFICER: Text("案件专员", "case officer"),
    Role.MEDIATOR: Text("调解员", "mediator"),
    Role.OPERATOR: Text("系统管理员", "system administrator"),
    Role.AUTHORITY: Text("主管部门", "supervising authority"),
}

_SCOPE_LABELS = {
    Scope.ALL: Text("全部", "all"),
    Scope.CIRCULARS: Text("通知和回执", "circulars and replies"),
    Scope.VOTE: Text("提案表决", "proposals and voting"),
    Scope.CASES: Text("案件和争议", "cases and disputes"),
}


def format_scopes(scopes: Collection[str]) -> Text:
    """Return the display names of ``scopes`` as a comma-separated text in both languages."""
    labels = [label for scope, label in _SCOPE_LABELS.items() if scope in scopes]
    return Text("、".join(label.zh for label in labels), ", ".join(label.en for label in labels))


def format_roles(roles: Collection[str] | None) -> Text | None:
    """Return the display names of ``roles`` as a comma-separated text in both languages, or None if there are none."""
    labels = [label for role, label in _ROLE_LABELS.items() if role in (roles or ())]
    zh = "、".join(label.zh for label in labels)
    en = ", ".join(label.en for label in labels)
    return Text(zh, en) if labels else None
