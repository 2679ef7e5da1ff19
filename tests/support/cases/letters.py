"""Records a letter in a violation case, and marks it as entered in error."""

from typing import Any

from tests.support.cases.deadlines import iso_day_in
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import Case

DEFENCE = "我公司的客户名单属于商业秘密。"
REASON = "系星海公司的答辩书。"


async def a_letter(office: CaseOffice, days_ago: int = 0) -> dict[str, Any]:
    """Upload a scan as officer 4, and return the request body that records the letter."""
    scan = await office.officer(4).post("/v1/documents", content=b"%PDF-scan", expect=201)
    return {
        "text": DEFENCE,
        "documents": [{"id": scan["id"], "title": "来函"}],
        "received_on": await iso_day_in(office, -days_ago),
    }


async def record_letter(case: Case, action: str = "response", days_ago: int = 0) -> dict[str, Any]:
    """Record a letter, and return its docket entry."""
    letter = await a_letter(case.office, days_ago)
    await case.as_officer(4, "incoming-letter", {**letter, "action": action})
    return (await case.office.officer(4).list_all(f"{case.path}/docket"))[-1]


async def mark(case: Case, entry: dict[str, Any], expect: int = 200) -> Any:
    body = {"entry": entry["number"], "reason": REASON}
    return await case.as_officer(4, "letter-in-error", body, expect)


def scan_of(letter: dict[str, Any]) -> str:
    return f"/v1/documents/{letter['documents'][0]['id']}"
