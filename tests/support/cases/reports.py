"""Builds and files reports of violations."""

from typing import Any

from deploy.demo.association import CONDUCT, TEXT
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import C

B = 1


def report_body(office: CaseOffice) -> dict[str, Any]:
    """Return the request body of a report about the unit B."""
    conduct = {**CONDUCT, "citation": "第十三条"}
    return {"respondent": office.units[B], "text": TEXT, "allegations": [conduct]}


async def file_report(office: CaseOffice, caller: Any, **more: Any) -> str:
    """File a report about the unit C and return its path."""
    allegations = [{**CONDUCT, "citation": "第十三条"}]
    body = {"respondent": office.units[C], "text": TEXT, "allegations": allegations, **more}
    return f"/v1/reports/{(await caller.post('/v1/reports', body, expect=201))['id']}"
