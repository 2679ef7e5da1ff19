"""The procedure of an inspection of members (Art. 19)."""

from services.cases.docket.domain.lifecycle import (
    FIRST_ENTRY,
    INSPECTION_ANSWER_TERM,
    Action,
    ActionRule,
    Capacity,
    InspectionStatus,
    Procedure,
)
from shared.kernel.lifecycle import SERVICE_ONLY

INSPECTION = Procedure(
    "inspection",
    prefix="ins",
    path="inspections",
    start=InspectionStatus.OPEN,
    rules=[
        ActionRule(
            Action.OPENING,
            allowed_in=FIRST_ENTRY,
            by=(Capacity.ORGAN,),
            visible_to=(Capacity.ORGAN, Capacity.MEMBERS),
            starts=(INSPECTION_ANSWER_TERM,),
        ),
        ActionRule(
            Action.CLOSURE,
            allowed_in=(InspectionStatus.OPEN,),
            leads_to=InspectionStatus.CLOSED,
            by=(Capacity.ORGAN,),
            visible_to=(Capacity.ORGAN, Capacity.MEMBERS),
            meets=(INSPECTION_ANSWER_TERM,),
        ),
        ActionRule(
            Action.REMINDER,
            allowed_in=(InspectionStatus.OPEN,),
            by=SERVICE_ONLY,
            visible_to=(Capacity.ORGAN, Capacity.MEMBERS),
        ),
        ActionRule(
            Action.MISSED,
            allowed_in=(InspectionStatus.OPEN,),
            by=SERVICE_ONLY,
            visible_to=(Capacity.ORGAN, Capacity.MEMBERS),
        ),
    ],
)
