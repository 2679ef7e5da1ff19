"""Joining on paper: a clerk applies and sends the signed instrument, and two registrars record it."""

from datetime import date

import pytest

from deploy.demo.caller import if_match, path_of
from shared.contracts.membership import ApplicationAdvanced
from shared.contracts.membership_paper import PaperDecided, PaperSubmitted
from shared.kernel.actor import Role
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit, an_application
from tests.support.membership.paper_signatures import (
    CLERK,
    ON_PAPER,
    approve_paper_signature,
    record_paper_signature,
    signed_on,
)

POSTED = {"document_id": None}


async def mandates_of(office: MembershipOffice, sub: str) -> list[tuple[str, list[str]]]:
    held = await office.app.as_(sub).get("/v1/mandates")
    return [(one["kind"], one["scopes"]) for one in held["items"]]


async def tasks(office: MembershipOffice, unit: Unit) -> tuple[list[str], list[str]]:
    """Return the rules of the clerk's and of the registrar's own deadlines."""
    path = "/v1/membership-agenda?mine=true&overdue=true&days=366"
    agendas = [await caller.get(path) for caller in (office.liaison(unit), office.registrar)]
    return tuple([one["rule"] for one in agenda["items"]] for agenda in agendas)


async def assert_the_clerk_must_send_the_paper(
    office: MembershipOffice, unit: Unit, application: Json
) -> None:
    assert application["legal_representative_subject"]["sub"] == ""
    shown = await office.liaison(unit).get(path_of(application))
    assert shown["allowed_actions"] == ["succession", "retraction", "paper-submission"]
    assert await tasks(office, unit) == (["application.signature_term"], [])


async def assert_a_scan_passes_the_task_to_the_registrar(
    office: MembershipOffice, unit: Unit, application: Json
) -> None:
    clerk, path = office.liaison(unit), path_of(application)
    scan = await clerk.post(f"{path}/documents?title=a.pdf", content=b"%PDF-1.7", expect=201)

    await clerk.post(f"{path}/paper-submission", {"document_id": scan["id"]})

    assert await tasks(office, unit) == ([], ["paper_instrument"])


async def assert_the_mandate_awaits_a_second_registrar(
    office: MembershipOffice, unit: Unit, pending: Json
) -> None:
    assert {change["name"]: change["new"] for change in pending["changes"][:-1]} == {
        "signed_on": await signed_on(office),
        "legal_representative": "张磊",
        "representative": "李敏",
        "account": unit.liaison,
        "scopes": {"zh": "通知和回执", "en": "circulars and replies"},
    }
    assert await mandates_of(office, unit.liaison) == []
    assert await tasks(office, unit) == ([], [])


async def assert_the_unit_joined_today(
    office: MembershipOffice, unit: Unit, application: Json, on_the_paper: Json
) -> None:
    joined = await office.liaison(unit).get(path_of(application))
    today = (await office.today()).isoformat()
    assert joined["status"] == "acceded"
    assert joined["clerk"] == on_the_paper
    assert joined["paper"]["signed_on"] == await signed_on(office)
    assert (await office.public.get(f"/v1/members/{joined['member_id']}"))["member_since"] == today

    (decided,) = await office.published_events(PaperDecided)
    assert decided.data["is_recorded"] is True
    assert decided.data["on"] == today


async def test_the_clerk_gets_the_mandate_on_the_paper_once_two_registrars_agree(
    office: MembershipOffice,
):
    unit = office.unit()
    application = await office.approved(unit, **ON_PAPER)
    await assert_the_clerk_must_send_the_paper(office, unit, application)
    await assert_a_scan_passes_the_task_to_the_registrar(office, unit, application)

    on_the_paper = {"name": "李敏", "scopes": ["circulars"]}
    pending = await record_paper_signature(office, application, on_the_paper)
    await assert_the_mandate_awaits_a_second_registrar(office, unit, pending)

    await approve_paper_signature(office, pending)
    await assert_the_unit_joined_today(office, unit, application, on_the_paper)
    assert await mandates_of(office, unit.liaison) == [("entrusted", ["circulars"])]


async def test_recording_never_appoints_the_legal_representative_of_the_application(
    office: MembershipOffice,
):
    """Without `clerk`, the API still takes the applicant for the legal representative, who can sign online."""
    unit = office.unit()
    approved = await office.approved(unit, legal_representative_subject=None)
    assert approved["legal_representative_subject"]["sub"] == unit.liaison

    await approve_paper_signature(
        office, await record_paper_signature(office, approved, clerk=None)
    )

    assert (await office.registrar.get(path_of(approved)))["status"] == "acceded"
    assert await mandates_of(office, unit.liaison) == []


async def test_a_clerk_cannot_avoid_the_paper_by_signing_online(office: MembershipOffice):
    unit = office.unit()
    clerk, path = office.liaison(unit), path_of(await office.approved(unit, **ON_PAPER))
    own = {"name": "李敏", "subject": {"sub": unit.liaison}, "valid_from": "2026-01-01T00:00:00Z"}

    assert (await clerk.post(f"{path}/instrument", expect=403))["code"] == "not_entitled_to_sign"
    assert (await clerk.post(f"{path}/mandate", own, expect=409))["code"] == "not_allowed_now"
    await office.apply(office.unit(), **ON_PAPER, entrusted=[own], expect=422)


async def ids_of_reminded_applications(office: MembershipOffice) -> list[str]:
    events = await office.published_events(ApplicationAdvanced)
    return [event.subject for event in events if event.data["stage"] == "unsigned"]


async def test_the_signing_deadline_does_not_apply_while_it_is_the_registrars_turn(
    office: MembershipOffice,
):
    """The registrar has the paper of two applications. Only the third, idle one gets a reminder and expires."""
    units = [office.unit() for _ in range(3)]
    sent, recorded, idle = [await office.approved(unit, **ON_PAPER) for unit in units]
    await office.skip(date.fromisoformat(idle["signature_due_on"]) - await office.today())
    await office.liaison(units[0]).post(f"{path_of(sent)}/paper-submission", POSTED)
    waiting = await record_paper_signature(office, recorded)

    await office.skip(2 * DAY)
    await office.run_timer("remind_of_applications")
    await office.run_timer("close_unsigned_applications")

    shown = [
        await office.registrar.get(path_of(application)) for application in (sent, recorded, idle)
    ]
    assert [one["status"] for one in shown] == ["approved", "approved", "closed"]
    assert await ids_of_reminded_applications(office) == [idle["id"]]
    await approve_paper_signature(office, waiting)  # still possible after the deadline


async def test_a_mistyped_recording_can_be_repeated_after_the_deadline(office: MembershipOffice):
    approved = await office.approved(office.unit(), **ON_PAPER)
    await office.skip(date.fromisoformat(approved["signature_due_on"]) - await office.today())
    waiting = await record_paper_signature(office, approved)
    await office.skip(2 * DAY)
    await office.registrar.post(f"{path_of(waiting)}/retraction")

    assert await office.run_timer("close_unsigned_applications") == 0
    await office.skip(12 * DAY)
    assert await office.run_timer("close_unsigned_applications") == 1


@pytest.mark.slow
async def test_a_clerk_must_still_send_the_paper_while_that_of_another_applicant_is_recorded(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    await office.approved(unit, **ON_PAPER)

    await record_paper_signature(office, await office.approved(office.unit(), **ON_PAPER))

    assert await tasks(office, unit) == (["application.signature_term"], [])


async def test_an_approval_covers_only_the_paper_that_was_recorded(office: MembershipOffice):
    """A pending approval is void once the paper is replaced or returned, or the application is retracted."""
    unit, second = office.unit(), office.app.as_("second registrar", Role.REGISTRAR)
    approved = await office.approved(unit, **ON_PAPER)
    clerk, path = office.liaison(unit), path_of(approved)

    waiting = await record_paper_signature(office, approved)
    scan = await clerk.post(f"{path}/documents?title=a.pdf", content=b"%PDF-1.7", expect=201)
    await clerk.post(f"{path}/paper-submission", {"document_id": scan["id"]})
    assert (await second.approve(waiting, expect=409))["code"] == "changed_since"

    await office.registrar.act(approved, "paper-return", {"reasons": "公章不符。"})
    assert (await second.get(path_of(waiting)))["status"] == "lapsed"

    waiting = await record_paper_signature(office, approved)
    await clerk.post(f"{path}/retraction")
    assert (await second.get(path_of(waiting)))["status"] == "lapsed"


async def test_a_clerk_with_all_permissions_cannot_name_the_legal_representative(
    office: MembershipOffice,
):
    unit = office.unit()
    approved = await office.approved(unit, **ON_PAPER)
    await approve_paper_signature(
        office, await record_paper_signature(office, approved, {"name": "李敏", "scopes": ["all"]})
    )
    member = f"/v1/members/{(await office.registrar.get(path_of(approved)))['member_id']}"
    legal = {"kind": "legal_representative", "name": "李敏", "scopes": ["all"]}

    refused = await office.liaison(unit).post(f"{member}/invitations", legal, 403)
    assert refused["code"] == "not_the_legal_representative"


async def assert_sending_the_paper_twice_notifies_once(
    office: MembershipOffice, unit: Unit, approved: Json
) -> None:
    for _ in range(2):
        await office.liaison(unit).post(f"{path_of(approved)}/paper-submission", POSTED)

    assert len(await office.published_events(PaperSubmitted)) == 1


async def test_a_returned_paper_gives_the_clerk_a_new_deadline(office: MembershipOffice):
    unit = office.unit()
    approved = await office.approved(unit, **ON_PAPER)
    await assert_sending_the_paper_twice_notifies_once(office, unit, approved)
    await office.skip(100 * DAY)  # far beyond the original signing deadline
    why = {"reasons": "未加盖公章。"}

    returned = await office.registrar.act(approved, "paper-return", why)

    assert returned["paper"]["returned_because"] == why["reasons"]
    assert date.fromisoformat(returned["signature_due_on"]) > await office.today()
    assert await tasks(office, unit) == (["application.signature_term"], [])
    (told,) = await office.published_events(PaperDecided)
    assert (told.data["is_recorded"], told.data["on"]) == (False, returned["signature_due_on"])


async def assert_the_date_is_neither_long_past_nor_in_the_future(
    office: MembershipOffice, approved: Json
) -> None:
    tomorrow = (await office.today() + DAY).isoformat()
    await record_paper_signature(office, approved, expect=422, on="1926-03-10")
    assert (await record_paper_signature(office, approved, expect=422, on=tomorrow))[
        "code"
    ] == "paper_date_not_valid"


async def assert_the_scan_must_be_attached_to_the_application(
    office: MembershipOffice, unit: Unit, approved: Json
) -> None:
    unknown = {"document_id": "doc_" + "0" * 32}
    refused = await office.liaison(unit).post(f"{path_of(approved)}/paper-submission", unknown, 422)
    assert refused["code"] == "paper_not_attached"


async def assert_the_applicant_can_neither_record_nor_approve(
    office: MembershipOffice, unit: Unit, approved: Json
) -> None:
    clerk_as_registrar = office.app.as_(unit.liaison, Role.REGISTRAR)
    body = {"signed_on": await signed_on(office), "clerk": CLERK}
    await clerk_as_registrar.act(approved, "paper-signature", body, 403)
    refused = await clerk_as_registrar.approve(
        await record_paper_signature(office, approved), expect=403
    )
    assert refused["code"] == "officer_is_concerned"


async def test_an_invalid_paper_signature_cannot_be_recorded(office: MembershipOffice):
    unit = office.unit()
    approved = await office.approved(unit, **ON_PAPER)

    await assert_the_date_is_neither_long_past_nor_in_the_future(office, approved)
    await assert_the_scan_must_be_attached_to_the_application(office, unit, approved)
    await assert_the_applicant_can_neither_record_nor_approve(office, unit, approved)


async def test_a_new_legal_representative_needs_no_account_but_a_new_paper(
    office: MembershipOffice,
):
    unit = office.unit()
    clerk, path = office.liaison(unit), path_of(await office.approved(unit))
    await clerk.post(f"{path}/paper-submission", POSTED)

    again = await clerk.post(
        f"{path}/succession", {"legal_representative": "王强", "subject": None}
    )

    assert (again["status"], again["paper"]) == ("submitted", None)
    await office.chair(unit).get(path, expect=404)


async def test_a_returned_application_can_change_to_paper(office: MembershipOffice):
    unit = office.unit()
    returned = await office.handle(await office.apply(unit), "returning", {"missing": ["执照"]})
    body = an_application(unit, **ON_PAPER)
    del body["identifier"]

    again = await office.liaison(unit).post(
        f"{path_of(returned)}/resubmission", body, headers=if_match(returned)
    )

    assert (again["clerk"], again["legal_representative_subject"]["sub"]) == (CLERK, "")
