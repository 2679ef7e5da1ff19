"""The procedures of the five kinds of matter. Each module has one table, with an ``ActionRule`` for each action."""

from services.cases.docket.domain.lifecycle import CaseStatus, Procedure
from services.cases.docket.domain.procedures.assessment import ASSESSMENT
from services.cases.docket.domain.procedures.dispute import DISPUTE
from services.cases.docket.domain.procedures.inspection import INSPECTION
from services.cases.docket.domain.procedures.report import REPORT
from services.cases.docket.domain.procedures.violation_case import VIOLATION_CASE

__all__ = [
    "ASSESSMENT",
    "DISPUTE",
    "FINISHED_CASE_STATUSES",
    "FINISHED_STATUSES",
    "INSPECTION",
    "PROCEDURES",
    "REPORT",
    "VIOLATION_CASE",
    "procedure_of",
]

PROCEDURES = {
    procedure.prefix: procedure
    for procedure in (DISPUTE, REPORT, VIOLATION_CASE, INSPECTION, ASSESSMENT)
}
"""All procedures, keyed by the prefix of their matter ids."""

FINISHED_CASE_STATUSES = frozenset(
    {CaseStatus.PUBLISHED, *(status for status in CaseStatus if VIOLATION_CASE.is_final(status))}
)
"""The statuses in which a violation case is finished and needs no further action."""

FINISHED_STATUSES = FINISHED_CASE_STATUSES | {
    status
    for procedure in PROCEDURES.values()
    for status in procedure.states
    if procedure.is_final(status)
}
"""The statuses in which a matter of any kind is finished and needs no further action."""


def procedure_of(matter_id: str) -> Procedure:
    """Return the procedure (the kind of matter) for a matter id, based on its prefix."""
    return PROCEDURES[matter_id[:3]]
