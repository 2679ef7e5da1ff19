"""The procedure of a report of a violation, from its filing to the answer (Art. 22)."""

from services.cases.docket.domain.lifecycle import (
    FIRST_ENTRY,
    OBJECTION_TERM,
    RUNNING,
    SCREENING_TERM,
    Action,
    ActionRule,
    Capacity,
    Procedure,
    ReportStatus,
)
from shared.kernel.lifecycle import SERVICE_ONLY

ORGAN_AND_AUTHOR = (Capacity.ORGAN, Capacity.REPORTER, Capacity.INFORMANT)

REPORT = Procedure(
    "report",
    prefix="rpt",
    path="reports",
    start=ReportStatus.RECEIVED,
    rules=[
        ActionRule(
            Action.FILING,
            allowed_in=FIRST_ENTRY,
            by=(Capacity.REPORTER,),
            visible_to=(Capacity.ORGAN, Capacity.REPORTER),
            starts=(SCREENING_TERM,),
        ),
        ActionRule(
            Action.TIP,
            allowed_in=FIRST_ENTRY,
            by=(Capacity.INFORMANT, Capacity.ORGAN),
            visible_to=(Capacity.ORGAN, Capacity.INFORMANT),
            starts=(SCREENING_TERM,),
        ),
        ActionRule(
            Action.OPENING,
            allowed_in=(ReportStatus.RECEIVED, ReportStatus.CONTESTED),
            leads_to=ReportStatus.OPENED,
            by=(Capacity.ORGAN,),
            visible_to=(Capacity.ORGAN, Capacity.REPORTER),
            meets=(SCREENING_TERM,),
        ),
        ActionRule(
            Action.JOINING,
            allowed_in=(ReportStatus.RECEIVED, ReportStatus.CONTESTED),
            leads_to=ReportStatus.JOINED,
            by=(Capacity.ORGAN,),
            visible_to=(Capacity.ORGAN, Capacity.REPORTER),
            starts=(OBJECTION_TERM,),
            meets=(SCREENING_TERM,),
        ),
        ActionRule(
            Action.REFUSAL,
            allowed_in=(ReportStatus.RECEIVED, ReportStatus.CONTESTED),
            leads_to=ReportStatus.REFUSED,
            by=(Capacity.ORGAN,),
            visible_to=ORGAN_AND_AUTHOR,
            starts=(OBJECTION_TERM,),
            meets=(SCREENING_TERM,),
        ),
        ActionRule(
            Action.OBJECTION,
            allowed_in=(ReportStatus.JOINED, ReportStatus.REFUSED),
            leads_to=ReportStatus.CONTESTED,
            by=(Capacity.REPORTER,),
            visible_to=(Capacity.ORGAN, Capacity.REPORTER),
            starts=(SCREENING_TERM,),
            meets=(OBJECTION_TERM,),
        ),
        ActionRule(
            Action.QUESTION,
            allowed_in=(
                ReportStatus.RECEIVED,
                ReportStatus.CONTESTED,
                ReportStatus.OPENED,
                ReportStatus.JOINED,
            ),
            by=(Capacity.ORGAN,),
            visible_to=ORGAN_AND_AUTHOR,
        ),
        ActionRule(
            Action.RESPONSE,
            allowed_in=(
                ReportStatus.RECEIVED,
                ReportStatus.CONTESTED,
                ReportStatus.OPENED,
                ReportStatus.JOINED,
            ),
            by=ORGAN_AND_AUTHOR,
            visible_to=ORGAN_AND_AUTHOR,
        ),
        ActionRule(
            Action.RETURNING,
            allowed_in=(ReportStatus.OPENED, ReportStatus.JOINED),
            leads_to=ReportStatus.RECEIVED,
            by=SERVICE_ONLY,
            visible_to=(Capacity.ORGAN, Capacity.REPORTER),
            starts=(SCREENING_TERM,),
            meets=(RUNNING,),
        ),
        ActionRule(
            Action.WITHDRAWAL,
            allowed_in=(
                ReportStatus.RECEIVED,
                ReportStatus.CONTESTED,
                ReportStatus.OPENED,
                ReportStatus.JOINED,
            ),
            leads_to=ReportStatus.WITHDRAWN,
            by=(Capacity.REPORTER, Capacity.INFORMANT),
            visible_to=ORGAN_AND_AUTHOR,
            meets=(RUNNING,),
        ),
        ActionRule(
            Action.ANSWER,
            allowed_in=(ReportStatus.OPENED, ReportStatus.JOINED),
            leads_to=ReportStatus.ANSWERED,
            by=SERVICE_ONLY,
            visible_to=ORGAN_AND_AUTHOR,
            meets=(RUNNING,),
        ),
        ActionRule(
            Action.MISSED,
            allowed_in=(ReportStatus.RECEIVED, ReportStatus.CONTESTED),
            by=SERVICE_ONLY,
            visible_to=(Capacity.ORGAN, Capacity.REPORTER, Capacity.AUTHORITY),
        ),
    ],
)
