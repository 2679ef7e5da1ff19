"""The procedure of an assessment, which is one member's answer to an inspection (Art. 19)."""

from services.cases.docket.domain.lifecycle import (
    FIRST_ENTRY,
    INSPECTION_ANSWER_TERM,
    Action,
    ActionRule,
    AssessmentStatus,
    Capacity,
    Procedure,
)
from shared.kernel.lifecycle import SERVICE_ONLY

ASSESSMENT = Procedure(
    "assessment",
    prefix="asm",
    path="assessments",
    start=AssessmentStatus.ANSWERED,
    rules=[
        ActionRule(
            Action.FILING,
            allowed_in=FIRST_ENTRY,
            by=(Capacity.INSPECTED,),
            visible_to=(Capacity.ORGAN, Capacity.INSPECTED),
        ),
        ActionRule(
            Action.ANSWER,
            allowed_in=(AssessmentStatus.ANSWERED, AssessmentStatus.RETURNED),
            leads_to=AssessmentStatus.ANSWERED,
            by=(Capacity.INSPECTED,),
            visible_to=(Capacity.ORGAN, Capacity.INSPECTED),
            meets=(INSPECTION_ANSWER_TERM,),
        ),
        ActionRule(
            Action.REVIEW,
            allowed_in=(AssessmentStatus.ANSWERED,),
            leads_to=AssessmentStatus.REVIEWED,
            by=(Capacity.ORGAN,),
            visible_to=(Capacity.ORGAN, Capacity.INSPECTED),
        ),
        ActionRule(
            Action.RETURNING,
            allowed_in=(AssessmentStatus.ANSWERED,),
            leads_to=AssessmentStatus.RETURNED,
            by=(Capacity.ORGAN,),
            visible_to=(Capacity.ORGAN, Capacity.INSPECTED),
            starts=(INSPECTION_ANSWER_TERM,),
        ),
        ActionRule(
            Action.REMINDER,
            allowed_in=(AssessmentStatus.RETURNED,),
            by=SERVICE_ONLY,
            visible_to=(Capacity.ORGAN, Capacity.INSPECTED),
        ),
        ActionRule(
            Action.MISSED,
            allowed_in=(AssessmentStatus.RETURNED,),
            by=SERVICE_ONLY,
            visible_to=(Capacity.ORGAN, Capacity.INSPECTED),
        ),
    ],
)
