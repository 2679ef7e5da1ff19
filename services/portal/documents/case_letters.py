"""The letters to the respondent in a case.

Each belongs to a docket entry, and shows the case as it was then. It uses only the kinds of entry that the respondent
can read, so an officer's copy can be handed over as it is.
"""

from collections.abc import Sequence
from dataclasses import replace

from services.portal.documents.case_decisions import CaseDecision
from services.portal.documents.case_notices import CaseNotice
from services.portal.documents.case_record import CaseAtIssue
from services.portal.documents.model import Document
from services.portal.documents.office import enclosed_files
from services.portal.documents.postal_notices import NOTICE_TITLES, PostalNotice
from services.portal.documents.postal_service import POSTAL_TITLES
from services.portal.web.i18n import _


def case_letter(case: CaseAtIssue, address: Sequence[str] = ()) -> Document:
    """Build the letter for the last entry of the case's docket. ``address`` has the lines for an envelope."""
    notice = CaseNotice(case)
    bodies = {
        "service": notice.investigation,
        "findings": notice.findings,
        "reopening": notice.reopening,
        "letter-in-error": notice.error_mark,
        **dict.fromkeys(NOTICE_TITLES, PostalNotice(case).body),
    }
    body = bodies.get(case.kind, CaseDecision(case).body)()

    entry = case.entry
    number = entry.details.document_number or _("Case %(reference)s", reference=case.reference)
    letter = case.office.letter(str(POSTAL_TITLES[case.kind]), entry.entered_at, body, number)
    return replace(
        letter,
        enclosures=enclosed_files(entry.documents),
        address=[*address, case.addressee] if address else (),
    )
