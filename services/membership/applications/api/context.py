"""The request context of the routes for membership applications."""

from datetime import datetime
from typing import Annotated, Any

from fastapi import Depends
from sqlalchemy import Row

from services.membership.applications.domain.allowed_actions import (
    allowed_application_actions,
    withheld_application_actions,
)
from services.membership.applications.domain.application import (
    Application,
    PaperInstrument,
)
from services.membership.applications.schemas import (
    ApplicationOut,
    ClerkOut,
    EarlierRefusalOut,
    EntrustedMandateOut,
    PaperOut,
    ParticularsOut,
    SignedTextOut,
)
from services.membership.members.api import MembershipContext
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.members.schemas import MembershipRecordOut
from services.membership.register.domain.member import Member
from shared.db.rows import from_row
from shared.http.dependencies import id_path
from shared.http.responses.views import BasisOut, SubjectOut
from shared.http.responses.withheld_actions import WithheldOut
from shared.kernel.actor import Role
from shared.kernel.time_limits import civil_day


class ApplicationsContext(MembershipContext):
    """Request context that builds the response models for membership applications."""

    def application(
        self,
        application: Application,
        row: Row[Any] | None = None,
        former: Member | None = None,
        *,
        created: bool = False,
    ) -> ApplicationOut:
        """Build the response for a single application and set its ``ETag``.

        ``row`` is the application's database row, or None if this request has just saved it. ``former`` is the member
        record of a returning unit.
        """
        now = row.now if row else self.tx.now
        updated_at = row.updated_at if row else now
        view = self._application_view(application, now, updated_at, former, row)
        self.versioned(view, application.version)
        return self.created(view) if created else view

    def listed_application(self, row: Row[Any]) -> ApplicationOut:
        """Build the list item for an application's database row."""
        return self._application_view(from_row(Application, row), row.now, row.updated_at, row=row)

    def _application_view(
        self,
        application: Application,
        now: datetime,
        updated_at: datetime,
        former: Member | None = None,
        row: Row[Any] | None = None,
    ) -> ApplicationOut:
        """Build the response for an application, with the actions that the caller can take or is barred from."""
        is_registrar = self.actor.has(Role.REGISTRAR)
        awaits_review = application.status is ApplicationStatus.SUBMITTED
        is_returned = application.status is ApplicationStatus.RETURNED
        today = civil_day(now, self.db.zone)
        clerk = application.clerk
        decided_by = application.decided_by if is_registrar else None

        withheld = withheld_application_actions(
            application, self.own_subject, now, is_registrar=is_registrar
        )
        allowed = allowed_application_actions(
            application, self.own_subject, now, is_registrar=is_registrar
        )

        return ApplicationOut.from_row(
            application,
            object="application",
            url=f"{self.url}/v1/applications/{application.id}",
            allowed_actions=allowed,
            withheld_actions=WithheldOut.all_of(withheld),
            particulars=ParticularsOut.of(application.particulars),
            legal_representative_subject=SubjectOut.of(application.legal_representative_subject),
            entrusted=[
                EntrustedMandateOut.from_row(mandate, subject=SubjectOut.of(mandate.subject))
                for mandate in application.entrusted
            ],
            missing=application.missing if is_returned else [],
            last_requested=application.missing,
            decided_by=SubjectOut.of(decided_by) if decided_by else None,
            signed_text=SignedTextOut.of(application.signed_text),
            review_overdue=awaits_review and today > application.review_due_on,
            review_basis=BasisOut.of(application.review_basis),
            former_membership=MembershipRecordOut(**self._membership_record_fields(former))
            if former
            else None,
            # Only the query for registrars selects these two columns.
            formerly_used_by=getattr(row, "holders", None),
            other_applications=getattr(row, "others", None),
            earlier_refusals=[
                EarlierRefusalOut.from_row(refusal) for refusal in application.earlier_refusals
            ],
            applicant=SubjectOut.of(application.applicant),
            clerk=ClerkOut(name=clerk.name, scopes=sorted(clerk.scopes)) if clerk else None,
            paper=None
            if application.paper == PaperInstrument()
            else PaperOut.from_row(application.paper),
            created_at=application.submitted_at,
            updated_at=updated_at,
        )


CurrentApplicationsContext = Annotated[ApplicationsContext, Depends(ApplicationsContext.of_request)]

ApplicationId = Annotated[str, id_path("app")]
