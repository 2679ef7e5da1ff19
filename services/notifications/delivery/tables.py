"""Tables for outgoing messages, deliveries, delivery attempts and per-endpoint queues."""

from sqlalchemy import (
    ARRAY,
    JSON,
    Boolean,
    CheckConstraint,
    Column,
    ForeignKey,
    Index,
    Integer,
    Interval,
    LargeBinary,
    String,
    Table,
    Text,
    UniqueConstraint,
    text,
)

from services.notifications.notices.domain.attempt import AttemptOutcome
from services.notifications.notices.domain.lifecycle import DeliveryStatus
from services.notifications.notices.domain.message import VERIFICATION_REQUESTED
from services.notifications.notices.tables import metadata
from shared.db.base import EnumText, IdText, Instant

webhook_messages = Table(
    "webhook_messages",
    metadata,
    Column("id", IdText, primary_key=True),
    Column("type", String(120), nullable=False),
    Column("data", JSON, nullable=False),
    Column("link", String(200), nullable=False),
    Column("is_test", Boolean, nullable=False),
    Column("created_at", Instant, nullable=False),
    Column("notice_id", IdText, ForeignKey("notices.id"), unique=True),
    Column("member_id", IdText),
    Column("endpoint_id", IdText),
    Column("checkpoint", Text),
    Column("expanded_to", IdText),
    Column("is_expanded", Boolean, nullable=False, server_default="false"),
    CheckConstraint(
        "num_nonnulls(notice_id, member_id, endpoint_id) = 1", name="one_kind_of_addressee"
    ),
    comment="One row for each message. Its deliveries are created in the order of endpoint ids, up to expanded_to.",
)
Index(
    "ix_webhook_messages_to_expand",
    webhook_messages.c.id,
    postgresql_where=~webhook_messages.c.is_expanded,
)

Index(
    "ix_webhook_messages_checks",
    webhook_messages.c.data.op("->>")("member_id"),
    webhook_messages.c.created_at,
    postgresql_where=webhook_messages.c.type == VERIFICATION_REQUESTED,
)

webhook_deliveries = Table(
    "webhook_deliveries",
    metadata,
    Column("id", IdText, primary_key=True),
    Column(
        "endpoint_id",
        IdText,
        ForeignKey("webhook_endpoints.id", ondelete="CASCADE"),
        nullable=False,
    ),
    Column("message_id", IdText, ForeignKey("webhook_messages.id"), nullable=False),
    Column("status", EnumText(DeliveryStatus), nullable=False),
    Column("attempts", Integer, nullable=False, server_default="0"),
    Column("failures", Integer, nullable=False, server_default="0"),
    Column("next_attempt_at", Instant),
    Column("created_at", Instant, nullable=False),
    Column("settled_at", Instant),
    CheckConstraint("(status = 'pending') = (next_attempt_at IS NOT NULL)", name="pending_is_due"),
    UniqueConstraint("message_id", "endpoint_id"),
    comment="The times of attempts are machine time.",
)
Index(
    "ix_webhook_deliveries_pending",
    webhook_deliveries.c.endpoint_id,
    webhook_deliveries.c.next_attempt_at,
    postgresql_where=webhook_deliveries.c.status == DeliveryStatus.PENDING,
)
Index(
    "ix_webhook_deliveries_endpoint_id_id",
    webhook_deliveries.c.endpoint_id,
    webhook_deliveries.c.id,
)
Index(
    "ix_webhook_deliveries_failed",
    webhook_deliveries.c.endpoint_id,
    postgresql_where=webhook_deliveries.c.status == DeliveryStatus.FAILED,
)

webhook_attempts = Table(
    "webhook_attempts",
    metadata,
    Column(
        "delivery_id",
        IdText,
        ForeignKey("webhook_deliveries.id", ondelete="CASCADE"),
        primary_key=True,
    ),
    Column("number", Integer, primary_key=True),
    Column("started_at", Instant, nullable=False),
    Column("duration_ms", Integer, nullable=False),
    Column("outcome", EnumText(AttemptOutcome), nullable=False),
    Column("target_url", Text),
    Column("status_code", Integer),
    Column("excerpt", LargeBinary),
    Column("tls_error", Text),
    Column("is_ascii", Boolean),
    comment="The result of each attempt. The excerpt of the response is encrypted.",
)

webhook_queues = Table(
    "webhook_queues",
    metadata,
    Column(
        "endpoint_id",
        IdText,
        ForeignKey("webhook_endpoints.id", ondelete="CASCADE"),
        primary_key=True,
    ),
    Column("due_at", Instant),
    Column("held_until", Instant),
    Column("is_mail", Boolean, nullable=False, server_default="false"),
    Column("is_slow", Boolean, nullable=False, server_default="false"),
    Column("failing_since", Instant),
    Column("refusal", Text),
    Column("epoch", Integer, nullable=False, server_default="0"),
    Column("running", ARRAY(String(64)), nullable=False, server_default=text("'{}'")),
    Column("numbers", ARRAY(Integer), nullable=False, server_default=text("'{}'")),
    Column("failed_at", Instant),
    Column("idle_time", Interval),
    Column("reported_at", Instant),
    comment="due_at: when the endpoint can be leased next, or when its current lease expires."
    " held_until: no requests before then, because the receiver asked for it."
    " failing_since: the first attempt after which none succeeded."
    " refusal: what the mail server said about the latest e-mail, null if it took it.",
)
Index(
    "ix_webhook_queues_due",
    webhook_queues.c.is_mail,
    webhook_queues.c.is_slow,
    webhook_queues.c.due_at,
    postgresql_where=webhook_queues.c.due_at.is_not(None),
)
