"""SQL queries for membership applications, their documents, and the convention versions that applicants sign.

An organization can have several applications in progress, because anyone can apply in its name.
"""

from collections.abc import Sequence
from dataclasses import asdict
from datetime import date
from functools import cache
from typing import Any

from sqlalchemy import (
    ARRAY,
    Date,
    Row,
    Select,
    Text,
    all_,
    and_,
    any_,
    bindparam,
    case,
    cast,
    exists,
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
from services.membership.applications.domain.lifecycle import IN_PROGRESS_STATUSES
from services.membership.applications.tables import (
    application_chunks,
    application_documents,
    applications,
    convention_versions,
)
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.register.domain.period import AccessionBasis, Period
from services.membership.register.store.rows import row_or_404
from services.membership.register.tables import members
from shared.db.files import FileStore, StoredFile, Upload
from shared.db.pagination import paginated
from shared.db.rows import from_row, to_row
from shared.db.searching import has_all_words
from shared.db.sql_time import NOW, TODAY
from shared.db.transaction import Reader, Transaction
from shared.kernel.actor import Actor, Role, Subject, subject_of
from shared.kernel.pending import PendingStatus
from shared.stores.approvals.pending import pending_acts

_other = applications.alias("other")
_OTHERS = func.array(
    select(_other.c.id)
    .where(
        _other.c.identifier == applications.c.identifier,
        _other.c.id != applications.c.id,
        _other.c.status.in_(sorted(IN_PROGRESS_STATUSES)),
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
def applications_query(
    *, by_id: bool = False, party: bool, status: bool = False, q: bool = False
) -> Select[Any]:
    """Build the query that lists applications, newest first, with the current time in the column ``now``.

    Each flag adds a filter whose value is a bound parameter: ``by_id`` filters by ``id``, ``party`` by the ``subject`` of
    a party, ``status`` by status, and ``q`` by ``words`` in the names or the identifier.

    Unless ``party`` is set, there are two more columns: ``others``, the ids of the organization's other applications in
    progress, and ``holders``, the ids of the units that previously had its identifier.
    """
    statement = paginated(
        select(applications, NOW.label("now")), applications.c.id, descending=True
    )
    if not party:
        statement = statement.add_columns(_OTHERS.label("others"), _FORMER_HOLDERS.label("holders"))

    if q:
        names, code = applications.c["searched_names", "identifier"]
        statement = statement.where(has_all_words(names, within=[applications], code=code))
    if by_id:
        statement = statement.where(applications.c.id == bindparam("id"))
    if status:
        statement = statement.where(applications.c.status == bindparam("status"))
    if party:
        statement = statement.where(IS_PARTY)
    return statement


def party_parameters(actor: Actor) -> dict[str, Any]:
    """Return the bound parameters that restrict ``applications_query`` to applications the actor is a party to."""
    subject = subject_of(actor)
    return {"subject": subject, "entrusted": [{"subject": asdict(subject)}]}


async def read_application(db: Reader, application_id: str, actor: Actor) -> Row[Any]:
    """Return an application's row. Raises ``NotFound`` unless the actor is a party to it or a registrar."""
    row = await db.row(
        applications_query(by_id=True, party=not actor.has(Role.REGISTRAR)),
        id=application_id,
        **party_parameters(actor),
    )
    return row_or_404(row)


REMINDER_DAYS = 7
"""Number of days before the signing deadline at which the applicant is reminded."""

_IS_APPROVED = applications.c.status == ApplicationStatus.APPROVED

_REMINDER_DUE_ON: Any = case(
    (_IS_APPROVED, applications.c.signature_due_on - REMINDER_DAYS),
    else_=applications.c.review_due_on + 1,
)
_PATH = func.concat("applications/", applications.c.id)
_IS_RECORDING = and_(
    any_(pending_acts.c.about) == _PATH, pending_acts.c.created_at > applications.c.decided_at
)
IS_BEING_RECORDED = and_(
    _IS_APPROVED, exists().where(_IS_RECORDING, pending_acts.c.status == PendingStatus.WAITING)
)
"""SQL condition that the recording of an application's paper instrument is pending a second registrar's approval."""

RECORDING_GRACE_DAYS = 10
"""Number of days for which an application stays open after a request to record its paper has ended unapproved."""

_FIRST_APPROVAL = select(func.min(applications.c.decided_at)).where(_IS_APPROVED).correlate(None)
_ABOUT = func.unnest(pending_acts.c.about, type_=Text).column_valued(joins_implicitly=True)
_RECORDINGS = (
    select(
        _ABOUT.label("path"),
        pending_acts.c.created_at,
        func.coalesce(*pending_acts.c["decided_at", "lapses_at"]).label("ends_at"),
    )
    .select_from(pending_acts)
    .where(
        pending_acts.c.created_at > _FIRST_APPROVAL.scalar_subquery(),
        _ABOUT.startswith("applications/"),
    )
    .cte("recordings")
    .prefix_with("MATERIALIZED")  # read once, because a request can be about every member
)
_RECORDING_ENDS_ON = (
    select(cast(func.max(_RECORDINGS.c.ends_at), Date))
    .where(_RECORDINGS.c.path == _PATH, _RECORDINGS.c.created_at > applications.c.decided_at)
    .scalar_subquery()
)
_EXPIRES_AFTER = func.greatest(
    applications.c.signature_due_on, _RECORDING_ENDS_ON + RECORDING_GRACE_DAYS, type_=Date
)
_AWAITS_SIGNATURE = and_(
    _IS_APPROVED, cast(applications.c.paper, JSONB)["sent_at"].astext.is_(None)
)
_AWAITS_REMINDER = and_(
    applications.c.reminded_at.is_(None),
    or_(
        applications.c.status == ApplicationStatus.SUBMITTED,
        and_(_AWAITS_SIGNATURE, applications.c.signature_due_on == _EXPIRES_AFTER),
    ),
)


_IDENTIFIER_OF_APPLICATION = (
    select(applications.c.identifier).where(applications.c.id == bindparam("id")).scalar_subquery()
)
_LOCK = (
    select(applications)
    .where(applications.c.identifier == _IDENTIFIER_OF_APPLICATION)
    .order_by(applications.c.id)
    .with_for_update()
)
"""Query that locks all applications of one organization, because approving one closes the others.

The rows are always locked in the same order.
"""


async def lock_application(tx: Transaction, application_id: str) -> Application:
    """Lock and return an application, also locking the organization's other applications. Raises ``NotFound``."""
    rows = await tx.rows(_LOCK, id=application_id)
    requested = next((row for row in rows if row.id == application_id), None)
    return from_row(Application, row_or_404(requested))


async def save_application(tx: Transaction, application: Application) -> None:
    await tx.save(applications, to_row(applications, application, updated_at=tx.now))


_LOCK_IN_PROGRESS = (
    select(applications)
    .where(
        applications.c.identifier == any_(bindparam("identifiers", type_=ARRAY(Text))),
        applications.c.id != all_(bindparam("but", type_=ARRAY(Text))),
        applications.c.status.in_(sorted(IN_PROGRESS_STATUSES)),
    )
    .order_by(applications.c.id)
    .with_for_update()
)


async def lock_applications_in_progress(
    tx: Transaction, identifiers: Sequence[str], *, but: Sequence[str]
) -> list[Application]:
    """Lock and return the applications in progress for the given organizations, except those whose id is in ``but``."""
    rows = await tx.rows(_LOCK_IN_PROGRESS, identifiers=identifiers, but=but)
    return [from_row(Application, row) for row in rows]


async def count_in_progress(tx: Transaction, applicant: Subject) -> int:
    """Count the applications in progress that ``applicant`` has submitted."""
    count: int = await tx.value(
        "SELECT count(*) FROM applications WHERE applicant = :applicant AND status = ANY (:live)",
        applicant=str(applicant),
        live=sorted(IN_PROGRESS_STATUSES),
    )
    return count


_UNSIGNED = (
    select(applications.c.id)
    .where(_AWAITS_SIGNATURE, _EXPIRES_AFTER < TODAY)
    .order_by(applications.c.id)
)


async def ids_past_signing_deadline(tx: Transaction) -> Sequence[str]:
    """Return the ids of the approved applications that were neither signed nor sent on paper by their deadline."""
    return [row.id for row in await tx.rows(_UNSIGNED)]


_TO_REMIND = (
    select(applications.c.id)
    .where(_AWAITS_REMINDER, _REMINDER_DUE_ON <= TODAY)
    .order_by(applications.c.id)
)


async def ids_to_remind(tx: Transaction) -> Sequence[str]:
    """Return the ids of the applications that are due for a reminder and have not had one.

    A reminder is due when the review is overdue or the signing deadline is near.
    """
    return [row.id for row in await tx.rows(_TO_REMIND)]


_NEXT_REMINDER = select(func.min(_REMINDER_DUE_ON)).where(_AWAITS_REMINDER)


async def next_reminder_on(tx: Transaction) -> date | None:
    """Return the date of the next reminder for any application, or None if no reminder is outstanding."""
    day: date | None = await tx.value(_NEXT_REMINDER)
    return day


_FIRST_DUE = select(func.min(_EXPIRES_AFTER)).where(_AWAITS_SIGNATURE)


async def first_signature_due_on(tx: Transaction) -> date | None:
    """Return the earliest signing deadline that is running, or None if there is none."""
    day: date | None = await tx.value(_FIRST_DUE)
    return day


_FILES = FileStore(application_documents, application_chunks)


async def add_document(
    tx: Transaction, application_id: str, title: str, upload: Upload
) -> StoredFile:
    """Store an uploaded file as a document of the application and return its metadata."""
    return await _FILES.add(tx, title, upload, application_id=application_id)


async def get_document(db: Reader, application_id: str, document_id: str) -> StoredFile:
    """Return the metadata of an application's document. Raises ``NotFound``."""
    return await _FILES.get(db, document_id, application_id=application_id)


async def delete_document(tx: Transaction, application_id: str, document_id: str) -> None:
    """Delete an application's document with its content. Raises ``NotFound``."""
    await _FILES.delete(tx, document_id, application_id=application_id)


async def count_documents(tx: Transaction, application_id: str) -> int:
    count: int = await tx.value(
        "SELECT count(*) FROM application_documents WHERE application_id = :application_id",
        application_id=application_id,
    )
    return count


async def list_documents(db: Reader, application_id: str) -> list[StoredFile]:
    """Return the metadata of an application's documents, oldest first."""
    return await _FILES.all(db, application_id=application_id)


async def save_version_copy(
    tx: Transaction, number: int, in_force_on: date, text_digest: str
) -> None:
    """Store a local copy of a convention version's number, effective date and digest. This is idempotent."""
    row = {"number": number, "in_force_on": in_force_on, "text_digest": text_digest}
    await tx.save(convention_versions, row)


async def find_text_to_sign(tx: Transaction, on: date) -> SignedText | None:
    """Return the convention version that applicants sign on a day, or None if no text has been published.

    This is the version in force, or the first version if that has not yet taken effect.
    """
    row = await tx.row(
        """
        SELECT number, text_digest FROM convention_versions
        WHERE in_force_on <= :on OR number = :first ORDER BY number DESC LIMIT 1
        """,
        on=on,
        first=FOUNDING_VERSION,
    )
    return SignedText(row.number, row.text_digest) if row else None


_SIGNED = select(applications.c.signed_text).where(applications.c.id == bindparam("id"))


async def find_signed_text(tx: Transaction, accession: Period) -> SignedText | None:
    """Return the convention version that a unit signed to begin the given membership period.

    Returns None if it was not recorded, for example for an imported member.
    """
    if accession.basis is AccessionBasis.FOUNDING:
        row = await tx.row(
            "SELECT number, text_digest FROM convention_versions WHERE number = :number",
            number=FOUNDING_VERSION,
        )
        return SignedText(row.number, row.text_digest) if row else None

    signed: SignedText | None = await tx.value(_SIGNED, id=accession.application_id)
    return signed
