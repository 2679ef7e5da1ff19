"""A former member rejoins: it gets a new membership period on the same record, without its old mandates."""

import pytest

from deploy.demo.caller import if_match, path_of
from shared.contracts.amendments import ConventionFounded, InitiatingUnit
from shared.contracts.membership import (
    ApplicationWaits,
    MemberAcceded,
    MemberParticularsChanged,
    ReturnRequested,
)
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.membership.member_lists import member_list_csv
from tests.support.membership.office import (
    DAY,
    Json,
    MembershipOffice,
    Unit,
    deciders,
    facts,
    particulars_of,
)
from tests.support.membership.rulebooks import one_registrar_decides
from tests.support.suite import ISSUER


@pytest.mark.slow
async def test_returning_unit_gets_a_new_period_on_its_old_record(office: MembershipOffice) -> None:
    unit = await office.member()
    await office.withdraw(unit)
    left_on = await office.today()
    await office.advance(40 * DAY)

    application = await office.apply(unit)
    assert (application["kind"], application["member_id"]) == ("return", unit.member_id)

    returned = await office.member_from(unit, application)
    assert returned.member_id == unit.member_id

    history = await office.public.get(f"{unit.path}/history")
    assert [p["ended_on"] for p in history["periods"]] == [left_on.isoformat(), None]
    first, second = await office.published_events(MemberAcceded)
    assert first.data["member_id"] == second.data["member_id"]
    assert first.data["period_id"] != second.data["period_id"]


@pytest.mark.slow
async def test_only_the_registrar_sees_the_former_membership_in_an_application(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await office.withdraw(unit)
    left_on = await office.today()
    await office.advance(40 * DAY)  # so that the day of leaving is not today

    application = await office.apply(unit)

    seen = await office.registrar.get(path_of(application))
    (period,) = seen["former_membership"]["periods"]
    assert (period["ending"], period["ended_on"]) == ("withdrawn", left_on.isoformat())
    assert (await office.chair(unit).get(path_of(application)))["former_membership"] is None


async def former_member_with_a_lapsed_rename(office: MembershipOffice) -> Unit:
    """老字号公司 schedules the name 新字号公司 and withdraws before that day, which then passes."""
    unit = await office.member(office.unit("老字号公司"))
    planned = {"legal_name_zh": "新字号公司", "valid_from": f"{await office.today() + 30 * DAY}"}
    headers = if_match(await office.read(unit))
    await office.chair(unit).request("PATCH", unit.path, planned, headers=headers, expect=200)
    await office.withdraw(unit)
    await office.advance(35 * DAY)
    return unit


@pytest.mark.slow
async def test_scheduled_rename_has_no_effect_once_the_unit_has_left(
    office: MembershipOffice,
) -> None:
    await former_member_with_a_lapsed_rename(office)

    (former,) = await office.public.list_all("/v1/members?status=ceased")

    assert former["legal_name_zh"] == "老字号公司"


@pytest.mark.slow
async def test_returning_unit_has_the_details_of_its_application_and_not_those_it_had_scheduled(
    office: MembershipOffice,
) -> None:
    unit = await former_member_with_a_lapsed_rename(office)

    await office.member(unit, particulars=particulars_of(unit, contact_email="new@unit.example"))
    await office.advance(5 * DAY)

    seen = await office.read(unit)
    assert seen["legal_name_zh"] == "老字号公司"
    assert seen["contact"]["contact_email"] == "new@unit.example"


@pytest.mark.slow
async def test_name_scheduled_in_an_earlier_membership_is_never_published(
    office: MembershipOffice,
) -> None:
    unit = await former_member_with_a_lapsed_rename(office)

    await office.member(unit)
    await office.advance(5 * DAY)

    for path in (f"{unit.path}/history", "/v1/register/movements", "/v1/bulletins/1"):
        assert "新字号" not in str(await office.public.get(path)), path


@pytest.mark.slow
async def test_scheduled_change_takes_effect_if_the_cancellation_is_annulled(
    office: MembershipOffice,
) -> None:
    unit = await office.member(office.unit("老字号公司"))
    planned = {"legal_name_zh": "新字号公司", "valid_from": f"{await office.today() + 30 * DAY}"}
    headers = if_match(await office.read(unit))
    await office.chair(unit).request("PATCH", unit.path, planned, headers=headers, expect=200)
    decided = await office.cancel(unit)
    await office.advance(35 * DAY)
    await office.deliver(office.cases, office.annulment_of(decided, "never_ceased"))
    await office.advance(DAY)
    assert (await office.public.get(unit.path))["legal_name_zh"] == "新字号公司"
    *_, event = await office.published_events(MemberParticularsChanged)
    assert event.data["legal_name_zh"] == "新字号公司"


async def reapplication_after_a_cancellation(office: MembershipOffice) -> tuple[Unit, Json]:
    """Return a unit whose cancellation ``office.registrar`` helped to decide, and its new application."""
    unit = await office.member()
    await office.cancel(unit, deciders=deciders("registrar", "decider"))
    return unit, await office.apply(unit)


@pytest.mark.slow
async def test_officer_who_decided_the_cancellation_cannot_handle_the_reapplication(
    office: MembershipOffice,
) -> None:
    _, application = await reapplication_after_a_cancellation(office)
    refusal = {"ground": "rules_not_accepted", "reasons": "It broke them before."}
    bodies = {"approval": None, "returning": {"missing": ["承诺书"]}, "refusal": refusal}

    seen = await office.registrar.get(path_of(application))

    assert seen["allowed_actions"] == []
    for act, body in bodies.items():
        problem = await office.handle(application, act, body, expect=403)
        assert problem["code"] == "handler_decided_cancellation"


@pytest.mark.slow
async def test_officer_who_decided_the_cancellation_cannot_give_the_second_approval_of_a_return(
    office: MembershipOffice,
) -> None:
    _, application = await reapplication_after_a_cancellation(office)
    colleague = office.app.as_("colleague", Role.REGISTRAR)

    pending = await colleague.act(application, "approval", expect=409)

    assert (await office.registrar.approve(pending, expect=403))["code"] == "officer_is_concerned"


@pytest.mark.slow
async def test_two_registrars_who_did_not_decide_the_cancellation_can_readmit_the_unit(
    office: MembershipOffice,
) -> None:
    unit, application = await reapplication_after_a_cancellation(office)
    colleague = office.app.as_("colleague", Role.REGISTRAR)
    actions = ["returning", "approval", "refusal", "closing"]
    assert (await colleague.get(path_of(application)))["allowed_actions"] == actions

    pending = await colleague.act(application, "approval", expect=409)  # awaits a second registrar
    await office.app.as_("third", Role.REGISTRAR).approve(pending)
    await office.sign(unit, application)

    assert (await office.public.get(unit.path))["status"] == "member"


@pytest.mark.slow
async def test_reapplication_shows_the_registrar_the_case_that_led_to_the_cancellation(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    decided = await office.cancel(unit, deciders=deciders("registrar", "decider"))

    application = await office.apply(unit)

    seen = await office.registrar.get(path_of(application))
    assert seen["former_membership"]["periods"][0]["ground_case_id"] == decided.case_id


@pytest.mark.slow
async def test_last_contact_address_is_notified_before_rejoining_is_approved(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await office.withdraw(unit)
    new = particulars_of(unit, contact_email="x@free.example", legal_representative="王强")
    application = await office.apply(unit, particulars=new)
    for _ in range(2):
        await office.handle(application, "approval", expect=409)
    (published,) = (event.data for event in await office.published_events(ReturnRequested))
    assert (published["email"], published["legal_representative"]) == (
        "liaison@unit.example",
        "王强",
    )
    assert not published["is_decided"]


@pytest.mark.slow
async def test_import_readmits_a_former_member_only_if_two_person_approval_is_off(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    await office.withdraw(unit)
    file = member_list_csv(unit, acceded_on=f"{await office.today()}")
    job = await office.import_file(file)
    (row,) = await office.registrar.list_all(f"{path_of(job)}/rows")
    assert (job["status"], row["reasons"][0]["zh"][:6]) == ("refused", "该单位已退出")
    assert await office.published_events(ReturnRequested) == []
    await one_registrar_decides(office)
    assert (await office.import_file(file))["status"] == "done"
    (published,) = (event.data for event in await office.published_events(ReturnRequested))
    assert (published["email"], published["is_decided"]) == ("liaison@unit.example", True)


async def test_founding_does_not_give_a_third_party_control_of_a_former_member(
    office: MembershipOffice,
) -> None:
    """A founding signature in a former member's name only submits an application, which registrars review."""
    unit = await office.member()
    await office.withdraw(unit)
    initiating_unit = InitiatingUnit(
        **particulars_of(unit),
        identifier=unit.identifier,
        subject_issuer=ISSUER,
        subject_sub="stranger",
    )
    founded = ConventionFounded(
        convention_id=new_id("cnv"),
        valid_on=await office.today(),
        initiating_units=[initiating_unit],
    )

    (event,) = await office.deliver(office.amendments, founded)

    _, error = await office.status_of(event)
    assert error is None
    assert (await office.read(unit))["status"] == "ceased"
    (application,) = await office.app.as_("stranger").list_all("/v1/applications")
    assert (application["kind"], application["status"]) == ("return", "submitted")
    published = await office.published_events(ApplicationWaits)
    assert application["id"] in str(published[-1])


@pytest.mark.slow
async def test_application_is_closed_if_a_correction_gives_its_identifier_to_a_member(
    office: MembershipOffice,
) -> None:
    """Otherwise the applicant could sign after that member has left, and take over its record."""
    await one_registrar_decides(office)
    member, other = await office.member(), office.unit()
    approved = await office.approved(other)
    right = {"identifier": other.identifier, "evidence": "营业执照"}
    await office.registrar.act(await office.read(member), "correction", right)
    assert (await office.registrar.get(path_of(approved)))["status"] == "closed"


@pytest.mark.slow
async def test_old_mandates_stay_ended_after_a_return(office: MembershipOffice) -> None:
    unit = await office.member()
    chair = office.chair(unit)
    await chair.post(
        f"{unit.path}/representatives",
        {"kind": "entrusted", "name": "李敏", "subject": {"sub": "deputy"}, "scopes": ["all"]},
        expect=201,
    )
    await office.withdraw(unit)

    new_chair = {"legal_representative_subject": {"sub": "new.chair"}}
    application = await office.approved(unit, **new_chair)
    await office.app.as_("new.chair").post(f"{path_of(application)}/instrument")

    representatives_path = f"{unit.path}/representatives"
    for sub in (unit.chair, "deputy"):
        problem = await office.acting_for(unit, sub).get(representatives_path, expect=403)
        assert problem["code"] == "no_mandate"
        problem = await office.acting_for(unit, sub).post(f"{unit.path}/withdrawal", {}, expect=403)
        assert problem["code"] == "no_mandate"

    shown = await office.acting_for(unit, "new.chair").get(representatives_path)
    assert [(mandate["subject"]["sub"], mandate["status"]) for mandate in shown["items"]] == [
        (unit.chair, "ended"),
        ("deputy", "ended"),
        ("new.chair", "valid"),
    ]


@pytest.mark.slow
async def test_claim_code_of_the_earlier_membership_does_not_work_after_a_return(
    office: MembershipOffice,
) -> None:
    unit = await office.member()
    issued = await office.registrar.post(
        f"{unit.path}/claim-code", {"reasons": "The chair has died."}, expect=201
    )
    await office.withdraw(unit)
    back = await office.member(unit)
    claim = {"code": issued["code"], "name": "王强"}
    problem = await office.app.as_("claimer").post("/v1/claims", claim, expect=409)
    assert facts(problem, "reason") == ("claim_code_not_valid", "superseded")
    shown = await office.chair(back).get(f"{unit.path}/representatives")
    assert [r["status"] for r in shown["items"]] == ["ended", "valid"]


@pytest.mark.slow
async def test_register_of_a_past_day_keeps_the_name_from_before_the_return(
    office: MembershipOffice,
) -> None:
    unit = await office.member(office.unit("旧名有限公司"))
    joined_on = await office.today()
    await office.withdraw(unit)
    await office.advance(3 * DAY)
    renamed = particulars_of(unit, legal_name_zh="新名有限公司")
    await office.member(unit, particulars=renamed)
    await office.advance(DAY)
    assert (await office.public.get(unit.path))["legal_name_zh"] == "新名有限公司"
    then = await office.public.list_all(f"/v1/members?as_of={joined_on}&status=ceased")
    assert [m["legal_name_zh"] for m in then] == ["旧名有限公司"]


@pytest.mark.slow
async def test_movements_of_one_day_each_show_the_name_at_that_time(
    office: MembershipOffice,
) -> None:
    unit = await office.member(office.unit("旧名有限公司"))
    await office.withdraw(unit)
    await office.member(unit, particulars=particulars_of(unit, legal_name_zh="新名有限公司"))
    movements = await office.public.list_all("/v1/register/movements")
    assert [(m["kind"], m["legal_name_zh"]) for m in movements] == [
        ("joined", "旧名有限公司"),
        ("ceased", "旧名有限公司"),
        ("joined", "新名有限公司"),
    ]
    assert (await office.public.get("/v1/register"))["members_count"] == 1
