"""Types and messages for telling a person where their personal data is stored, why, and for how long."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from enum import StrEnum

from shared.kernel.text import Text


class PlaceKind(StrEnum):
    """The kind of record in which personal data is stored. Only the first four kinds can be deleted."""

    APPLICATION = "application"
    MANDATE = "mandate"
    INVITATION = "invitation"
    CONTACT = "contact"
    ACCOUNT = "account"
    LEGAL_REPRESENTATIVE = "legal_representative"
    OFFICER = "officer"
    FOUNDING = "founding"
    ACT = "act"
    MATTER = "matter"
    LETTER = "letter"
    FREE_TEXT = "free_text"
    BACKUP = "backup"
    SENDER = "sender"
    UNREAD_MESSAGE = "unread_message"
    ELSEWHERE = "elsewhere"


class KeptBecause(StrEnum):
    """The reason why personal data is retained instead of deleted."""

    IN_USE = "in_use"
    AFTER_EXIT = "after_exit"
    OPEN_MATTER = "open_matter"
    MEMBERSHIP = "membership"
    RECORD = "record"
    DELIVERY = "delivery"
    RECOVERY = "recovery"
    REPAIR = "repair"
    NOT_SHOWN = "not_shown"


_K = KeptBecause
RETENTION_EXPLANATIONS: Mapping[KeptBecause, Text] = {
    _K.IN_USE: Text(
        "仍在使用。保留至申请或授权结束，或者单位更换联系方式；届时可再次请求删除。",
        "It is in use. It stays until the application or mandate ends, or the unit enters another contact. Then ask again.",
    ),
    _K.AFTER_EXIT: Text(
        "单位已经退出，但协会仍须能够通知该单位。保留至所示日期；届时如有未结的案件、意见或咨询，保留至办结。已请求删除的，随后自动删除。",
        "The unit has left, but the association must still reach it. It stays until the day shown, and then while a case or question is open. If you have asked, it is then deleted.",
    ),
    _K.OPEN_MATTER: Text(
        "该单位有未结的案件、意见或咨询，答复须寄往此地址。保留至全部办结后30日。已请求删除的，随后自动删除。",
        "Answers in an open case or question of the unit go to this address. It stays until 30 days after the last one has ended. If you have asked, it is then deleted.",
    ),
    _K.MEMBERSHIP: Text(
        "该单位凭此申请及其附件成为成员。保留至协会为申请设定的保存期限届满；单位退出后，可再次请求删除。",
        "The unit is a member by this application and its files. It stays until the association’s term for applications ends. When the unit has left, you can ask again.",
    ),
    _K.RECORD: Text(
        "用以证明谁有权行事、谁做了什么以及作出了什么决定。作为档案长期保存，没有删除日期。",
        "It proves who could act, who did what, and what was decided. It is part of the record, and stays without a last day.",
    ),
    _K.DELIVERY: Text(
        "用以查明邮件是否送达。最后一次投递90日后自动删除，协会另设期限的除外。",
        "It shows whether an e-mail arrived. It is deleted 90 days after the last attempt, unless the association has set another term.",
    ),
    _K.RECOVERY: Text(
        "用于故障后恢复。保留至删除之前所做的备份到期，通常为一个月；恢复备份时会再次删除。",
        "They bring the data back after a fault. Those from before the deletion stay until their last day, usually for a month. If one is restored, the deletion is repeated.",
    ),
    _K.REPAIR: Text(
        "仅在发生故障后才会存在，用以补办未完成的处理。保留至运维人员重新处理或将其丢弃。",
        "There are any only after a fault, and they are needed to repair it. They stay until the operator retries or discards them.",
    ),
    _K.NOT_SHOWN: Text(
        "登记员无权查看，因此本答复不予列出。如有，随协会档案保留。登录后可在“我的个人信息”中查看；无法登录的，请要求协会由案件官员和秘书另行答复。",
        "Registrars must not see these, so this answer does not list them. If there are any, they stay as long as the record. Sign in and open “My data”, or ask the office for an answer from its case officers and secretaries.",
    ),
}


@dataclass(frozen=True, slots=True)
class Finding:
    """An occurrence of a person's data in one record.

    ``path`` is the record's path under ``/v1``. ``kept_because`` is the reason for retaining the data, or None if it
    need not be retained.
    """

    kind: PlaceKind
    path: str | None = None
    unit_zh: str | None = None
    unit_en: str | None = None
    values: Mapping[str, str] = field(default_factory=dict)
    kept_because: KeptBecause | None = KeptBecause.RECORD
    kept_until: date | None = None


@dataclass(frozen=True, slots=True)
class ListedDeletion:
    """An entry in the list of personal data deletions, which are applied again after a backup is restored.

    See ``deploy/backups/deletion_list.py`` for the fields.
    """

    kind: PlaceKind
    id: str
    version: int
    is_promised: bool = False
    entered_at: datetime | None = None


RETENTION_GRACE_PERIOD = timedelta(days=10)
"""The grace period during which a new or shortened retention period deletes nothing.

Not even restoring a backup undoes a deletion, so there must be time to notice a mistake.
"""
