"""A unit's record (page and Excel file) before and after it leaves, and certificates about its past."""

import io
from datetime import date
from typing import Any

import pytest
from openpyxl import load_workbook

from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite
from tests.support.pages.portal_client import PortalClient
from tests.support.requests.world import a_circular
from tests.support.scenario import Scenario, association

pytestmark = pytest.mark.asyncio(loop_scope="module")

PUBLIC_CLEARANCE_FIELDS = (
    "id object url member_id identifier legal_name_zh legal_name_en as_of issued_at original"
)
NOT_SHOWN = "Not shown with your permissions"


async def sheets(reader: PortalClient, unit: str) -> dict[str, list[Any]]:
    """Download the unit's record and return the rows of each sheet, without the header."""
    book = load_workbook(io.BytesIO(await reader.download(f"/en/members/{unit}/record.xlsx")))
    return {sheet.title: list(sheet.values)[1:] for sheet in book}


async def issue_circular(scenario: Scenario, title: str, **changes: Any) -> None:
    secretary = scenario.with_role(Role.SECRETARY)
    body = a_circular(title={"zh": title}, **changes)
    draft = await secretary.post("/v1/circulars", body, expect=201)
    path, headers = f"/v1/circulars/{draft['id']}/issue", {"If-Match": "*"}
    await secretary.request("POST", path, headers=headers, expect=200)


async def open_a_ballot(scenario: Scenario) -> str:
    secretary = scenario.with_role(Role.SECRETARY)
    proposal = {
        "base_version": (await secretary.get("/v1/convention"))["version"]["version"],
        "changes": [{"kind": "replace", "id": "art_7", "texts": {"zh": "新条文。"}}],
        "title": {"zh": "修改第七条"},
        "reasons": {"zh": "更为清楚。"},
    }
    proposed = await secretary.post("/v1/proposals", proposal, expect=201)
    await scenario.advance_days(16)
    return f"/v1/proposals/{proposed['id']}"


async def assert_withdrawal_form_summarizes_the_record(
    own: PortalClient, unit: str, old_name: str
) -> None:
    form = await own.text(f"/members/{unit}/withdrawal")

    for text in (old_name, "修改第七条", "Dispute", "加入之前", "发给全体", "Download the record"):
        assert text in form
    assert "只给别家" not in form
    assert NOT_SHOWN not in form
    assert "stay readable for 24 months" in form


async def assert_own_record_has_the_vote_dispute_and_new_name(own: PortalClient, unit: str) -> None:
    assert (await own.api.get(f"/v1/votes/{unit}"))["items"][0]["choice"] == "against"
    open_matters = (await sheets(own, unit))["What is open"]
    assert len([row for row in open_matters if "#" in str(row[0])]) == 1
    assert "新名&lt;b&gt;" in await own.html(f"/members/{unit}/record", "zh")


async def assert_others_read_only_what_they_may(
    suite: Suite, scenario: Scenario, secretary: PortalClient
) -> None:
    unit, other = scenario.units
    for reader in (secretary, PortalClient.of_unit(suite, other), PortalClient(suite)):
        book = await sheets(reader, unit)
        assert "修改第七条" not in str(book), "the ballot is still open"
        assert ("发给全体" in str(book)) == (reader is secretary)
        assert "Dispute" not in str(book)
        assert NOT_SHOWN in book["Results against it"][0][0]
    await scenario.unit(1).get(f"/v1/circulars?unit={unit}", expect=404)


async def assert_a_current_member_gets_no_certificate_of_past_membership(
    own: PortalClient, path: str
) -> None:
    await own.api.post(f"/v1{path}/past-certificates", expect=409)
    assert (await own.get_page(f"{path}/past-certificates")).status_code == 403


async def assert_a_secretary_reads_the_circulars_up_to_the_exit(
    secretary: PortalClient, unit: str
) -> None:
    assert "加入之前" in str(await sheets(secretary, unit))
    assert "退出之后" not in str(await sheets(secretary, unit))


async def assert_the_public_reads_the_vote_but_not_who_cast_it(suite: Suite, unit: str) -> None:
    assert (await sheets(PortalClient(suite), unit))["Votes"][0][2:] == ("Against", None)


@pytest.mark.soak
async def test_a_unit_reads_its_record_before_and_after_it_leaves(suite: Suite) -> None:
    async with association(suite, 1) as earlier:
        await issue_circular(earlier, "加入之前")
    async with association(suite, 2) as scenario:
        unit, other = scenario.units
    own, path = PortalClient.of_unit(suite, unit), f"/members/{unit}"
    secretary = PortalClient(suite, "secretary", Role.SECRETARY)
    old_name = (await own.api.get(f"/v1{path}"))["legal_name_zh"]
    renamed = {"legal_name_zh": "新名<b>有限公司"}
    await own.api.request("PATCH", f"/v1{path}", renamed, headers={"If-Match": "*"}, expect=200)
    await issue_circular(scenario, "发给全体")
    await issue_circular(scenario, "只给别家", audience={"kind": "members", "members": [other]})
    await own.api.put(f"{await open_a_ballot(scenario)}/vote", {"choice": "against"})
    await scenario.dispute(0, 1)

    await assert_withdrawal_form_summarizes_the_record(own, unit, old_name)
    await assert_own_record_has_the_vote_dispute_and_new_name(own, unit)
    await assert_others_read_only_what_they_may(suite, scenario, secretary)

    await scenario.advance_days(31)  # the ballot closes
    await assert_a_current_member_gets_no_certificate_of_past_membership(own, path)

    await own.complete(f"{path}/withdrawal")
    await scenario.advance_days(1)
    await issue_circular(scenario, "退出之后")

    await assert_record_complete_after_leaving(own, unit, [old_name, renamed["legal_name_zh"]])
    await assert_a_secretary_reads_the_circulars_up_to_the_exit(secretary, unit)
    await assert_the_public_reads_the_vote_but_not_who_cast_it(suite, unit)
    await assert_record_links_after_leaving(own, unit)


async def assert_record_complete_after_leaving(
    own: PortalClient, unit: str, names: list[str]
) -> None:
    path, book = f"/members/{unit}", await sheets(own, unit)
    assert [row[1] for row in book["Names"] if row[1]] == names
    assert book["Memberships"][0][1] == (await own.api.get(f"/v1{path}"))["ceased_on"]
    assert book["Votes"][0][2] == "Against"
    assert f"dev:{unit}" in book["Votes"][0][3]
    assert book["Who did what"][0][0] == "Withdrew from the convention"
    assert "发给全体" in str(book["Circulars that bind it"])
    assert "from before it joined" in book["Circulars that bind it"][-1][0]
    assert "from before it joined" in await own.text("/circulars")
    today = date.fromisoformat((await own.api.get("/v1/register"))["as_of"])
    assert f"As of {today.day} {today:%B %Y}" in await own.text(f"{path}/record"), (
        "a printed record has its day"
    )
    assert "退出之后" not in str(book)


async def assert_record_links_after_leaving(own: PortalClient, unit: str) -> None:
    """Check that a former member's record links to its certificate and not to pages that it cannot open."""
    path = f"/members/{unit}"
    made = await own.submit(f"{path}/past-certificates")
    assert "That membership has ended" in (await own.get(made.headers["location"])).text
    verified = await own.text(f"/verify/{made.headers['location'].rpartition('/')[2]}")
    assert "That membership has ended" in verified
    assert "The register now shows" not in verified
    record = await own.html(f"{path}/record", "en")
    assert made.headers["location"] in record
    assert NOT_SHOWN not in record
    assert "/proposals/" not in record
    assert (
        "Your organization is no longer a member" in (await own.get_page("/case-results/999")).text
    )


async def assert_record_omits_undisclosed_matters(
    readers: tuple[PortalClient, ...], record: str
) -> None:
    for reader in readers:
        assert "Violation case" not in await reader.text(record), "it is not served yet"
        assert "Complaint" not in await reader.text(record)


async def issue_clearance(own: PortalClient, officer: PortalClient, unit: str) -> str:
    """Get a no-violation certificate, which the record must link to, and return its address."""
    address = (await own.submit(f"/clearances/{unit}")).headers["location"]

    assert address in await officer.html(f"/members/{unit}/record", "en")
    assert "Get a no-violation certificate" in await own.text(f"/members/{unit}")
    assert "no published result" in (await own.get(address)).text
    return address


async def verify_clearance(public: PortalClient, address: str) -> tuple[str, Any]:
    """Return what the public reads about a certificate, on the page and in the API."""
    id = address.rpartition("/")[2]
    verified = await public.text(f"/verify/{id}")
    response = await public.api.request("GET", f"/v1/clearance-certificates/{id}", expect=200)

    assert "no published result" in verified
    assert response.headers["cache-control"] == "no-store"
    assert response.json().keys() == set(PUBLIC_CLEARANCE_FIELDS.split())
    return verified, response.json()


async def assert_a_published_result_prevents_a_clearance(
    scenario: Scenario, own: PortalClient, unit: str
) -> None:
    record, clearances = f"/members/{unit}/record", f"/v1/clearances/{unit}"
    assert "经查" in await own.text(record)
    for page in (record, f"/members/{unit}"):
        assert "Get a no-violation certificate" not in await own.text(page)
    assert (await own.api.post(clearances, expect=409))["code"] == "has_result"
    await scenario.with_role(Role.REGISTRAR).post(clearances, expect=404)
    await scenario.unit(1).post(clearances, expect=404)


async def assert_other_units_still_get_a_clearance(officer: PortalClient, other: str) -> None:
    assert "经查" not in await officer.text(f"/members/{other}/record")
    await officer.api.post(f"/v1/clearances/{other}", expect=201)
    await officer.api.post(f"/v1/clearances/mem_{'0' * 32}", expect=404)


async def test_verifying_an_unknown_clearance_says_that_there_is_none(suite: Suite) -> None:
    public = PortalClient(suite)

    assert "No such certificate" in (await public.get_page(f"/verify/clr_{'0' * 32}")).text


async def test_a_case_enters_the_record_once_served_and_prevents_a_clearance_once_published(
    suite: Suite,
) -> None:
    async with association(suite, 2) as scenario:
        unit, other = scenario.units
    own = PortalClient.of_unit(suite, unit)
    officer = PortalClient(suite, "clerk", Role.CASE_OFFICER)
    public, record = PortalClient(suite), f"/members/{unit}/record"

    await scenario.report(1, 0)
    case = await scenario.case(0)
    await assert_record_omits_undisclosed_matters((own, officer), record)

    await scenario.decide(case, "circular")
    for reader in (own, officer):
        assert "Violation case" in await reader.text(record)
    clearance = await issue_clearance(own, officer, unit)
    verified = await verify_clearance(public, clearance)

    decider = scenario.officer(2)
    await scenario.do(decider, case, "publication", text={"zh": "经查，违反第十三条。"})
    await assert_a_published_result_prevents_a_clearance(scenario, own, unit)
    assert "no published result" in (await own.get(clearance)).text, "it stays as issued"
    assert await verify_clearance(public, clearance) == verified, "results are not public"
    await assert_other_units_still_get_a_clearance(officer, other)
