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
    WEBHOOK = "webhook"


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
    AUTHORSHIP = "authorship"
    SHARED_ADDRESS = "shared_address"
    PERSON_UNKNOWN = "person_unknown"


RETENTION_EXPLANATIONS: Mapping[KeptBecause, Text] = {
    KeptBecause.IN_USE: Text(
        "该信息仍在使用，保留至申请办结、授权终止或单位更换联系方式，届时可再次请求删除。",
        "This data is still in use. We keep it until the application or authorization ends, or the organization changes its contact details. You can ask again then.",
    ),
    KeptBecause.AFTER_EXIT: Text(
        "该单位已退出，但协会仍需与其联系。保留至所示日期；届时仍有未办结的案件、意见或咨询的，保留至办结。已请求删除的，到期后自动删除。",
        "The organization has left, but the association may still need to contact it. We keep this data until the date shown, or longer if a case or question is still open. If you have asked us to delete it, it is then deleted automatically.",
    ),
    KeptBecause.OPEN_MATTER: Text(
        "该单位有未办结的案件、意见或咨询，答复须发往此地址。保留至全部办结后30日。已请求删除的，到期后自动删除。",
        "Answers to the organization's open cases or questions are sent to this address. We keep it until 30 days after the last one is closed. If you have asked us to delete it, it is then deleted automatically.",
    ),
    KeptBecause.MEMBERSHIP: Text(
        "该申请及其附件是该单位取得成员资格的依据，保留至协会设定的申请保存期限届满。该单位退出后，可再次请求删除。",
        "This application and its attachments are the basis of the organization's membership. We keep them until the association’s retention period for applications ends. You can ask again once the organization has left.",
    ),
    KeptBecause.RECORD: Text(
        "用于证明代表权限、办理经过和所作决定，作为档案长期保存，不设删除日期。",
        "This data shows who was authorized to act, who did what, and what was decided. It is part of the permanent record.",
    ),
    KeptBecause.DELIVERY: Text(
        "用于核实邮件是否送达，最后一次发送90日后自动删除，协会另设期限的除外。",
        "This data shows whether an e-mail was delivered. It is deleted 90 days after the last attempt, unless the association has set a different period.",
    ),
    KeptBecause.RECOVERY: Text(
        "用于故障后恢复数据。删除前生成的备份保留至到期，通常为一个月；恢复备份时，系统会再次删除该信息。",
        "Backups are used to recover from a failure. Those made before the deletion are kept until they expire, usually after a month. If one is restored, your data is deleted again.",
    ),
    KeptBecause.REPAIR: Text(
        "仅在系统发生故障时产生，用于补办未完成的处理，保留至系统管理员重新处理或清除。",
        "These records exist only after a system failure, and are needed to finish the interrupted work. They are kept until the system administrator retries or discards them.",
    ),
    KeptBecause.NOT_SHOWN: Text(
        "会籍管理员无权查看此类信息，本答复未予列出；如有，随协会档案保存。您可登录后在“我的个人信息”中查看；无法登录的，可请协会的案件专员和秘书处另行答复。",
        "Registrars are not allowed to see this data, so it is not listed here. Any such data is kept with the association's records. Sign in and open “My data”, or ask the association for a separate answer from its case officers and secretaries.",
    ),
    KeptBecause.AUTHORSHIP: Text(
        "用于向单位显示推送地址由谁设置，并在您的授权终止时停用该地址。保留至该地址被修改或删除，或者您作为授权代表的姓名被删除。",
        "This data shows the organization who set a webhook's address, and stops the webhook when your authorization ends. We keep it until the address is changed or deleted, or your name as a representative is deleted.",
    ),
    KeptBecause.SHARED_ADDRESS: Text(
        "其他联系人也使用过该邮箱，查找其信息须凭此地址。保留至其他联系人的信息删除。",
        "Another contact person has also used this mailbox, and their data is found by its address. We keep it until their data is deleted.",
    ),
    KeptBecause.PERSON_UNKNOWN: Text(
        "该邮箱曾由多名联系人使用，因此未列出姓名和电话。提出删除请求后，由会籍管理员核实其中哪些属于本人。",
        "Several contact persons have used this mailbox, so names and phone numbers are not listed. In a deletion request, a registrar verifies which of them are yours.",
    ),
}


@dataclass(frozen=True, slots=True)
class PersonalDataFinding:
    """An occurrence of a person's data in one record.

    ``path`` is the record's path under ``/v1``. ``kept_because`` is the reason for retaining the data, or None if it
    need not be retained. ``fields`` says which contact details are meant, also after ``values`` has been emptied.
    """

    kind: PlaceKind
    path: str | None = None
    unit_zh: str | None = None
    unit_en: str | None = None
    values: Mapping[str, str] = field(default_factory=dict)
    kept_because: KeptBecause | None = KeptBecause.RECORD
    kept_until: date | None = None
    fields: tuple[str, ...] = ()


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
    field: str = ""


RETENTION_GRACE_PERIOD = timedelta(days=10)
"""The grace period during which a new or shortened retention period deletes nothing.

Not even restoring a backup undoes a deletion, so there must be time to notice a mistake.
"""
