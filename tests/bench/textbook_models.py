"""The ORM and response models of the peer in ``textbook_api``."""

from datetime import date, datetime
from typing import Any, ClassVar

from pydantic import BaseModel, ConfigDict, create_model
from sqlalchemy import JSON, DateTime, ForeignKey, inspect
from sqlalchemy.dialects.postgresql import ARRAY
from sqlalchemy.ext.asyncio import AsyncAttrs
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, relationship
from sqlalchemy.types import Text

URL = "http://127.0.0.1:8000"


class Base(AsyncAttrs, DeclarativeBase):
    type_annotation_map: ClassVar = {
        dict[str, Any]: JSON,
        list[str]: ARRAY(Text),
        datetime: DateTime(timezone=True),
    }


class Member(Base):
    """A member with its current details."""

    __tablename__ = "members"

    id: Mapped[str] = mapped_column(primary_key=True)
    version: Mapped[int]
    status: Mapped[str]
    identifier: Mapped[str]
    legal_name_zh: Mapped[str]
    legal_name_en: Mapped[str]
    sectors: Mapped[list[str]]
    group: Mapped[str | None]
    member_since: Mapped[date]
    ceased_on: Mapped[date | None]
    legal_representative: Mapped[str]
    contact_email: Mapped[str]
    contact_phone: Mapped[str | None]
    unreachable: Mapped[bool]
    created_at: Mapped[datetime]
    updated_at: Mapped[datetime]
    periods: Mapped[list[Period]] = relationship()

    allowed_actions: ClassVar[list[str]] = []
    announced_endings: ClassVar[list[str]] = []
    settled_endings: ClassVar[list[str]] = []
    details: ClassVar[None] = None

    @property
    def url(self) -> str:
        return f"{URL}/v1/members/{self.id}"


class Period(Base):
    """A period of membership."""

    __tablename__ = "periods"

    id: Mapped[str] = mapped_column(primary_key=True)
    member_id: Mapped[str] = mapped_column(ForeignKey("members.id"), index=True)
    opened_on: Mapped[date]
    ended_on: Mapped[date | None]
    basis: Mapped[str]
    ending: Mapped[str | None]
    ground_case_id: Mapped[str | None]
    successor_member_id: Mapped[str | None]
    dissolved_on: Mapped[date | None]
    evidence: Mapped[str | None]


class Mandate(Base):
    """A person that may act for a member."""

    __tablename__ = "mandates"

    subject: Mapped[str] = mapped_column(primary_key=True)
    member_id: Mapped[str] = mapped_column(primary_key=True)


class InboxItem(Base):
    """A notice in the inbox of a member."""

    __tablename__ = "inbox_items"

    id: Mapped[str] = mapped_column(primary_key=True)
    member_id: Mapped[str] = mapped_column(index=True)
    status: Mapped[str]
    kind: Mapped[str]
    category: Mapped[str]
    mandatory: Mapped[bool]
    number: Mapped[str | None]
    title: Mapped[dict[str, Any]]
    link: Mapped[str]
    audience: Mapped[str]
    sector: Mapped[str | None]
    register_version: Mapped[int]
    register_head: Mapped[str]
    acknowledgement_required: Mapped[bool]
    issued_at: Mapped[datetime]
    read_at: Mapped[datetime | None]
    acknowledged_at: Mapped[datetime | None]
    created_at: Mapped[datetime]
    updated_at: Mapped[datetime]

    allowed_actions: ClassVar[list[str]] = ["read"]
    acknowledge_by: ClassVar[None] = None

    @property
    def url(self) -> str:
        return f"{URL}/v1/inbox/{self.id}"


class Matter(Base):
    """A violation case."""

    __tablename__ = "matters"

    id: Mapped[str] = mapped_column(primary_key=True)
    version: Mapped[int]
    status: Mapped[str]
    units: Mapped[list[str]]
    case_id: Mapped[str | None]
    source_id: Mapped[str | None]
    head: Mapped[str]
    created_at: Mapped[datetime]
    updated_at: Mapped[datetime]
    participants: Mapped[list[Participant]] = relationship()
    deadlines: Mapped[list[Deadline]] = relationship()

    object: ClassVar[str] = "violation_case"
    allowed_actions: ClassVar[list[str]] = ["extension"]

    @property
    def url(self) -> str:
        return f"{URL}/v1/violation-cases/{self.id}"


class Participant(Base):
    """A participant of a case."""

    __tablename__ = "participants"

    id: Mapped[int] = mapped_column(primary_key=True)
    matter_id: Mapped[str] = mapped_column(ForeignKey("matters.id"), index=True)
    capacity: Mapped[str]
    member_id: Mapped[str | None]
    since: Mapped[datetime]
    until: Mapped[datetime | None]

    subject: ClassVar[None] = None


class Deadline(Base):
    """A deadline of a case."""

    __tablename__ = "deadlines"

    id: Mapped[int] = mapped_column(primary_key=True)
    matter_id: Mapped[str] = mapped_column(ForeignKey("matters.id"), index=True)
    rule: Mapped[str]
    article: Mapped[str]
    rulebook_version: Mapped[int]
    due_on: Mapped[date]
    status: Mapped[str]


class Circular(Base):
    __tablename__ = "circulars"

    id: Mapped[str] = mapped_column(primary_key=True)
    version: Mapped[int]
    status: Mapped[str]
    category: Mapped[str]
    title: Mapped[dict[str, Any]]
    body: Mapped[dict[str, Any]]
    audience: Mapped[dict[str, Any]]
    acknowledgement_required: Mapped[bool]
    number: Mapped[str | None]
    issue_at: Mapped[datetime | None]
    scheduling_refused: Mapped[str | None]
    ordered_by: Mapped[str | None]
    issued_at: Mapped[datetime | None]
    register_version: Mapped[int | None]
    corrects: Mapped[str | None]
    correction_id: Mapped[str | None]
    corrected_by: Mapped[str | None]
    created_at: Mapped[datetime]
    updated_at: Mapped[datetime]

    allowed_actions: ClassVar[list[str]] = ["issue"]

    @property
    def url(self) -> str:
        return f"{URL}/v1/circulars/{self.id}"


class Act(Base):
    """An audit log entry."""

    __tablename__ = "textbook_acts"

    id: Mapped[int] = mapped_column(primary_key=True)
    at: Mapped[datetime]
    subject: Mapped[str]
    operation: Mapped[str]
    resource: Mapped[str] = mapped_column(index=True)


class View(BaseModel):
    """Base class of the responses."""

    model_config = ConfigDict(from_attributes=True)

    allowed_actions: list[str]
    url: str


def _view_of(entity: type[Base], base: type[BaseModel] = View, **more: Any) -> type[BaseModel]:
    """Create a response model with all columns of ``entity`` and the additional fields in ``more``."""
    kinds = {
        column.key: (column.type.python_type, column.nullable) for column in inspect(entity).columns
    }
    fields: dict[str, Any] = {
        name: (kind | None if is_nullable else kind, ...)
        for name, (kind, is_nullable) in kinds.items()
    }
    return create_model(f"{entity.__name__}View", __base__=base, **fields, **more)


class Row(BaseModel):
    """Base class of the parts of a response."""

    model_config = ConfigDict(from_attributes=True)


MemberView = _view_of(Member)
OwnMemberView = _view_of(Member, periods=(list[_view_of(Period, Row)], ...))  # type: ignore[misc]
InboxItemView = _view_of(InboxItem)
CircularView = _view_of(Circular)
MatterView = _view_of(
    Matter,
    object=(str, ...),
    participants=(list[_view_of(Participant, Row)], ...),  # type: ignore[misc]
    deadlines=(list[_view_of(Deadline, Row)], ...),  # type: ignore[misc]
)


class Draft(BaseModel):
    """A new circular."""

    category: str
    title: dict[str, str]
    body: dict[str, str]
    audience: dict[str, Any]
    acknowledgement_required: bool = False
