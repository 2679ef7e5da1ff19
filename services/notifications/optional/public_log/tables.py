"""Tables for the public log."""

from sqlalchemy import (
    BigInteger,
    Boolean,
    CheckConstraint,
    Column,
    Identity,
    Index,
    Integer,
    LargeBinary,
    String,
    Table,
    Text,
    text,
)

from services.notifications.notices.tables import metadata
from shared.db.base import Instant

log_entries = Table(
    "log_entries",
    metadata,
    Column("name", Text(collation="C"), primary_key=True),
    Column("digest", String(64, collation="C"), primary_key=True),
    Column("position", BigInteger, Identity(always=True), nullable=False),
    Column("index", BigInteger, unique=True),
    info={"only_changes": ("index",)},
)
Index(
    "ix_log_entries_waiting", log_entries.c.position, postgresql_where=log_entries.c.index.is_(None)
)

log_tiles = Table(
    "log_tiles",
    metadata,
    Column("level", Integer, primary_key=True, autoincrement=False),
    Column("number", BigInteger, primary_key=True, autoincrement=False),
    Column("hashes", LargeBinary, nullable=False),
)

log_keys = Table(
    "log_keys",
    metadata,
    Column("verifier", Text, primary_key=True),
    Column("since", Instant, nullable=False),
    Column("witness_size", BigInteger),
    comment="witness_size: the size that this witness has signed; null for our own keys",
)

_NEXT_SERIES = """
WITH ended AS (
    INSERT INTO log_entries (name, digest)
    SELECT 'log/' || series, encode(sha256(convert_to(checkpoint, 'UTF8')), 'hex')
    FROM log_state WHERE checkpoint <> ''
)
UPDATE log_state SET series = series + 1, checkpoint = '', signed_at = '-infinity'
"""
"""SQL that starts a new series of the public log after a database restore.

Entries made after the backup are lost, so the log continues under a new name. Its first new entry records the hash of
the previous series' checkpoint.
"""

log_state = Table(
    "log_state",
    metadata,
    Column("only", Boolean, primary_key=True, server_default=text("true")),
    Column("series", Integer, nullable=False, server_default="1"),
    Column("size", BigInteger, nullable=False, server_default="0"),
    Column("checkpoint", Text, nullable=False, server_default=""),
    Column("signed_at", Instant, nullable=False, server_default="-infinity"),
    CheckConstraint('"only"', name="one_row"),
    info={"after_restore": _NEXT_SERIES},
    comment="series: grows when a backup is restored, because the log cannot go on where it was",
)
