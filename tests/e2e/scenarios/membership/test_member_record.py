"""A unit's record (page and Excel file) before and after it leaves, and certificates about its past."""

import io
from dataclasses import dataclass
from datetime import date
from typing import Any

import httpx
import pytest
import pytest_asyncio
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


@dataclass(frozen=True)
class BeforeLeaving:
    """What was readable while the unit was a member and the ballot was open."""

    withdrawal_form: str
    votes: Any
    record_page: str
    books: dict[str, dict[str, list[Any]]]
    circulars_for_another_member: httpx.Response


async def read_before_leaving(suite: Suite, scenario: Scenario) -> BeforeLeaving:
    unit, other = scenario.units
    own = PortalClient.of_unit(suite, unit)
    readers = {
        "own": own,
        "secretary": PortalClient(suite, "secretary", Role.SECRETARY),
        "another member": PortalClient.of_unit(suite, other),
        "public": PortalClient(suite),
    }
    return BeforeLeaving(
        await own.text(f"/members/{unit}/withdrawal"),
        await own.api.get(f"/v1/votes/{unit}"),
        await own.html(f"/members/{unit}/record", "zh"),
        {name: await sheets(reader, unit) for name, reader in readers.items()},
        await scenario.unit(1).request("GET", f"/v1/circulars?unit={unit}"),
    )


@dataclass(frozen=True)
class FormerMember:
    id: str
    own: PortalClient
    names: list[str]
    before: BeforeLeaving


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def former(suite: Suite) -> FormerMember:
    """A unit that changes its name, votes against amending Article 7 (修改第七条), files a dispute, and leaves.

    The circulars are called 加入之前 (before it joins), 发给全体 (to all), 只给别家 (only to another member) and
    退出之后 (after it leaves).
    """
    async with association(suite, 1) as earlier:
        await issue_circular(earlier, "加入之前")
    async with association(suite, 2) as scenario:
        unit, other = scenario.units
    own, path = PortalClient.of_unit(suite, unit), f"/members/{unit}"
    old_name = (await own.api.get(f"/v1{path}"))["legal_name_zh"]
    renamed = {"legal_name_zh": "新名<b>有限公司"}
    await own.api.request("PATCH", f"/v1{path}", renamed, headers={"If-Match": "*"}, expect=200)
    await issue_circular(scenario, "发给全体")
    await issue_circular(scenario, "只给别家", audience={"kind": "members", "members": [other]})
    await own.api.put(f"{await open_a_ballot(scenario)}/vote", {"choice": "against"})
    await scenario.dispute(0, 1)

    before = await read_before_leaving(suite, scenario)

    await scenario.advance_days(31)  # the ballot closes
    await own.complete(f"{path}/withdrawal")
    await scenario.advance_days(1)
    await issue_circular(scenario, "退出之后")
    return FormerMember(unit, own, [old_name, renamed["legal_name_zh"]], before)


@pytest.mark.soak
async def test_the_withdrawal_form_summarizes_the_record(former: FormerMember) -> None:
    form, old_name = former.before.withdrawal_form, former.names[0]

    for text in (old_name, "修改第七条", "Dispute", "加入之前", "发给全体", "Download the record"):
        assert text in form
    assert "只给别家" not in form
    assert NOT_SHOWN not in form
    assert "stay readable for 24 months" in form


@pytest.mark.soak
async def test_a_member_reads_its_own_vote_dispute_and_new_name(former: FormerMember) -> None:
    before = former.before
    open_matters = before.books["own"]["What is open"]

    assert before.votes["items"][0]["choice"] == "against"
    assert len([row for row in open_matters if "#" in str(row[0])]) == 1, "the dispute's number"
    assert "新名&lt;b&gt;" in before.record_page


@pytest.mark.soak
async def test_a_record_hides_from_others_what_they_may_not_read(former: FormerMember) -> None:
    for reader in ("secretary", "another member", "public"):
        book = former.before.books[reader]
        assert "修改第七条" not in str(book), "the ballot is still open"
        assert ("发给全体" in str(book)) == (reader == "secretary")
        assert "Dispute" not in str(book)
        assert NOT_SHOWN in book["Results against it"][0][0]
    assert former.before.circulars_for_another_member.status_code == 404


@pytest.mark.soak
async def test_a_former_member_reads_its_whole_record_up_to_the_exit(former: FormerMember) -> None:
    own, unit, names = former.own, former.id, former.names

    path, book = f"/members/{unit}", await sheets(own, unit)

    assert [row[1] for row in book["Names"] if row[1]] == names
    assert book["Memberships"][0][1] == (await own.api.get(f"/v1{path}"))["ceased_on"]
    assert book["Votes"][0][2] == "Against"
    assert f"dev:{unit}" in book["Votes"][0][3]
    assert book["Who did what"][0][0] == "Withdrew from the convention"
    assert "发给全体" in str(book["Circulars that bind it"])
    assert "from before it joined" in book["Circulars that bind it"][-1][0]
    assert "from before it joined" in await own.text("/circulars")
    assert "退出之后" not in str(book)


@pytest.mark.soak
async def test_a_printed_record_states_its_date(former: FormerMember) -> None:
    own, path = former.own, f"/members/{former.id}"
    today = date.fromisoformat((await own.api.get("/v1/register"))["as_of"])

    assert f"As of {today.day} {today:%B %Y}" in await own.text(f"{path}/record")


@pytest.mark.soak
async def test_a_secretary_reads_the_circulars_up_to_the_exit(
    suite: Suite, former: FormerMember
) -> None:
    secretary, unit = PortalClient(suite, "secretary", Role.SECRETARY), former.id

    assert "加入之前" in str(await sheets(secretary, unit))
    assert "退出之后" not in str(await sheets(secretary, unit))


@pytest.mark.soak
async def test_the_public_reads_a_vote_but_not_who_cast_it(
    suite: Suite, former: FormerMember
) -> None:
    unit = former.id

    assert (await sheets(PortalClient(suite), unit))["Votes"][0][2:] == ("Against", None)


@pytest.mark.soak
async def test_a_former_member_gets_a_verifiable_certificate_that_its_record_links_to(
    former: FormerMember,
) -> None:
    own, path = former.own, f"/members/{former.id}"

    made = await own.submit(f"{path}/past-certificates")

    assert "That membership has ended" in (await own.get(made.headers["location"])).text
    verified = await own.text(f"/verify/{made.headers['location'].rpartition('/')[2]}")
    assert "That membership has ended" in verified
    assert "The register now shows" not in verified
    record = await own.html(f"{path}/record", "en")
    assert made.headers["location"] in record


@pytest.mark.soak
async def test_a_former_members_record_withholds_nothing_and_links_to_no_proposal(
    former: FormerMember,
) -> None:
    """A former member cannot open a proposal."""
    record = await former.own.html(f"/members/{former.id}/record", "en")

    assert NOT_SHOWN not in record
    assert "/proposals/" not in record


@pytest.mark.soak
async def test_a_former_member_is_told_why_it_cannot_open_a_result(former: FormerMember) -> None:
    own = former.own

    assert (
        "Your organization is no longer a member" in (await own.get_page("/case-results/999")).text
    )


@pytest.mark.soak
async def test_a_current_member_gets_no_certificate_of_past_membership(suite: Suite) -> None:
    async with association(suite, 1) as scenario:
        (unit,) = scenario.units
    own, path = PortalClient.of_unit(suite, unit), f"/members/{unit}"

    await own.api.post(f"/v1{path}/past-certificates", expect=409)
    assert (await own.get_page(f"{path}/past-certificates")).status_code == 403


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


async def test_verifying_an_unknown_clearance_says_that_there_is_none(suite: Suite) -> None:
    public = PortalClient(suite)

    assert "No such certificate" in (await public.get_page(f"/verify/clr_{'0' * 32}")).text


@pytest.fixture
def officer(suite: Suite) -> PortalClient:
    return PortalClient(suite, "clerk", Role.CASE_OFFICER)


async def decide_a_case(scenario: Scenario) -> dict[str, Any]:
    """Return a case against the first unit whose sanction is decided but not published."""
    case = await scenario.case(0)
    await scenario.decide(case, "circular")
    return case


async def publish(scenario: Scenario, case: dict[str, Any]) -> None:
    decider = scenario.officer(2)
    await scenario.do(decider, case, "publication", text={"zh": "经查，违反第十三条。"})


async def test_the_record_omits_a_complaint(suite: Suite, officer: PortalClient) -> None:
    async with association(suite, 2) as scenario:
        unit, _ = scenario.units
    own, record = PortalClient.of_unit(suite, unit), f"/members/{unit}/record"

    await scenario.report(reporter=1, respondent=0)

    for reader in (own, officer):
        assert "Complaint" not in await reader.text(record)


async def test_the_record_lists_a_case_only_once_it_is_served(
    suite: Suite, officer: PortalClient
) -> None:
    async with association(suite, 1) as scenario:
        (unit,) = scenario.units
    own, record = PortalClient.of_unit(suite, unit), f"/members/{unit}/record"

    case = await scenario.case(0)
    for reader in (own, officer):
        assert "Violation case" not in await reader.text(record)

    await scenario.decide(case, "circular")  # which includes serving it
    for reader in (own, officer):
        assert "Violation case" in await reader.text(record)


async def test_a_later_result_changes_neither_an_issued_clearance_nor_its_public_verification(
    suite: Suite, officer: PortalClient
) -> None:
    async with association(suite, 2) as scenario:
        unit, _ = scenario.units
    own, public = PortalClient.of_unit(suite, unit), PortalClient(suite)
    await scenario.report(reporter=1, respondent=0)  # an open complaint prevents no clearance
    case = await decide_a_case(scenario)
    clearance = await issue_clearance(own, officer, unit)
    verified = await verify_clearance(public, clearance)

    await publish(scenario, case)

    assert "no published result" in (await own.get(clearance)).text, "it stays as issued"
    assert await verify_clearance(public, clearance) == verified, "results are not public"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def sanctioned(suite: Suite) -> Scenario:
    """Two members. A result that begins with 经查 has been published against the first."""
    async with association(suite, 2) as scenario:
        await publish(scenario, await decide_a_case(scenario))
    return scenario


async def test_a_published_result_is_only_in_the_record_of_its_respondent(
    suite: Suite, officer: PortalClient, sanctioned: Scenario
) -> None:
    unit, other = sanctioned.units
    own, record = PortalClient.of_unit(suite, unit), f"/members/{unit}/record"

    assert "经查" in await own.text(record)
    assert "经查" not in await officer.text(f"/members/{other}/record")


async def test_a_published_result_prevents_a_clearance_only_for_its_respondent(
    suite: Suite, officer: PortalClient, sanctioned: Scenario
) -> None:
    unit, other = sanctioned.units
    own, clearances = PortalClient.of_unit(suite, unit), f"/v1/clearances/{unit}"

    for page in (f"/members/{unit}/record", f"/members/{unit}"):
        assert "Get a no-violation certificate" not in await own.text(page)
    assert (await own.api.post(clearances, expect=409))["code"] == "has_result"
    await officer.api.post(f"/v1/clearances/{other}", expect=201)


async def test_a_registrar_or_another_member_learns_of_no_result_by_requesting_a_clearance(
    suite: Suite,
) -> None:
    async with association(suite, 2) as scenario:
        clearances = f"/v1/clearances/{scenario.units[0]}"

    await publish(scenario, await decide_a_case(scenario))

    await scenario.with_role(Role.REGISTRAR).post(clearances, expect=404)
    await scenario.unit(1).post(clearances, expect=404)


async def test_an_unknown_member_gets_no_clearance(officer: PortalClient) -> None:
    await officer.api.post(f"/v1/clearances/mem_{'0' * 32}", expect=404)
