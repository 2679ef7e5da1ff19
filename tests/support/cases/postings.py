"""Helpers for cases against a member for which nobody can open cases."""

from typing import Any

from tests.support.cases.office import CaseOffice
from tests.support.cases.violation_case import C, Case


async def served_by_post(office: CaseOffice) -> Case:
    """Remove a member's only representative, and serve allegations on it as docket entry 3."""
    await office.remove_representative(C)
    case = await Case.open(office)
    await case.serve()
    return case


async def postings_of(case: Case) -> Any:
    return await case.office.officer().get(f"{case.path}/postings")


async def unposted_kinds(office: CaseOffice) -> list[str]:
    papers = await office.officer().list_all("/v1/violation-cases/unposted")
    return [paper["kind"] for paper in papers]


async def post_today(case: Case, number: int, *, officer: int = 1, expect: int = 200) -> Any:
    body = {"posted_on": (await postings_of(case))["as_of"]}
    return await case.as_officer(officer, f"letters/{number}/posting", body, expect)


async def view(case: Case, *, version: int | None = None) -> None:
    """Show the case to the respondent's representative, by default with all its papers."""
    version = version or (await case.office.officer().get(case.path))["version"]
    await case.unit.request("POST", f"{case.path}/viewing", {"version": version}, expect=204)
