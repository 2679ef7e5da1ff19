"""What the routers under ``/v1/violation-cases`` share, and the route for the next document number."""

from fastapi import APIRouter, Depends

from services.cases.docket.api import (
    UNITS_ORGAN_AND_OUTSIDERS,
)
from services.cases.docket.errors import (
    TookPart,
)
from shared.http.access.rules import role
from shared.http.bodies.reading import LARGE_JSON
from shared.http.responses.withheld_actions import bars_later_action
from shared.http.route import ServiceRoute
from shared.http.routes.document_numbers import next_number_router
from shared.kernel.actor import Role
from shared.kernel.document_numbers import Series

PREFIX = "/v1/violation-cases"
TAG = "Handle a violation case"


def case_router() -> APIRouter:
    return APIRouter(
        prefix=PREFIX,
        tags=[TAG],
        dependencies=[Depends(UNITS_ORGAN_AND_OUTSIDERS), Depends(LARGE_JSON)],
        route_class=ServiceRoute,
    )


numbers_router = next_number_router(PREFIX, Series.CASES, role(Role.CASE_OFFICER), TAG)

ACCUSES = bars_later_action(TookPart(), Role.CASE_OFFICER)
