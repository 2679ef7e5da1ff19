"""Records a letter in a violation case, and marks it as entered in error."""

from typing import Any

from tests.support.cases.violation_case import Case

DEFENCE = "我公司的客户名单属于商业秘密。"
REASON = "系星海公司的答辩书。"


async def record_letter(case: Case, action: str = "response") -> dict[str, Any]:
    """Record a letter that arrived today, and return its docket entry."""
    officer = case.office.officer(4)
    scan = await officer.post("/v1/documents", content=b"%PDF-scan", expect=201)
    async with case.office.database.begin() as tx:
        today = tx.today

    body = {
        "action": action,
        "text": DEFENCE,
        "documents": [{"id": scan["id"], "title": "来函"}],
        "received_on": str(today),
    }
    await case.do(officer, "incoming-letter", body)
    return (await officer.list_all(f"{case.path}/docket"))[-1]


async def mark(case: Case, entry: dict[str, Any], expect: int = 200) -> Any:
    body = {"entry": entry["number"], "reason": REASON}
    return await case.as_officer(4, "letter-in-error", body, expect)


def scan_of(letter: dict[str, Any]) -> str:
    return f"/v1/documents/{letter['documents'][0]['id']}"
