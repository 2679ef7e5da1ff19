"""The gauges of membership."""

from sqlalchemy import func, select

from services.membership.domain.lifecycle import ApplicationStatus
from services.membership.store.tables import applications
from shared.db.acts import BACKUPS, acts
from shared.db.statements import NOW, TODAY
from shared.http.metrics import DEADLINES_MISSED, Gauges

_LAST_BACKUP = (
    select(acts.c.at).where(acts.c.resource == BACKUPS).order_by(acts.c.id.desc()).limit(1)
)
_FIRST_ACT = select(acts.c.at).order_by(acts.c.id).limit(1)

GAUGES: Gauges = {
    "backup_age_seconds": (
        "Time since the last `gongyue backup`, or since the first recorded act if there was none",
        select(
            func.coalesce(
                func.extract(
                    "epoch",
                    NOW
                    - func.coalesce(_LAST_BACKUP.scalar_subquery(), _FIRST_ACT.scalar_subquery()),
                ),
                0,
            )
        ),
    ),
    "backups_made": (
        "How often `gongyue backup` has run",
        select(func.count()).select_from(acts).where(acts.c.resource == BACKUPS),
    ),
    "deadlines_missed": (
        DEADLINES_MISSED,
        select(func.count())
        .select_from(applications)
        .where(
            applications.c.status == ApplicationStatus.SUBMITTED,
            applications.c.review_due_on < TODAY,
        ),
    ),
}
