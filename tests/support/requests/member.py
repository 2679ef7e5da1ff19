"""Factories of valid requests for the operations of the membership service. Each call creates its own test data."""

from datetime import timedelta
from typing import Any

from deploy.demo.caller import if_match, path_of
from shared.kernel.actor import Role
from tests.support.eventually import eventually
from tests.support.requests.world import Request, Who, World, a_mandate, application_fields

LATER = "2199-12-31"
INVITATION = {"kind": "entrusted", "name": "李敏", "scopes": ["vote"]}
CSV = {"Content-Type": "text/csv"}


def get(path: str, by: Who = Who.PUBLIC) -> Request:
    """Build a GET request to be sent by the caller ``by``."""
    return Request("GET", path, by)


def post(path: str, by: Who, json: Any = None, **options: Any) -> Request:
    """Build a POST request to be sent by the caller ``by``."""
    return Request("POST", path, by, json, **options)


async def submit_application(world: World) -> Request:
    return post("/v1/applications", Who.APPLICANT, world.an_application())


async def list_applications(_: World) -> Request:
    return get("/v1/applications", Who.APPLICANT)


async def read_application(world: World) -> Request:
    return get(path_of(await world.application()), Who.APPLICANT)


async def return_application(world: World) -> Request:
    made = await world.application()
    json = {"missing": ["营业执照副本"]}
    return post(f"{path_of(made)}/returning", Who.REGISTRAR, json, headers=if_match(made))


async def resubmit_application(world: World) -> Request:
    made = await world.application("returning", {"missing": ["营业执照副本"]})
    return post(f"{path_of(made)}/resubmission", Who.APPLICANT, application_fields())


async def name_successor(world: World) -> Request:
    json = {"legal_representative": "王强", "subject": {"sub": "wang.qiang"}}
    return post(f"{path_of(await world.application())}/succession", Who.APPLICANT, json)


async def file_mandate(world: World) -> Request:
    made = await world.application()
    json = {"name": "李敏", "subject": {"sub": "li.min"}, "valid_from": "2026-01-01T00:00:00Z"}
    return post(f"{path_of(made)}/mandate", Who.APPLICANT, json)


async def approve_application(world: World) -> Request:
    made = await world.application()
    return post(f"{path_of(made)}/approval", Who.REGISTRAR, headers=if_match(made))


async def refuse_application(world: World) -> Request:
    made = await world.application()
    json = {"ground": "not_a_practitioner", "reasons": "经营范围不含互联网业务。"}
    return post(f"{path_of(made)}/refusal", Who.REGISTRAR, json, headers=if_match(made))


async def close_application(world: World) -> Request:
    made = await world.application()
    json = {"reasons": "该单位来函称未委托申请人。"}
    return post(f"{path_of(made)}/closing", Who.REGISTRAR, json, headers=if_match(made))


async def add_application_document(world: World) -> Request:
    path = f"{path_of(await world.application())}/documents?title=licence"
    headers = {"Content-Type": "application/pdf"}
    return post(path, Who.APPLICANT, content=b"%PDF-1.7", headers=headers)


async def list_application_documents(world: World) -> Request:
    return get((await add_application_document(world)).path.partition("?")[0], Who.APPLICANT)


async def delete_application_document(world: World) -> Request:
    return Request("DELETE", (await download_application_document(world)).path, Who.APPLICANT)


async def download_application_document(world: World) -> Request:
    adding = await add_application_document(world)
    made = (await world.send(adding)).json()
    return get(f"{adding.path.partition('?')[0]}/{made['id']}", Who.APPLICANT)


async def sign_instrument(world: World) -> Request:
    return post(f"{path_of(await world.application('approval'))}/instrument", Who.LEGAL)


async def retract_application(world: World) -> Request:
    return post(f"{path_of(await world.application())}/retraction", Who.APPLICANT)


async def list_members(_: World) -> Request:
    return get("/v1/members")


async def read_member(world: World) -> Request:
    return get(f"/v1/members/{world.own}")


async def read_member_history(world: World) -> Request:
    return get(f"/v1/members/{world.own}/history")


async def read_original_change(world: World) -> Request:
    history = await world.as_(Who.PUBLIC).get(f"/v1/members/{world.own}/history")
    version = history["names"][0]["register_version"]
    return get(f"/v1/members/{world.own}/changes/{version}/original", Who.REGISTRAR)


async def change_particulars(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    member = await world.as_(Who.FULL, unit).get(f"/v1/members/{unit}")
    json = {"contact_email": "office@unit.example"}
    return Request(
        "PATCH", f"/v1/members/{unit}", Who.FULL, json, headers=if_match(member), own=unit
    )


async def cancel_scheduled_change(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    path, body = f"/v1/members/{unit}", {"group": "示例集团", "valid_from": "2199-12-31"}
    caller = world.as_(Who.FULL, unit)
    await caller.request("PATCH", path, body, headers={"If-Match": "*"}, expect=200)
    headers = if_match(await caller.get(path))
    return Request(
        "DELETE", f"{path}/scheduled-changes/2199-12-31", Who.FULL, headers=headers, own=unit
    )


async def read_postal_address(world: World) -> Request:
    return get(f"/v1/members/{world.own}/postal-address", Who.CASE_OFFICER)


async def replace_extras(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    member = await world.as_(Who.REGISTRAR).get(f"/v1/members/{unit}")
    json = {"contact_person": "王芳", "postal_address": None, "function": "理事", "remark": None}
    path = f"/v1/members/{unit}/extras"
    return Request("PUT", path, Who.REGISTRAR, json, headers=if_match(member), own=unit)


async def withdraw(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    json = {"effective_on": LATER}
    return post(f"/v1/members/{unit}/withdrawal", Who.FULL, json, own=unit)


async def retract_withdrawal(world: World) -> Request:
    announced = await withdraw(world)
    await world.send(announced)
    return Request("DELETE", announced.path, Who.FULL, own=announced.own)


async def merge_member(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    member = await world.as_(Who.REGISTRAR).get(f"/v1/members/{unit}")
    json = {"successor_member_id": world.other, "effective_on": LATER, "evidence": "2026-118"}
    return post(
        f"/v1/members/{unit}/merger", Who.REGISTRAR, json, headers=if_match(member), own=unit
    )


async def retract_merger(world: World) -> Request:
    announced = await merge_member(world)
    made = (await world.send(announced)).json()
    return Request("DELETE", announced.path, Who.REGISTRAR, headers=if_match(made))


async def dissolve_member(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    member = await world.as_(Who.REGISTRAR).get(f"/v1/members/{unit}")
    json = {"effective_on": LATER, "evidence": "2026-118"}
    return post(
        f"/v1/members/{unit}/dissolution", Who.REGISTRAR, json, headers=if_match(member), own=unit
    )


async def retract_dissolution(world: World) -> Request:
    announced = await dissolve_member(world)
    made = (await world.send(announced)).json()
    return Request("DELETE", announced.path, Who.REGISTRAR, headers=if_match(made))


async def record_withdrawal(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    member = await world.as_(Who.REGISTRAR).get(f"/v1/members/{unit}")
    path = f"/v1/members/{unit}/written-withdrawal"
    return post(path, Who.REGISTRAR, {"evidence": "来函"}, headers=if_match(member), own=unit)


async def correct_entry(world: World) -> Request:
    path = f"/v1/members/{await world.create_member_with_representatives()}"
    headers = if_match(await world.as_(Who.REGISTRAR).get(path))
    json = {"identifier": world.an_application()["identifier"], "evidence": "入会登记表"}
    return post(f"{path}/correction", Who.REGISTRAR, json, headers=headers)


async def confirm_correction(world: World) -> Request:
    entering = await correct_entry(world)
    registrar = world.caller("second registrar", Role.REGISTRAR)
    entered = await registrar.post(entering.path, entering.json, headers=entering.headers)
    return post(f"{entering.path}-confirmation", Who.REGISTRAR, headers=if_match(entered))


async def withdraw_correction(world: World) -> Request:
    entering = await correct_entry(world)
    entered = (await world.send(entering)).json()
    return Request("DELETE", entering.path, Who.REGISTRAR, headers=if_match(entered))


async def retract_recorded_withdrawal(world: World) -> Request:
    recorded = await record_withdrawal(world)
    made = (await world.send(recorded)).json()
    return Request("DELETE", recorded.path, Who.REGISTRAR, headers=if_match(made))


async def revoke_representative(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    path = await world.mandate(unit, "somebody")
    return post(f"{path}/revocation", Who.REGISTRAR, {"evidence": "来函"}, own=unit)


async def withdraw_revocation(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    path = await world.mandate(unit, "somebody")
    await world.caller(Who.REGISTRAR, Role.REGISTRAR).post(
        f"{path}/revocation", {"evidence": "来函"}
    )
    return Request("DELETE", f"{path}/revocation", Who.REGISTRAR, own=unit)


async def complete_takeover(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    return post(f"/v1/members/{unit}/takeover", Who.FULL, own=unit)


async def confirm_same_person(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    path, body = f"/v1/members/{unit}", {"legal_representative": "张垒"}
    registrar = world.caller(Who.REGISTRAR, Role.REGISTRAR)
    await registrar.request("PATCH", path, body, headers={"If-Match": "*"}, expect=200)
    headers = if_match(await registrar.get(path))
    return post(f"{path}/same-person", Who.REGISTRAR, headers=headers)


async def dismiss_departure(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    path = f"/v1/members/{unit}"
    registrar = world.caller(Who.REGISTRAR, Role.REGISTRAR)
    await registrar.post(
        "/v1/imports?has_changes=true",
        content=f"id,group,ceased_on\n{unit},,2020-01-06\n".encode(),
        headers={"Content-Type": "text/csv"},
        expect=202,
    )

    async def is_listed() -> bool:
        return "departure-dismissal" in (await registrar.get(path))["allowed_actions"]

    await eventually(is_listed)
    headers = if_match(await registrar.get(path))
    return post(f"{path}/departure-dismissal", Who.REGISTRAR, headers=headers)


async def create_termination(world: World, by: str = Who.REGISTRAR) -> tuple[str, str]:
    """Create a member and record its dissolution as the registrar ``by``. Return the member id and the termination's
    path.
    """
    unit = await world.create_member_with_representatives()
    registrar = world.caller(by, Role.REGISTRAR)
    await registrar.post(
        f"/v1/members/{unit}/dissolution", {"evidence": "2026-118"}, headers={"If-Match": "*"}
    )
    return unit, path_of((await registrar.get("/v1/endings?limit=1"))["items"][0])


async def list_endings(_: World) -> Request:
    return get("/v1/endings", Who.FULL)


async def read_ending(world: World) -> Request:
    unit, path = await create_termination(world)
    return Request("GET", path, Who.FULL, own=unit)


async def confirm_ending(world: World) -> Request:
    _, path = await create_termination(world, "second registrar")
    return post(f"{path}/confirmation", Who.REGISTRAR)


async def object_to_ending(world: World) -> Request:
    unit, path = await create_termination(world)
    return post(f"{path}/objection", Who.FULL, {"reasons": "我单位仍在经营。"}, own=unit)


async def reverse_ending(world: World) -> Request:
    _, path = await create_termination(world)
    await world.caller("second registrar", Role.REGISTRAR).post(f"{path}/confirmation")
    await world.advance_clock(timedelta(days=11))
    return post(f"{path}/reversal", Who.REGISTRAR, {"evidence": "2026-119"})


async def retract_reversal(world: World) -> Request:
    path = (await reverse_ending(world)).path
    await world.caller("second registrar", Role.REGISTRAR).post(path, {"evidence": "2026-119"})
    return Request("DELETE", path, Who.REGISTRAR)


async def list_representatives(world: World) -> Request:
    return get(f"/v1/members/{world.own}/representatives", Who.FULL)


async def read_representative(world: World) -> Request:
    members = await world.as_(Who.FULL).get(f"/v1/members/{world.own}/representatives")
    return get(path_of(members["items"][0]), Who.FULL)


async def appoint_representative(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    return post(f"/v1/members/{unit}/representatives", Who.FULL, a_mandate("li.min"), own=unit)


async def invite_representative(world: World) -> Request:
    return post(f"/v1/members/{world.own}/invitations", Who.FULL, INVITATION)


async def list_invitations(world: World) -> Request:
    return get(f"/v1/members/{world.own}/invitations", Who.FULL)


async def withdraw_invitation(world: World) -> Request:
    made = (await world.send(await invite_representative(world))).json()
    return Request("DELETE", path_of(made), Who.FULL)


async def issue_certificate(world: World) -> Request:
    return post(f"/v1/members/{world.own}/certificates", Who.FULL)


async def certify_past_membership(world: World) -> Request:
    return post(f"/v1/members/{world.left}/past-certificates", Who.LEFT)


async def list_certificates(world: World) -> Request:
    await world.send(await issue_certificate(world))
    return get(f"/v1/members/{world.own}/certificates", Who.FULL)


async def read_certificate(world: World) -> Request:
    return get(path_of((await world.send(await issue_certificate(world))).json()), Who.FULL)


async def verify_certificate(world: World) -> Request:
    issued = (await world.send(await issue_certificate(world))).json()
    return get(f"/v1/certificates/{issued['id']}", Who.PUBLIC)


async def a_declared_name(world: World) -> str:
    """Let a new member rename itself, and return the API path of the new name."""
    unit = await world.create_member(Who.FULL)
    await world.as_(Who.FULL, unit).request(
        "PATCH",
        f"/v1/members/{unit}",
        {"legal_name_en": "Renamed Ltd."},
        headers={"If-Match": "*"},
        expect=200,
    )
    unchecked = await world.as_(Who.REGISTRAR).list_all("/v1/declared-names")
    return next(path_of(one) for one in unchecked if one["member_id"] == unit)


async def list_declared_names(world: World) -> Request:
    await a_declared_name(world)
    return get("/v1/declared-names", Who.REGISTRAR)


async def read_declared_name(world: World) -> Request:
    return get(await a_declared_name(world), Who.REGISTRAR)


async def confirm_name(world: World) -> Request:
    return post(f"{await a_declared_name(world)}/confirmation", Who.REGISTRAR)


async def reject_name(world: World) -> Request:
    return post(f"{await a_declared_name(world)}/rejection", Who.REGISTRAR)


async def read_name_status(world: World) -> Request:
    return get(f"/v1/members/{world.own}/name-status?issued_at={LATER}T00:00:00Z", Who.PUBLIC)


async def read_me(_: World) -> Request:
    return get("/v1/me", Who.FULL)


async def list_mandates(_: World) -> Request:
    return get("/v1/mandates", Who.FULL)


async def remove_representative(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    return post(f"{await world.mandate(unit, 'li.min')}/removal", Who.FULL, own=unit)


async def edit_representative(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    body = {"scopes": ["cases", "vote"], "valid_until": None}
    return post(f"{await world.mandate(unit, 'li.min')}/edit", Who.FULL, body, own=unit)


async def set_reading(world: World) -> Request:
    unit = await world.create_member_with_representatives()
    system = await world.mandate(unit, "office-system", "machine", "circulars")
    return post(f"{system}/reading", Who.FULL, {"reads_all": True}, own=unit)


MEMBER_REQUESTS = (
    submit_application,
    list_applications,
    read_application,
    return_application,
    resubmit_application,
    name_successor,
    file_mandate,
    approve_application,
    refuse_application,
    close_application,
    add_application_document,
    list_application_documents,
    download_application_document,
    delete_application_document,
    sign_instrument,
    retract_application,
    list_members,
    read_member,
    read_member_history,
    read_original_change,
    change_particulars,
    cancel_scheduled_change,
    read_postal_address,
    replace_extras,
    withdraw,
    retract_withdrawal,
    merge_member,
    retract_merger,
    dissolve_member,
    retract_dissolution,
    record_withdrawal,
    retract_recorded_withdrawal,
    revoke_representative,
    withdraw_revocation,
    complete_takeover,
    confirm_same_person,
    dismiss_departure,
    correct_entry,
    confirm_correction,
    withdraw_correction,
    list_endings,
    read_ending,
    confirm_ending,
    object_to_ending,
    reverse_ending,
    retract_reversal,
    list_representatives,
    read_representative,
    appoint_representative,
    remove_representative,
    edit_representative,
    set_reading,
    invite_representative,
    list_invitations,
    withdraw_invitation,
    issue_certificate,
    certify_past_membership,
    list_certificates,
    read_certificate,
    verify_certificate,
    list_declared_names,
    read_declared_name,
    confirm_name,
    reject_name,
    read_name_status,
    list_mandates,
    read_me,
)
