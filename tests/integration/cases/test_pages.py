"""The pages of matters show people what they need to act."""

from typing import Any

from deploy.embedded.association import CONDUCT, TEXT
from shared.kernel.actor import Role
from tests.support.a_case import LATEST, SAID, C
from tests.support.case_office import CaseOffice
from tests.support.case_pages import CasePages

A, B = 0, 1
AUTHORITY, OFFICER = ("authority", Role.AUTHORITY), ("officer 4", Role.CASE_OFFICER)


def a_report(office: CaseOffice) -> dict[str, Any]:
    conduct = {**CONDUCT, "citation": "第十三条"}
    return {"respondent": office.units[C], "text": TEXT, "allegations": [conduct]}


async def test_the_authority_passes_on_a_complaint_and_reads_the_answer(
    office: CaseOffice, pages: CasePages
) -> None:
    await office.unit(A).post("/v1/reports", a_report(office), expect=201)
    authority = office.app.as_(*AUTHORITY)
    filed = await authority.post("/v1/reports", a_report(office), expect=201)
    path = f"/v1/reports/{filed['id']}"
    await office.officer().post(f"{path}/refusal", {"text": "已另行处理。"}, headers=LATEST)
    page = await pages.open(AUTHORITY, path)
    assert "已另行处理。" in page
    assert '"/en/inbox"' not in page  # she has none
    assert '"/en/inbox"' in await pages.open(OFFICER, path)
    assert [report["id"] for report in await authority.pages("/v1/reports")] == [filed["id"]]
    assert (await authority.post(f"{path}/objection", SAID))["status"] == "contested"
    await office.app.as_("a colleague", Role.AUTHORITY).get(path, expect=404)
