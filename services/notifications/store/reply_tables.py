"""The tables of replies to circulars."""

from sqlalchemy import Column, ForeignKey, Index, Table

from services.notifications.domain.reply import Reply
from services.notifications.store.tables import metadata
from shared.db.base import IdText, ValueJson
from shared.db.files import new_shelf

replies = Table(
    "replies",
    metadata,
    Column("notice_id", IdText, ForeignKey("notices.id"), primary_key=True),
    Column("member_id", IdText, primary_key=True),
    Column("reply", ValueJson(Reply), nullable=False),
)

REPLY_FILES = new_shelf(
    metadata,
    "reply",
    Column("notice_id", IdText, ForeignKey("notices.id"), nullable=False),
    Column("member_id", IdText, nullable=False),
)
"""Apart from the files of circulars, which every addressee reads."""

Index("ix_reply_documents_owner", *REPLY_FILES.documents.c["notice_id", "member_id"])
