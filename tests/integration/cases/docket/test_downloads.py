"""Who can download a document of the cases service."""

import pytest

from deploy.demo.caller import Caller
from tests.support.cases.office import CaseOffice
from tests.support.cases.reports import file_report

pytestmark = pytest.mark.slow

A = 0


async def upload(caller: Caller, content: bytes = b"%PDF-1.7") -> dict[str, str]:
    """Upload a file, and return it as an item of ``documents`` in a request."""
    document = await caller.post("/v1/documents", content=content, expect=201)
    return {"id": document["id"], "title": "证据"}


async def can_download(caller: Caller, document: dict[str, str]) -> bool:
    response = await caller.request("GET", f"/v1/documents/{document['id']}")
    return {200: True, 404: False}[response.status_code]


async def test_a_removed_representative_cannot_download_evidence_that_they_uploaded(
    office: CaseOffice,
) -> None:
    evidence = await upload(office.unit(A))
    await file_report(office, office.unit(A), documents=[evidence])

    await office.remove_representative(A)

    assert not await can_download(office.app.as_(f"rep of {office.units[A]}"), evidence)
