"""The query for the parts of a circular that its e-mail shows."""

from sqlalchemy import bindparam, func, select

from services.notifications.circulars.tables import CIRCULAR_FILES, circulars
from services.notifications.mail.domain.contents import MailedCircular, stated_deadline
from services.notifications.notices.domain.notice import CIRCULAR_ISSUED, Notice
from services.notifications.notices.tables import notices
from shared.db.transaction import Reader

_files = CIRCULAR_FILES.documents.c
_FILE_NAMES = (
    select(_files.title)
    .where(_files.circular_id == circulars.c.id)
    .order_by(_files.id)
    .scalar_subquery()
)
_PARTS = (
    select(
        *circulars.c["content", "corrects"],
        *notices.c["title", "questions"],
        func.array(_FILE_NAMES).label("attachments"),
    )
    .join(notices, notices.c.about_id == circulars.c.id)
    .where(circulars.c.id == bindparam("id"), notices.c.kind == CIRCULAR_ISSUED)
)


async def find_circular(db: Reader, notice: Notice) -> MailedCircular | None:
    """Return the circular that a notice is about, without the text and the files that have been withdrawn."""
    row = await db.row(_PARTS, id=notice.about_id)
    if row is None:
        return None

    return MailedCircular(
        title=row.title,
        body=row.content.body,
        attachments=tuple(row.attachments),
        questions=tuple(question.text for question in row.questions or ()),
        due_on=stated_deadline(notice),
        number=notice.document_number,
        mistake=row.content.mistake,
        is_correction=row.corrects is not None,
    )
