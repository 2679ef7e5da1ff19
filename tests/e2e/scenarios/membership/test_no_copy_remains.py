"""After a deletion or a block, the text is gone from every database column except those listed here.

Every text field of a request gets a unique marker. A new field fails these tests until it is given a marker or added to
``RETAINED_FIELDS``.
"""

from collections.abc import Iterator, Mapping
from secrets import randbelow, token_hex
from typing import Any

import pytest

from deploy.demo.association import CONDUCT
from deploy.demo.caller import Caller, path_of
from deploy.demo.member_list import invented_identifier
from services.cases.reports.usecases import delete_outdated_senders
from tests.support.cases.stages import REPORTED
from tests.support.eventually import eventually
from tests.support.membership.deletion_office import RNG, DeletionOffice
from tests.support.membership.personal_data_search import columns_with, find_traces, read_cells
from tests.support.pages.portal_client import PortalClient
from tests.support.requests.mistake import REFUSAL
from tests.support.requests.world import a_circular, a_mandate, application_fields
from tests.support.scenario import Scenario, scenario_of
from tests.support.scenarios.house_rules import rule_change
from tests.support.scenarios.personal_data import (
    ACCOUNT_COLUMNS,
    LONG_AGO,
    office,
    request_deletion,
)

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="module")]

__all__ = ["office"]

WHY = {"reasons": "It had personal data."}

ACCOUNT = "An account stays, because the register's hash chain covers it."
OF_THE_UNIT = "It describes the company, not a person."
IN_THE_DOCKET = "Dockets never change."
NAMES_THE_BLOCK = "A block erases the text. The title and the audience say what was blocked."
RETAINED_FIELDS = {
    "/v1/applications": {
        **dict.fromkeys(("entrusted.subject", "legal_representative_subject"), ACCOUNT),
        **dict.fromkeys(("identifier", "particulars.group", "particulars.sectors"), OF_THE_UNIT),
        **dict.fromkeys(("particulars.legal_name_en", "particulars.legal_name_zh"), OF_THE_UNIT),
    },
    "/v1/members/{member_id}/representatives": {"subject": ACCOUNT},
    "/v1/members/{member_id}/invitations": {},
    "/v1/reports": {
        **dict.fromkeys(("allegations", "documents", "respondent", "text"), IN_THE_DOCKET),
        "confirmed_disclosures": "It only repeats parts of the text, and is not stored.",
    },
    "/v1/violation-cases/{id}/publication": {
        "document_number": "It says which notice was blocked."
    },
    "/v1/circulars": dict.fromkeys(("audience", "title"), NAMES_THE_BLOCK),
}
"""For each route, the text fields that are retained after a deletion or block, with the reason."""

RETAINED_COLUMNS = {"cases.docket_entries.details": IN_THE_DOCKET}
"""The columns that retain the marker of a blocked result, with the reason."""


class Markers(dict[str, str]):
    """A unique marker string for each field, generated on first use."""

    def __missing__(self, field: str) -> str:
        digits = f"{randbelow(10**10):010}"
        word = "".join("bcdfghjkmn"[int(digit)] for digit in digits)
        if field.endswith("email"):
            word += "@marker.example"
        return self.setdefault(field, f"1{digits}" if field.endswith("phone") else word)

    async def found(self, office: DeletionOffice) -> dict[str, set[str]]:
        """Return, for each field, the database columns that contain its marker."""
        cells = await read_cells(office.urls)
        found = {field: columns_with(cells, marker) for field, marker in self.items()}
        return {field: columns for field, columns in found.items() if columns}

    async def check_stored(self, office: DeletionOffice, *routes: str) -> None:
        """Assert that every text field of ``routes`` has a marker or is listed as retained, and that every marker is
        stored.
        """
        document = (await office.suite.http.get("/openapi.json")).json()
        for route in routes:
            body = document["paths"][route]["post"]["requestBody"]["content"]["application/json"]
            fields = set(text_fields(body["schema"], document["components"]["schemas"]))
            kept = tuple(f"{name}." for name in RETAINED_FIELDS[route])
            assert {f for f in fields if not f"{f}.".startswith(kept)} <= self.keys(), route
        assert (await self.found(office)).keys() == self.keys()


def text_fields(schema: Mapping[str, Any], named: Mapping[str, Any], at: str = "") -> Iterator[str]:
    if "$ref" in schema:
        yield from text_fields(named[schema["$ref"].rpartition("/")[2]], named, at)
    for other in (*schema.get("anyOf", ()), *schema.get("oneOf", ()), schema.get("items")):
        yield from text_fields(other, named, at) if other else ()
    for name, field in schema.get("properties", {}).items():
        yield from text_fields(field, named, f"{at}.{name}".lstrip("."))
    is_text = schema.get("type") == "string" and not schema.keys() & {"enum", "const"}
    if is_text and schema.get("format") not in ("date", "date-time"):
        yield at


def idempotency_header() -> dict[str, str]:
    """Return an ``Idempotency-Key`` header, which makes the service store the response as another copy of the data."""
    return {"Idempotency-Key": token_hex()}


async def application_of(person: PortalClient, markers: Markers, identifier: str) -> Any:
    body = {"identifier": identifier, **application_fields(), "remark": markers["remark"]}
    for name in ("legal_representative", "contact_email", "contact_phone"):
        body["particulars"][name] = markers[f"particulars.{name}"]
    body["legal_representative_subject"] = {"sub": "chair@home.example"}
    body["clerk"] = {"name": markers["clerk.name"], "scopes": ["circulars"]}
    agent = {"name": markers["entrusted.name"], "subject": {"sub": "agent@home.example"}}
    body["entrusted"] = [{**agent, "valid_from": LONG_AGO}]
    made = await person.api.post("/v1/applications", body, 201, headers=idempotency_header())
    files = f"{path_of(made)}/documents?title={markers['file name']}.txt"
    await person.api.post(files, content=markers["file"], expect=201, headers=idempotency_header())
    return await person.api.get(path_of(made))


async def test_deletion_leaves_no_copy_of_a_refused_application(office: DeletionOffice) -> None:
    markers, person = Markers(), PortalClient(office.suite, "refused@home.example")
    application = await application_of(person, markers, invented_identifier(RNG))
    await office.first.api.act(application, "refusal", REFUSAL)
    await office.suite.advance(3)
    await markers.check_stored(office, "/v1/applications")
    await office.delete(await request_deletion(person))
    assert await markers.found(office) == {}


async def retract_an_application_to_rejoin(
    office: DeletionOffice, person: PortalClient, markers: Markers, former_chief: str
) -> None:
    """Apply for a former member, and retract the application while its approval awaits the second registrar."""
    chief, unit = await office.admit(former_chief)
    identifier = (await chief.get(unit))["identifier"]
    await chief.post(f"{unit}/withdrawal", {})

    application = await application_of(person, markers, identifier)
    await office.first.api.act(
        application, "approval", expect=409
    )  # saved for the second registrar
    await person.api.act(application, "retraction")


async def assert_the_approval_request_and_an_email_have_the_name(
    office: DeletionOffice, markers: Markers
) -> None:
    copies = (await markers.found(office))["particulars.legal_representative"]
    assert {"membership.pending_acts.question", "notifications.letters.texts"} <= copies


@pytest.mark.parametrize("days", [1, 40], ids=["approval waiting", "approval lapsed"])
async def test_deletion_leaves_no_copy_of_a_retracted_application_to_rejoin(
    office: DeletionOffice, days: int
) -> None:
    markers, person = Markers(), PortalClient(office.suite, f"returning{days}@home.example")
    await retract_an_application_to_rejoin(office, person, markers, f"chief{days}@former.example")
    await office.suite.advance(days)
    await markers.check_stored(office, "/v1/applications")
    await assert_the_approval_request_and_an_email_have_the_name(office, markers)

    await office.delete(await request_deletion(person))

    assert await markers.found(office) == {}


async def test_deletion_leaves_no_copy_of_a_former_contact(office: DeletionOffice) -> None:
    contact, person = Markers(), PortalClient(office.suite, "person@contacts.example")
    chief, unit = await office.admit("chief@contacts.example")
    former = {"contact_email": contact["email"], "contact_phone": contact["phone"]}
    current = {"contact_email": "next@contacts.example", "contact_phone": "010-12345678"}
    for new in (former, current):
        await chief.request("PATCH", unit, new, headers={"If-Match": "*"}, expect=200)
    await office.suite.advance(3)
    await contact.check_stored(office)

    await office.delete(await request_deletion(person, person_email=contact["email"]))

    assert await contact.found(office) == {}


CONTACT_COLUMNS = {
    "contact_person": "联系人",
    "contact_email": "联系邮箱",
    "contact_phone": "联系电话",
}


async def import_row(office: DeletionOffice, row: Mapping[str, str], query: str = "") -> str:
    """Import a list with one row, and return the path of its member."""
    file = f"{','.join(row)}\n{','.join(row.values())}\n".encode()
    sent = {"content": file, "headers": {"Content-Type": "text/csv", **idempotency_header()}}
    registrar = office.first.api
    job = path_of(await registrar.post(f"/v1/imports?with_extras=true{query}", expect=202, **sent))

    async def is_done() -> bool:
        return bool((await registrar.get(job))["finished_at"])

    await eventually(is_done)
    (result,) = await registrar.list_all(f"{job}/rows")
    assert result["member_id"], result
    return f"/v1/members/{result['member_id']}"


async def import_and_invite(office: DeletionOffice, contact: Markers) -> str:
    """Import a member with a marker in each contact detail, invite its address, and return the member's path."""
    row = {"单位名称": f"{token_hex(4)}有限公司", "统一社会信用代码": invented_identifier(RNG)}
    row["入会日期"] = "2014-08-21"
    row |= {column: contact[field] for field, column in CONTACT_COLUMNS.items()}
    unit = await import_row(office, row)

    invitation = {"member_id": unit.rpartition("/")[2]}
    pending = await office.first.api.post("/v1/member-access/invitations", invitation, 202)
    await office.second.api.approve(pending)
    await office.suite.advance(1)
    return unit


async def change_contact(
    office: DeletionOffice, unit: str, way: str, changes: Mapping[str, str]
) -> None:
    registrar = office.first.api
    if way == "form":
        await registrar.request("PATCH", unit, changes, headers={"If-Match": "*"}, expect=200)
    else:
        row = {"统一社会信用代码": (await registrar.get(unit))["identifier"]}
        row |= {CONTACT_COLUMNS[field]: text for field, text in changes.items()}
        await import_row(office, row, "&has_changes=true")
    await office.suite.advance(1)


async def choose_if_shared(office: DeletionOffice, page: str, name: str) -> None:
    if "Choose the person" in await office.first.text(page):
        people = (await office.first.api.get(f"/v1{page}/people"))["items"]
        (chosen,) = (person["id"] for person in people if person["name"] == name)
        await office.first.complete(f"{page}/person", {"people": chosen})


async def assert_the_line_is_true(
    office: DeletionOffice, unit: str, line: Mapping[str, Any]
) -> None:
    """A retained value is on the member's page. A deleted one is nowhere, except that an address stays as an account."""
    shown = await office.first.text(unit.removeprefix("/v1"))
    for field, value in line["data"].items():
        found = await office.first.api.list_all(f"/v1/members?q={value}")
        if line["kept_because"]:
            assert value in shown
        elif field == "contact_email":
            assert await find_traces(office.urls, value) <= ACCOUNT_COLUMNS
        else:
            assert (await find_traces(office.urls, value), found) == (set(), [])


@pytest.mark.parametrize(
    ("way", "steps"),
    [
        ("form", [("contact_email",)]),
        ("import", [("contact_person", "contact_phone")]),
        ("form", [("contact_email",), ("contact_person", "contact_phone")]),
        ("import", [tuple(CONTACT_COLUMNS)]),
    ],
    ids=["new address", "shared mailbox", "replaced in two steps", "replaced"],
)
async def test_each_line_of_the_answer_about_an_imported_contact_is_true(
    office: DeletionOffice, way: str, steps: list[tuple[str, ...]]
) -> None:
    contact, later = Markers(), Markers()
    unit = await import_and_invite(office, contact)
    for fields in steps:
        await change_contact(office, unit, way, {field: later[field] for field in fields})
    page = await request_deletion(office.first, person_email=contact["contact_email"])
    await choose_if_shared(office, page, contact["contact_person"])
    preview = await office.first.api.get(f"/v1{page}")

    await office.delete(page)

    lines = [line for line in preview["places"] if line["place"] in ("contact", "mandate")]
    deleted = {
        value for line in lines if not line["kept_because"] for value in line["data"].values()
    }
    assert {value for line in lines for value in line["data"].values()} == set(contact.values())
    assert deleted == {contact[field] for field in later}
    for line in lines:
        await assert_the_line_is_true(office, unit, line)

    answer = await office.first.api.get(f"/v1{page}")
    assert answer["places"] == [line | {"data": {}} for line in preview["places"]]
    assert not [value for value in later.values() if value in str(preview)]
    assert (await later.found(office)).keys() == later.keys()


async def invite_and_remove(office: DeletionOffice, person: PortalClient, name: str) -> None:
    """A new member invites the person under this name. The person accepts, and is removed."""
    chief, unit = await office.admit("chief@invitations.example")
    invited = a_mandate("", name=name)
    del invited["subject"]
    sent = await chief.post(f"{unit}/invitations", invited, 201, headers=idempotency_header())

    claim = {"code": sent["code"]}
    claimed = await person.api.post("/v1/claims", claim, 201, headers=idempotency_header())
    await chief.post(
        f"{unit}/representatives/{claimed['id']}/removal", headers=idempotency_header()
    )


async def test_deletion_leaves_no_copy_of_an_invitation(office: DeletionOffice) -> None:
    invitation, person = Markers(), PortalClient(office.suite, "agent@invitations.example")
    await invite_and_remove(office, person, invitation["name"])
    await office.suite.advance(3)
    await invitation.check_stored(office, "/v1/members/{member_id}/invitations")

    await office.delete(await request_deletion(person))

    assert await invitation.found(office) == {}


async def test_deletion_leaves_no_copy_of_a_removed_mandate(office: DeletionOffice) -> None:
    mandate, person = Markers(), PortalClient(office.suite, "agent@mandates.example")
    chief, unit = await office.admit("chief@mandates.example")
    path, given = (
        f"{unit}/representatives",
        a_mandate("agent@mandates.example", name=mandate["name"]),
    )
    appointed = await chief.post(path, given, 201, headers=idempotency_header())
    await chief.post(f"{path_of(appointed)}/removal", headers=idempotency_header())
    await office.suite.advance(3)
    await mandate.check_stored(office, "/v1/members/{member_id}/representatives")

    await office.delete(await request_deletion(person))

    assert await mandate.found(office) == {}


async def issue_a_circular(secretary: Caller, markers: Markers, unit: str) -> tuple[str, str]:
    """Issue a circular with a file to the member at the path ``unit``. Return the paths of the circular and the file."""
    draft = a_circular(
        body={"zh": markers["body.zh"], "en": markers["body.en"]},
        reply_slip=markers["reply_slip"],
        acknowledgement_required=True,
        audience={"kind": "members", "members": [unit.rpartition("/")[2]]},
    )
    path = path_of(await secretary.post("/v1/circulars", draft, 201, headers=idempotency_header()))
    file = await secretary.post(
        f"{path}/documents?title=list.txt",
        content=markers["file"],
        expect=201,
        headers=idempotency_header(),
    )

    await secretary.post(f"{path}/issue", headers={"If-Match": "*", **idempotency_header()})
    return path, f"{path}/documents/{file['id']}"


async def copy_into_a_correction(secretary: Caller, markers: Markers, path: str) -> None:
    mistake = {"mistake": markers["mistake"]}
    copy = await secretary.post(
        f"{path}/correction", mistake, 201, headers={"If-Match": "*", **idempotency_header()}
    )
    await secretary.post(
        f"{path_of(copy)}/issue", headers={"If-Match": "*", **idempotency_header()}
    )


async def read_the_circular(chief: Caller, key: Mapping[str, str]) -> str:
    """Mark the member's first circular as read, and return the response, which is stored for the idempotency key."""
    *_, notice = (n for n in await chief.list_all("/v1/inbox") if "circular.issued" in n["kind"])
    return (await chief.request("POST", f"{path_of(notice)}/read", headers=key, expect=200)).text


async def block(office: DeletionOffice, *paths: str) -> None:
    secretary = office.first.api
    for blocked in paths:
        waits = await secretary.post(f"{blocked}/blocking", WHY, 202, headers=idempotency_header())
        await office.second.api.approve(waits)
    await office.suite.advance(1)


async def test_blocking_leaves_no_copy_of_a_circular(office: DeletionOffice) -> None:
    """The copies are in a correction, in an e-mail, and in the stored response to a request."""
    markers, secretary, key = Markers(), office.first.api, idempotency_header()
    chief, unit = await office.admit("chief@reader.example", contact_email="desk@reader.example")
    circular, file = await issue_a_circular(secretary, markers, unit)

    await copy_into_a_correction(secretary, markers, circular)
    await office.suite.advance(1)
    await office.wait_for_email("desk@reader.example", "用户信息保护")
    assert markers["body.zh"] in await read_the_circular(chief, key)
    await markers.check_stored(office, "/v1/circulars")

    await block(office, circular, file)

    assert await markers.found(office) == {}
    assert markers["body.zh"] not in await read_the_circular(chief, key)


async def with_a_member(office: DeletionOffice, chief: str) -> tuple[Scenario, Caller]:
    member, path = await office.admit(chief)
    scenario = scenario_of(office.suite, [path.rpartition("/")[2]])
    scenario.unit = lambda _place: member  # it has no demo account that could open its papers
    return scenario, member


async def publish_a_result(scenario: Scenario, words: Mapping[str, Any]) -> None:
    case, decider = await scenario.case(0), scenario.officer(2)
    await scenario.decide(case, "circular")
    headers = {"If-Match": "*", **idempotency_header()}
    await decider.post(f"{path_of(case)}/publication", words, headers=headers)
    await scenario.advance_days(1)


async def block_the_latest_result(scenario: Scenario, member: Caller) -> None:
    result = max(await member.list_all("/v1/case-results"), key=lambda result: result["number"])
    requester, approver = scenario.officer(1), scenario.officer(3)
    await approver.approve(await requester.act(result, "blocking", WHY, 202))
    await scenario.advance_days(1)


async def test_blocked_result_remains_only_in_the_docket(office: DeletionOffice) -> None:
    markers = Markers()
    words = {
        **{part: {x: markers[f"{part}.{x}"] for x in ("zh", "en")} for part in ("text", "summary")},
        "redactions": [{x: markers[f"redactions.{x}"] for x in ("what", "why")}],
        # A confirmation repeats words of the text.
        "confirmed_disclosures": [markers.setdefault("confirmed_disclosures", markers["text.zh"])],
    }
    scenario, member = await with_a_member(office, "chief@result.example")
    await publish_a_result(scenario, words)
    await markers.check_stored(office, "/v1/violation-cases/{id}/publication")

    await block_the_latest_result(scenario, member)

    assert await find_traces(office.urls, *markers.values()) == RETAINED_COLUMNS.keys()


async def test_a_member_is_notified_when_a_result_is_blocked(office: DeletionOffice) -> None:
    scenario, member = await with_a_member(office, "chief@notified.example")
    await publish_a_result(scenario, {"text": {"zh": "经查，违反第十三条。"}})

    await block_the_latest_result(scenario, member)

    async def is_told() -> bool:
        return "cases.result.blocked" in str(await member.list_all("/v1/inbox"))

    await eventually(is_told)


async def retain_reporters_for_30_days(office: DeletionOffice) -> None:
    rule = rule_change("keeping.reporters", days=30)
    await office.second.api.approve(await office.first.api.post("/v1/interpretations", rule, 409))


async def post_letters(officer: Caller, report: Mapping[str, Any]) -> None:
    letters = f"{path_of(report)}/letters"
    for letter in (await officer.get(letters))["letters"]:
        await officer.post(f"{letters}/{letter['number']}/posting", headers=idempotency_header())


@pytest.mark.soak
async def test_only_the_sender_of_a_postal_complaint_is_deleted_after_the_retention_period(
    office: DeletionOffice,
) -> None:
    """The retention period starts only once the case is closed and the last letter is posted."""
    markers = Markers()
    sender = {name: markers[f"sender.{name}"] for name in ("name", "postal_address")}
    scenario, _ = await with_a_member(office, "chief@reported.example")
    officer = scenario.officer(3)
    body = {**REPORTED, "respondent": scenario.units[0], "text": "来信。"}
    report = await officer.post(
        "/v1/reports", body | {"sender": sender}, 201, headers=idempotency_header()
    )
    await markers.check_stored(office, "/v1/reports")

    async def is_kept_after(days: int) -> bool:
        await scenario.advance_days(days)
        await office.run("cases", delete_outdated_senders)
        return bool(await markers.found(office))

    await retain_reporters_for_30_days(office)
    await scenario.do(officer, report, "opening", text="立案。", allegations=[CONDUCT])
    (case,) = await officer.list_all(f"/v1/violation-cases?unit={scenario.units[0]}")
    await post_letters(officer, report)
    assert await is_kept_after(45), "the case is open"

    await scenario.decide(case, None)
    await scenario.do(scenario.officer(2), case, "publication", text={"zh": "不予处理。"})
    assert await is_kept_after(200), "the last letter is not posted"

    await post_letters(officer, report)
    assert not await is_kept_after(31)
    assert "来信" in str(await scenario.docket(officer, report)), "the complaint itself is retained"
