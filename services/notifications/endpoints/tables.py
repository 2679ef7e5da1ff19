"""Tables for endpoints and their secrets."""

from sqlalchemy import (
    ARRAY,
    CheckConstraint,
    Column,
    ForeignKey,
    Index,
    Integer,
    LargeBinary,
    String,
    Table,
    Text,
    text,
)

from services.notifications.endpoints.domain.endpoint import AuthorKind, Check, DisabledReason
from services.notifications.endpoints.domain.lifecycle import EndpointStatus
from services.notifications.notices.tables import metadata
from shared.db.base import EnumText, IdText, Instant, SubjectText

webhook_endpoints = Table(
    "webhook_endpoints",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("member_id", IdText, nullable=False, index=True),
    Column("url", Text, nullable=False),
    Column("description", Text, nullable=False),
    Column("event_types", ARRAY(String(120), as_tuple=True), nullable=False),
    Column("status", EnumText(EndpointStatus), nullable=False),
    Column("version", Integer, nullable=False),
    Column("challenge", String(64)),
    Column("ownership_check", EnumText(Check)),
    Column("verified_at", Instant),
    Column("entitled_since", Instant),
    Column("disabled_reason", EnumText(DisabledReason)),
    Column("recovering_after", IdText),
    Column("created_at", Instant, nullable=False),
    Column("updated_at", Instant, nullable=False),
    Column("author", SubjectText, index=True),
    Column("stopped_at", Instant),
    Column("url_set_by", EnumText(AuthorKind)),
    Column("erased_author_scopes", ARRAY(String(40))),
    CheckConstraint("(status = 'active') <= (verified_at IS NOT NULL)", name="active_is_verified"),
    CheckConstraint(
        "(verified_at IS NOT NULL) <= (entitled_since IS NOT NULL)", name="verified_is_entitled"
    ),
    CheckConstraint(
        "(status = 'disabled') = (disabled_reason IS NOT NULL)", name="disabled_has_reason"
    ),
    CheckConstraint("(challenge IS NULL) = (ownership_check IS NULL)", name="challenge_is_checked"),
    comment="An endpoint with a mailto URL is the contact address of the member in the register.",
)
Index("ix_webhook_endpoints_url", webhook_endpoints.c.url, postgresql_using="hash")
Index(
    "ix_webhook_endpoints_recovering",
    webhook_endpoints.c.recovering_after,
    postgresql_where=webhook_endpoints.c.recovering_after.is_not(None),
)
Index(
    "uq_webhook_endpoints_mail",
    webhook_endpoints.c.member_id,
    unique=True,
    postgresql_where=text("url LIKE 'mailto:%'"),
)

webhook_secrets = Table(
    "webhook_secrets",
    metadata,
    Column(
        "endpoint_id",
        IdText,
        ForeignKey("webhook_endpoints.id", ondelete="CASCADE"),
        primary_key=True,
    ),
    Column("place", Integer, primary_key=True),
    Column("sealed", LargeBinary, nullable=False),
    Column("until", Instant),
    comment="Encrypted secrets. Place 0 is the current one. A replaced one expires at until (machine time).",
)
