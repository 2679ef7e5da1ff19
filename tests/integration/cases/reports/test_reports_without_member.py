"""Reports filed without the ``Gongyue-Member`` header (Art. 22)."""

from typing import Any

from deploy.demo.association import CONDUCT, TEXT
from deploy.demo.caller import Caller
from tests.support.cases.deadlines import advance_days
from tests.support.cases.office import CaseOffice

A, B, C = range(3)
ALLEGATIONS = [{**CONDUCT, "citation": "第十三条"}]


async def report(caller: Caller, respondent: str) -> tuple[str, Any]:
    """Report a unit with evidence. Returns the path of the evidence and the report."""
    evidence = await caller.post("/v1/documents", content=b"%PDF-1.7", expect=201)
    documents = [{"id": evidence["id"], "title": "截图"}]
    body = {"respondent": respondent, "text": TEXT, "allegations": ALLEGATIONS}
    filed = await caller.post("/v1/reports", {**body, "documents": documents}, expect=201)
    return f"/v1/documents/{evidence['id']}", filed


def capacities(filed: Any) -> list[tuple[str, str | None]]:
    return [(p["capacity"], p["member_id"]) for p in filed["participants"]]


async def test_the_only_member_that_the_caller_represents_is_the_reporter(
    office: CaseOffice,
) -> None:
    """The report has a member's screening deadline. The member can read it and its evidence with or without the
    header.
    """
    sub = f"rep of {office.units[A]}"
    evidence, filed = await report(office.app.as_(sub), office.units[B])
    assert ("reporter", office.units[A]) in capacities(filed)
    assert [d["rule"] for d in filed["deadlines"]] == ["violation.screening_term"]
    await office.appoint(A, "colleague")
    for caller in (office.app.as_(sub), office.unit(A), office.app.as_("colleague")):
        assert await caller.get(f"/v1/reports/{filed['id']}") == filed
        assert [r["id"] for r in (await caller.get("/v1/reports"))["items"]] == [filed["id"]]
        await caller.request("GET", evidence, expect=200)


async def test_a_report_about_the_own_unit_stays_hidden_from_the_unit(office: CaseOffice) -> None:
    """The same applies to any report by a representative who explicitly acts for no member."""
    person = f"rep of {office.units[A]}"
    private = office.app.as_(person, member="none")
    await office.appoint(A, "colleague")
    for caller, respondent in ((office.app.as_(person), A), (private, B)):
        evidence, filed = await report(caller, office.units[respondent])
        assert "reporter" not in dict(capacities(filed))
        assert filed["deadlines"] == []
        for own in (private, office.app.as_(person), office.unit(A)):
            assert (await own.get(f"/v1/reports/{filed['id']}"))["status"] == "open"
            await own.request("GET", evidence, expect=200)
        for path in (evidence, f"/v1/reports/{filed['id']}"):
            await office.app.as_("colleague").request("GET", path, expect=404)


async def test_a_removed_representative_cannot_read_the_evidence_filed_for_the_member(
    office: CaseOffice,
) -> None:
    representative = office.app.as_(f"rep of {office.units[A]}")
    evidence, _ = await report(representative, office.units[B])

    await office.remove_representative(A)

    await representative.request("GET", evidence, expect=404)


async def test_a_representative_must_name_the_member_only_if_they_have_several(
    office: CaseOffice,
) -> None:
    person = office.app.as_("person")
    _, tip = await report(person, office.units[C])

    await office.appoint(A, "person")
    assert (await person.get(f"/v1/reports/{tip['id']}"))["status"] == "open"

    await office.appoint(B, "person")
    body = {"respondent": office.units[C], "text": TEXT, "allegations": ALLEGATIONS}
    refused = [
        await person.request("POST", "/v1/reports", body),
        await person.request("POST", "/v1/documents", content=b"1"),
        await person.request("GET", "/v1/reports"),
        await person.request("GET", f"/v1/reports/{tip['id']}"),
    ]

    assert {(answer.status_code, answer.json()["code"]) for answer in refused} == {
        (422, "member_not_named")
    }
    assert "Gongyue-Member" in refused[0].json()["detail"]


async def test_filters_and_sorting_show_an_informant_the_outcome_but_not_the_progress(
    office: CaseOffice,
) -> None:
    person = office.app.as_("person")
    _, late = await report(person, office.units[B])
    await advance_days(office, 60)  # past the deadline for screening
    _, recent = await report(person, office.units[C])

    async def listed(caller: Caller) -> list[list[str]]:
        queries = ("status=received", "overdue=true", "sort=last_day")
        lists = [await caller.list_all(f"/v1/reports?{query}") for query in queries]
        return [[tip["id"] for tip in tips] for tips in lists]

    newest_first = [recent["id"], late["id"]]
    assert await listed(office.officer()) == [newest_first, [late["id"]], newest_first]
    assert await listed(person) == [[], [], sorted(newest_first)]  # by id, not by deadline

    refusal = f"/v1/reports/{late['id']}/refusal"
    await office.officer().post(refusal, {"text": TEXT}, headers={"If-Match": "*"})
    assert len(await person.list_all("/v1/reports?status=refused")) == 1


async def test_paging_by_due_date_passes_reports_without_a_deadline(office: CaseOffice) -> None:
    person = office.app.as_("person")
    for respondent in (B, C):
        await report(person, office.units[respondent])
    await advance_days(office, 60)

    path = "/v1/reports?sort=last_day&limit=1"
    for caller in (office.officer(), person):
        first = await caller.get(path)
        second = await caller.get(f"{path}&cursor={first['next_cursor']}")
        assert first["items"][0]["id"] != second["items"][0]["id"]
        assert second["next_cursor"] is None
