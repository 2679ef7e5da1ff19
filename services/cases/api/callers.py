"""Access rules and path parameters that the routes share.

A route admits every caller that could take part in such a matter. The use case then checks the matter itself: 404 if the
caller cannot see it, 403 if its capacity does not allow the action.
"""

from typing import Annotated

from shared.http.access import Access
from shared.http.dependencies import id_path
from shared.kernel.actor import Role, Scope

UNITS_AND_MEDIATORS = Access(roles=frozenset({Role.MEDIATOR}), scope=Scope.CASES, former=True)
UNITS_AND_ORGAN = Access(
    roles=frozenset({Role.CASE_OFFICER, Role.AUTHORITY}), scope=Scope.CASES, former=True
)
UNITS_ORGAN_AND_PERSONS = Access(
    roles=frozenset({Role.CASE_OFFICER, Role.AUTHORITY}),
    scope=Scope.CASES,
    former=True,
    persons=True,
)

UNITS_ORGAN_AND_MEDIATORS = Access(
    roles=frozenset({Role.CASE_OFFICER, Role.MEDIATOR, Role.AUTHORITY}),
    scope=Scope.CASES,
    former=True,
)

ANYONE_IN_A_MATTER = Access(
    roles=frozenset({Role.CASE_OFFICER, Role.MEDIATOR}),
    scope=Scope.CASES,
    former=True,
    persons=True,
)

DisputeId = Annotated[str, id_path("dsp")]
ReportId = Annotated[str, id_path("rpt")]
CaseId = Annotated[str, id_path("cas")]
InspectionId = Annotated[str, id_path("ins")]
AssessmentId = Annotated[str, id_path("asm")]
DocumentId = Annotated[str, id_path("doc")]
