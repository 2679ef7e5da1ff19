"""Queries on applications, their documents, and the versions of the convention that applicants sign.

A legal entity can have several applications in progress, because anyone can apply in its name.
"""

from collections.abc import Sequence
from dataclasses import asdict, dataclass
from datetime import date
from functools import cache
from typing import Any

from sqlalchemy import (
    ARRAY,
    Row,
    Select,
    Text,
    all_,
    and_,
    any_,
    bindparam,
    case,
    cast,
    func,
    or_,
    select,
)
from sqlalchemy.dialects.postgresql import JSONB, array

from services.membership.applications.domain.application import (
    FOUNDING_VERSION,
    Application,
    SignedText,
)
from services.membership.applications.domain.lifecycle import LIVE
from services.membership.applications.tables import (
    application_chunks,
    application_documents,
    applications,
    convention_versions,
)
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.register.domain.period import AccessionBasis, Period
from services.membership.register.store.rows import found
from services.membership.register.tables import members
from shared.db.files import FileStore, StoredFile, Upload
from shared.db.pagination import paginated
from shared.db.rows import from_row, from_rows, to_row
from shared.db.searching import has_all_words
from shared.db.sql_time import NOW, TODAY
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Role, Subject, subject_of

_other = applications.alias("other")
_OTHERS = func.array(
    select(_other.c.id)
    .where(
        _other.c.identifier == applications.c.identifier,
        _other.c.id != applications.c.id,
        _other.c.status.in_(sorted(LIVE)),
    )
    .order_by(_other.c.id)
    .scalar_subquery()
)
_FORMER_HOLDERS = func.array(
    select(members.c.id)
    .where(
        members.c.former_identifiers.bool_op("@>")(array([cast(applications.c.identifier, Text)]))
    )
    .scalar_subquery()
)

IS_PARTY = or_(
    applications.c.applicant == bindparam("subject"),
    applications.c.legal_representative_subject == bindparam("subject"),
    cast(applications.c.entrusted, JSONB).contains(bindparam("entrusted")),
)


@cache
def applications_of(
    *, one: bool = False, party: bool, status: bool = False, q: bool = False
) -> Select[Any]:
    """Applications, newest first, each with the instant ``now``.

    ``one``, ``party``, ``status``, ``q``: whether the query filters by id, by the ``subject`` of a party, by status, and by
    ``words`` of the names or of the identifier. Their values are parameters. Without ``party``, ``others`` has the ids
    of the other applications in progress for the same legal entity, and ``holders`` those of the units that had its identifier.
    """
    statement = paginated(
        select(applications, NOW.label("now")), applications.c.id, descending=True
    )
    if not party:
        statement = statement.add_columns(_OTHERS.label("others"), _FORMER_HOLDERS.label("holders"))
    if q:
        names, code = applications.c["searched_names", "identifier"]
        statement = statement.where(has_all_words(names, within=[applications], code=code))
    if one:
        statement = statement.where(applications.c.id == bindparam("id"))
    if status:
        statement = statement.where(applications.c.status == bindparam("status"))
    if party:
        statement = statement.where(IS_PARTY)
    return statement


def party(actor: Actor) -> dict[str, Any]:
    """The parameters of ``applications_of`` for the applications to which the actor is a party."""
    subject = subject_of(actor)
    return {"subject": subject, "entrusted": [{"subject": asdict(subject)}]}


async def read_application(db: Reader, application_id: str, actor: Actor) -> Row[Any]:
    """The row of one application. Raises NotFound unless the actor is a party to it or the registrar."""
    row = await db.row(
        applications_of(one=True, party=not actor.has(Role.REGISTRAR)),
        id=application_id,
        **party(actor),
    )
    return found(row)


REMINDER_DAYS = 7
"""How many days before the end of the term for the signature the applicant is reminded."""

_IS_APPROVED = applications.c.status == ApplicationStatus.APPROVED

_REMINDED_ON: Any = case(
    (_IS_APPROVED, applications.c.signature_due_on - REMINDER_DAYS),
    else_=applications.c.review_due_on + 1,
)
_WAITS = and_(
    applications.c.reminded_at.is_(None),
    applications.c.status.in_([ApplicationStatus.SUBMITTED, ApplicationStatus.APPROVED]),
)


_ENTITY = (
    select(applications.c.identifier).where(applications.c.id == bindparam("id")).scalar_subquery()
)
_LOCK = (
    select(applications)
    .where(applications.c.identifier == _ENTITY)
    .order_by(applications.c.id)
    .with_for_update()
)
"""Locks all applications of the legal entity in the same order, because an approval closes the others."""


async def lock_application(tx: Transaction, application_id: str) -> Application:
    """One application, locked together with the others of the same legal entity. Raises NotFound."""
    rows = await tx.rows(_LOCK, id=application_id)
    return from_row(Application, found(next((r for r in rows if r.id == application_id), None)))


async def save_application(tx: Transaction, application: Application) -> None:
    """Save the application."""
    await tx.save(applications, to_row(applications, application, updated_at=tx.now))


_LOCK_LIVE = (
    select(applications)
    .where(
        applications.c.identifier == any_(bindparam("identifiers", type_=ARRAY(Text))),
        applications.c.id != all_(bindparam("but", type_=ARRAY(Text))),
        applications.c.status.in_(sorted(LIVE)),
    )
    .order_by(applications.c.id)
    .with_for_update()
)


async def lock_live_applications(
    tx: Transaction, identifiers: Sequence[str], *, but: Sequence[str]
) -> list[Application]:
    """The applications in progress of these legal entities, locked. ``but``: ids to leave out."""
    rows = await tx.rows(_LOCK_LIVE, identifiers=identifiers, but=but)
    return [from_row(Application, row) for row in rows]


async def count_in_progress(tx: Transaction, applicant: Subject) -> int:
    """The number of applications in progress that a person has submitted."""
    count: int = await tx.value(
        "SELECT count(*) FROM applications WHERE applicant = :applicant AND status = ANY (:live)",
        applicant=str(applicant),
        live=sorted(LIVE),
    )
    return count


async def ids_unsigned(tx: Transaction) -> Sequence[str]:
    """The ids of the approved applications whose term for the signature has ended."""
    rows = await tx.rows(
        "SELECT id FROM applications WHERE status = 'approved' AND signature_due_on < :today ORDER BY id",
        today=tx.today,
    )
    return [row.id for row in rows]


_TO_REMIND = (
    select(applications.c.id).where(_WAITS, _REMINDED_ON <= TODAY).order_by(applications.c.id)
)


async def ids_to_remind(tx: Transaction) -> Sequence[str]:
    """The ids of the applications that are late, or whose term for the signature ends soon, if nobody was told."""
    return [row.id for row in await tx.rows(_TO_REMIND)]


_NEXT_REMINDER = select(func.min(_REMINDED_ON)).where(_WAITS)


async def next_reminder_on(tx: Transaction) -> date | None:
    """The day on which the next application is late or needs a reminder. None if there is none."""
    day: date | None = await tx.value(_NEXT_REMINDER)
    return day


async def first_signature_due_on(tx: Transaction) -> date | None:
    """The earliest last day for a signature among the approved applications. None if there are none."""
    day: date | None = await tx.value(
        "SELECT min(signature_due_on) FROM applications WHERE status = 'approved'"
    )
    return day


_FILES = FileStore(application_documents, application_chunks)


async def add_document(
    tx: Transaction, application_id: str, title: str, upload: Upload
) -> StoredFile:
    """Save a document. Returns its row."""
    return await _FILES.add(tx, title, upload, application_id=application_id, content=b"")


@dataclass(frozen=True, slots=True)
class DocumentToSend:
    """A document to download. The first releases stored the ``content`` in its row; otherwise that is empty."""

    title: str
    size: int
    content: bytes | None


async def get_document(db: Reader, application_id: str, document_id: str) -> DocumentToSend:
    """A document of an application. Raises NotFound."""
    row = await db.row(
        "SELECT title, size, content FROM application_documents WHERE id = :id AND application_id = :application_id",
        id=document_id,
        application_id=application_id,
    )
    return from_row(DocumentToSend, found(row))


async def count_documents(tx: Transaction, application_id: str) -> int:
    """The number of documents of an application."""
    count: int = await tx.value(
        "SELECT count(*) FROM application_documents WHERE application_id = :application_id",
        application_id=application_id,
    )
    return count


async def list_documents(db: Reader, application_id: str) -> list[StoredFile]:
    """The documents of an application without their contents, oldest first."""
    return from_rows(
        StoredFile,
        await db.rows(
            """
        SELECT id, title, size, sha256, uploaded_at FROM application_documents
        WHERE application_id = :application_id ORDER BY id
        """,
            application_id=application_id,
        ),
    )


async def save_version_copy(
    tx: Transaction, number: int, in_force_on: date, text_digest: str
) -> None:
    """Store a version. Storing it again changes nothing."""
    row = {"number": number, "in_force_on": in_force_on, "text_digest": text_digest}
    await tx.save(convention_versions, row)


async def find_text_to_sign(tx: Transaction) -> SignedText | None:
    """The version in force today, or the first one before its first day. None if no text is published."""
    row = await tx.row(
        """
        SELECT number, text_digest FROM convention_versions
        WHERE in_force_on <= :today OR number = :first ORDER BY number DESC LIMIT 1
        """,
        today=tx.today,
        first=FOUNDING_VERSION,
    )
    return SignedText(*row) if row else None


_SIGNED = select(applications.c.signed_text).where(applications.c.id == bindparam("id"))


async def find_signed_text(tx: Transaction, accession: Period) -> SignedText | None:
    """What a unit signed to begin this period. None if that was not recorded, as for a member from a list."""
    if accession.basis is AccessionBasis.FOUNDING:
        row = await tx.row(
            "SELECT number, text_digest FROM convention_versions WHERE number = :number",
            number=FOUNDING_VERSION,
        )
        return SignedText(*row) if row else None
    signed: SignedText | None = await tx.value(_SIGNED, id=accession.application_id)
    return signed
