"""The table of bulletins."""

from sqlalchemy import Column, Date, ForeignKey, Index, Integer, Table

from services.membership.bulletins.domain.editions import Edition
from services.membership.register.tables import metadata
from shared.db.base import IdText, Instant, ValueJson

bulletins = Table(
    "bulletins",
    metadata,
    Column("number", Integer, primary_key=True, autoincrement=False),
    Column("id", IdText, nullable=False, unique=True),
    Column("erratum_of", Integer, ForeignKey("bulletins.number")),
    Column("from_day", Date, nullable=False),
    Column("to_day", Date, nullable=False),
    Column("published_at", Instant, nullable=False),
    Column("content", ValueJson(Edition), nullable=False),
    Column("published_to", Integer),  # the original or the earlier erratum that an erratum corrects
)
Index(
    "uq_bulletins_period",
    bulletins.c.from_day,
    unique=True,
    postgresql_where=bulletins.c.erratum_of.is_(None),
)
