"""Gives every list of the API several rows, and two in each state, for the tests that count statements."""

import secrets
from collections.abc import Iterable
from dataclasses import replace

from deploy.demo.caller import path_of
from tests.support.cases import stages as cases
from tests.support.messaging.events import add_poison_message
from tests.support.requests import proposal as proposals
from tests.support.requests.member import get
from tests.support.requests.registry import REQUESTS, Factory
from tests.support.requests.reply import REPLY
from tests.support.requests.webhook import active_endpoint, endpoint
from tests.support.requests.world import Request, Who, World
from tests.support.suite import ISSUER

SERVICES = ("amendments", "cases", "membership", "notifications")

WRITES = """
    publish_erratum promulgate_proposal

    submit_application return_application approve_application refuse_application reopen_application submit_paper
    withdraw merge_member dissolve_member confirm_ending correct_entry revoke_representative
    invite_representative issue_certificate issue_claim_code release_claim_codes import_members
    appoint_officer dismiss_officer disclaim_mandates list_declared_names request_deletion close_deletion_request

    draft_proposal submit_proposal support_proposal withdraw_proposal object_to_proposal cast_vote extend_ballot
    translate issue_interpretation

    make_offer consent_to_mediation record_session review_term withdraw_from_dispute
    ask_reporter refuse_report object_to_screening open_case_from_report correct_report_sender
    open_violation_case ask_for_time challenge_officer add_note make_findings decide_case request_reconsideration
    block_case_result open_inspection file_assessment review_assessment
    issue_clearance file_oversight_report answer_oversight_report

    name_association draft_circular schedule_circular discard_circular remind_of_circular correct_circular block_circular
    acknowledge_notice add_reply_file reply_to_notice submit_petition forward_petitions answer_petitions
    enter_petition mark_forwarding_in_error
"""
"""The operations that leave rows in different states. Those that advance the clock come first."""


async def send_twice(world: World, names: Iterable[str]) -> None:
    """Send the sample request of each of these operations twice, each time with new data."""
    factories = {name: factory for (_, name), factory in REQUESTS.items()}
    for name in names:
        for _ in range(2):
            response = await world.send(await factories[name](world))
            assert response.is_success, f"{name}: {response.text}"


async def fill_lists(world: World) -> None:
    """Fill the lists at the top level of the API. ``FULLER_REQUESTS`` fills those below a resource."""
    await send_twice(world, WRITES.split())
    for number in range(2):
        await endpoint(world, world.own, f"http://127.0.0.1:9/{number}")
    for unit in (world.left, await world.create_member_with_representatives()):
        await world.wait_for_rosters()
        body = {"unit": unit, "reason": "亲属关系。"}
        await world.as_(Who.CASE_OFFICER).post("/v1/recusals", body, expect=201)
    for service in SERVICES:
        for number in range(2):
            await world.dead_event(service)
            await REQUESTS[service, f"read_{service}_pending_act"](world)
            async with world.database(service).begin() as tx:
                await add_poison_message(tx, bytes([number]))


async def list_deliveries(world: World) -> Request:
    path = path_of(await active_endpoint(world, world.own))
    for _ in range(2):
        event = {"type": "membership.bulletin.published.v1"}
        await world.as_(Who.FULL).request("POST", f"{path}/test-event", event)
    return get(f"{path}/deliveries", Who.FULL)


async def _circular_to_all(world: World) -> str:
    """Issue a circular that two members answer, and return the API path of its notice."""
    circular = await world.circular("issue", reply_slip="是否参加：参加/不参加")
    (notice,) = (await world.as_(Who.SECRETARY).get(f"/v1/notices?about_id={circular['id']}"))[
        "items"
    ]
    for who in (Who.FULL, Who.OTHER):
        await world.as_(who).put(f"/v1/inbox/{notice['id']}/reply", REPLY)
    return f"/v1/notices/{notice['id']}"


async def list_addressees(world: World) -> Request:
    return get(f"{await _circular_to_all(world)}/addressees", Who.SECRETARY)


async def list_receipts(world: World) -> Request:
    return get(f"{await _circular_to_all(world)}/receipts", Who.SECRETARY)


async def list_member_receipts(world: World) -> Request:
    for _ in range(2):
        await _circular_to_all(world)
    return get(f"/v1/notices/receipts?unit={world.own}", Who.SECRETARY)


async def list_replies(world: World) -> Request:
    return get(f"{await _circular_to_all(world)}/replies", Who.SECRETARY)


async def _with_two_files(world: World, upload: Request) -> str:
    for content in (b"%PDF-1.6", b"%PDF-1.7"):
        (await world.send(replace(upload, content=content))).raise_for_status()
    return upload.path.partition("?")[0]


async def list_circular_documents(world: World) -> Request:
    path = await _with_two_files(
        world, await REQUESTS["notifications", "add_circular_document"](world)
    )
    await world.as_(Who.SECRETARY).post(
        path.replace("/documents", "/issue"), headers={"If-Match": "*"}
    )
    return get(path, Who.FULL)


async def list_application_documents(world: World) -> Request:
    upload = await REQUESTS["membership", "add_application_document"](world)
    return get(await _with_two_files(world, upload), Who.APPLICANT)


async def list_import_rows(world: World) -> Request:
    return get(f"/v1/imports/{world.import_id}/rows", Who.REGISTRAR)


async def list_named_representatives(world: World) -> Request:
    """An import names representatives only with sign-in by e-mail, which ``World`` does not have."""
    _, batch_id = await world.issued_code()
    _, another = await world.issued_code()
    async with world.database("membership").begin() as tx:
        await tx.run(
            "UPDATE claim_codes SET batch_id = :id, subject = :subject WHERE batch_id = ANY (:both)",
            id=batch_id,
            subject=f"{ISSUER} legal@unit.example",
            both=[batch_id, another],
        )
    return get(f"/v1/claim-codes/{batch_id}/addresses", Who.REGISTRAR)


async def read_functions(world: World) -> Request:
    for function in ("理事", "监事"):
        request = await REQUESTS["membership", "replace_extras"](world)
        await world.send(replace(request, json=request.json | {"function": function}))
    return get("/v1/register/functions", Who.SECRETARY)


async def read_membership_calendar(world: World) -> Request:
    path, secret = "/v1/membership-agenda/calendar", secrets.token_urlsafe(32)
    await world.as_(Who.APPLICANT).request("PUT", path, {"secret": secret}, expect=204)
    return get(f"{path}/{secret}")


async def list_recorded_names(world: World) -> Request:
    return get(f"/v1/register/names?id={world.own}&id={world.other}", Who.PUBLIC)


async def list_phone_contacts(world: World) -> Request:
    return get(f"/v1/register/phone-contacts?id={world.own}&id={world.other}", Who.SECRETARY)


async def list_request_people(world: World) -> Request:
    """Two phone numbers without a name have been stored with one mailbox."""
    registrar = world.as_(Who.REGISTRAR)
    address = f"{secrets.token_hex(4)}@unit.example"
    for phone in ("13800000001", "13800000002"):
        contact = {"contact_email": address, "contact_phone": phone}
        await registrar.request(
            "PATCH", f"/v1/members/{world.other}", contact, headers={"If-Match": "*"}, expect=200
        )

    request = await registrar.post("/v1/deletion-requests", {"person_email": address}, expect=201)
    return get(f"{path_of(request)}/people", Who.REGISTRAR)


async def list_postal_addresses(world: World) -> Request:
    return get(f"/v1/register/postal-addresses?id={world.own}&id={world.other}", Who.CASE_OFFICER)


async def _inspection_of_all(world: World) -> str:
    """Open an inspection that two members answer, and return its API path."""
    opened = await world.send(await REQUESTS["cases", "open_inspection"](world))
    path = path_of(opened.json())
    for who in (Who.FULL, Who.OTHER):
        await world.as_(who).post(f"{path}/assessments", cases.STATEMENT, expect=201)
    return path


async def list_answers(world: World) -> Request:
    return get(f"{await _inspection_of_all(world)}/assessments", Who.CASE_OFFICER)


async def list_unanswered(world: World) -> Request:
    return get(f"{await _inspection_of_all(world)}/unanswered", Who.CASE_OFFICER)


async def list_merged_statements(world: World) -> Request:
    case = await cases.served_by_officer(world)
    joining = {**cases.STATEMENT, "case_id": case["id"]}
    for _ in range(2):
        merged = await cases.served_by_officer(world)
        await cases.do(world.as_(Who.CASE_OFFICER), merged, "joining", joining)
    return get(f"{path_of(case)}/merged-statements", Who.CASE_OFFICER)


async def list_unposted_papers(world: World) -> Request:
    for _ in range(3):
        await REQUESTS["cases", "post_case_paper"](world)  # not sent, so the paper stays unposted
    return get("/v1/violation-cases/unposted", Who.CASE_OFFICER)


def _after(action: str, below: str) -> Factory:
    """Return a factory that takes an action on a new matter, and reads the list ``below`` that matter."""

    async def make(world: World) -> Request:
        request = await REQUESTS["cases", action](world)
        matter = (await world.send(request)).raise_for_status().json()
        return get(f"{path_of(matter)}/{below}", request.by)

    return make


async def list_result_editions(world: World) -> Request:
    await world.send(await REQUESTS["cases", "correct_result"](world))
    newest = (await world.as_(Who.FULL).get("/v1/case-results"))["items"][0]
    return get(f"{path_of(newest)}/editions", Who.FULL)


async def list_supporters(world: World) -> Request:
    path = f"{path_of(await proposals.proposal_needing_support(world))}/supports"
    await world.as_(Who.FULL).put(path)
    return get(path, Who.FULL)


async def list_own_votes(world: World) -> Request:
    path = f"{path_of(await proposals.proposal_with_open_ballot(world))}/vote"
    for choice in ("against", "for"):
        await world.as_(Who.FULL).put(path, {"choice": choice})
    return get(path, Who.FULL)


FULLER_REQUESTS: dict[str, Factory] = {
    "read_dispute_docket": _after("record_session", "docket"),
    "read_report_docket": _after("object_to_screening", "docket"),
    "read_violation_case_docket": _after("reconsider_case", "docket"),
    "read_inspection_docket": _after("close_inspection", "docket"),
    "read_assessment_docket": _after("review_assessment", "docket"),
    **{
        factory.__name__: factory
        for factory in (
            list_addressees,
            list_answers,
            list_application_documents,
            list_circular_documents,
            list_deliveries,
            list_import_rows,
            list_merged_statements,
            list_named_representatives,
            list_own_votes,
            list_phone_contacts,
            list_postal_addresses,
            list_recorded_names,
            list_request_people,
            list_receipts,
            list_member_receipts,
            list_replies,
            list_result_editions,
            list_supporters,
            list_unanswered,
            list_unposted_papers,
            read_functions,
            read_membership_calendar,
        )
    },
}
"""Replacements for the sample requests whose lists have too few rows, by operation."""
