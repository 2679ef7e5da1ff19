"""Opens an inspection, and records a member's answer that came by post."""

from typing import Any

from tests.support.cases.letters import REASON, a_letter
from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import STATEMENT


async def open_inspection(office: CaseOffice, *places: int) -> str:
    """Ask the members at these indexes, and return the inspection's path."""
    audience = {"kind": "members", "members": [office.units[place] for place in places]}
    question = {**STATEMENT, "provisions": ["art_13"], "audience": audience}
    inspection = await office.officer().post("/v1/inspections", question, expect=201)
    return f"/v1/inspections/{inspection['id']}"


async def record_answer(office: CaseOffice, inspection: str, place: int) -> str:
    """Record a letter as the answer of the member at index ``place``, and return the self-assessment's path."""
    letter = {**await a_letter(office), "member_id": office.units[place]}
    assessment = await office.officer(4).post(f"{inspection}/incoming-letter", letter)
    return f"/v1/assessments/{assessment['id']}"


async def mark_answer(
    office: CaseOffice, assessment: str, entry: int = 1, expect: int = 200
) -> Any:
    body = {"entry": entry, "reason": REASON}
    return await office.officer().post(f"{assessment}/letter-in-error", body, expect)
