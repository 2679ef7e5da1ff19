"""The membership application process, from submission to signature."""

import asyncio

import pytest

from deploy.demo.caller import Caller, if_match, path_of
from shared.contracts.amendments import ConventionDescribed
from shared.contracts.catalog import published_examples
from shared.contracts.membership import MemberAcceded, RepresentativeAppointed
from shared.kernel.actor import Role
from tests.support.membership.office import DAY, Json, MembershipOffice, Unit, an_application, facts


async def assert_nobody_signs_without_a_mandate(
    office: MembershipOffice, unit: Unit, approved: Json
) -> None:
    """A deputy cannot even see the application. The applicant is told that a mandate is missing."""
    deputy = office.app.as_("deputy")
    assert (await deputy.post(f"{path_of(approved)}/instrument", expect=404))["code"] == "not_found"
    problem = await office.liaison(unit).post(f"{path_of(approved)}/instrument", expect=403)
    assert facts(problem, "waiting_for") == ("not_entitled_to_sign", "mandate")


async def test_approved_application_waits_for_a_mandate(office: MembershipOffice) -> None:
    unit = office.unit()
    application = await office.apply(unit)
    assert application["status"] == "submitted"
    assert application["kind"] == "first"

    approved = await office.handle(application, "approval")

    assert (approved["status"], approved["waiting_for"]) == ("approved", "mandate")
    await assert_nobody_signs_without_a_mandate(office, unit, approved)


async def assert_accession_and_appointment_are_published(
    office: MembershipOffice, unit: Unit, application: Json, shown: Json
) -> None:
    acceded, appointed = await office.published_events(MemberAcceded, RepresentativeAppointed)
    assert acceded.data["application_id"] == application["id"]
    assert acceded.data["effective_on"] == shown["member_since"]
    assert appointed.data["subject_sub"] == unit.chair
    assert appointed.data["scopes"] == ["all"]


async def assert_the_register_has_one_version_each_for_accession_and_appointment(
    office: MembershipOffice,
) -> None:
    register = await office.public.get("/v1/register")
    assert (register["members_count"], register["register_version"]) == (1, 2)


async def test_signing_makes_the_unit_a_member_and_appoints_its_legal_representative(
    office: MembershipOffice,
) -> None:
    """Art. 26 and 28."""
    unit = office.unit()
    application = await office.approved(unit)

    unit = await office.sign(unit, application)

    shown = await office.public.get(unit.path)
    assert shown["status"] == "member"
    assert shown["member_since"] == (await office.today()).isoformat()
    await assert_the_register_has_one_version_each_for_accession_and_appointment(office)
    await assert_accession_and_appointment_are_published(office, unit, application, shown)


@pytest.mark.slow
async def test_a_unit_signs_the_first_version_even_before_it_takes_effect(
    office: MembershipOffice,
) -> None:
    example = published_examples()[ConventionDescribed.type]["data"]
    upcoming = {"version": 1, "in_force_on": await office.today() + 30 * DAY}
    first = ConventionDescribed.model_validate(example | upcoming)
    await office.deliver(office.amendments, first)
    unit = office.unit()
    application = await office.approved(unit)

    await office.sign(unit, application)

    signed = await office.registrar.get(path_of(application))
    assert signed["signed_text"] == {"convention_version": 1, "text_digest": first.text_digest}


async def test_nobody_can_apply_for_a_member(office: MembershipOffice) -> None:
    unit, stranger = await office.member(), office.app.as_("stranger")

    again = await stranger.post("/v1/applications", an_application(unit), expect=409)

    assert again["code"] == "already_member"


async def assert_the_registrar_can_close_it_as_unauthorized(
    office: MembershipOffice, application: Json
) -> None:
    reasons = {"reasons": "The company has not sent this person."}
    closed = await office.handle(application, "closing", reasons)
    assert (closed["status"], closed["closed_because"]) == ("closed", "not_authorised")


async def test_third_party_applications_cannot_block_a_company_from_joining(
    office: MembershipOffice,
) -> None:
    """Anyone can apply in a company's name. Approving the genuine application closes the others."""
    unit = office.unit()
    strangers = [office.app.as_(f"stranger {n}") for n in range(3)]
    detected, mistakenly_approved, unreviewed = await asyncio.gather(
        *(stranger.post("/v1/applications", an_application(unit), 201) for stranger in strangers)
    )
    await assert_the_registrar_can_close_it_as_unauthorized(office, detected)
    await office.handle(mistakenly_approved, "approval")

    await office.member(unit)

    for stranger, application in zip(strangers[1:], [mistakenly_approved, unreviewed], strict=True):
        seen = await stranger.get(path_of(application))
        assert (seen["status"], seen["closed_because"]) == ("closed", "superseded")


async def test_an_approval_that_is_not_signed_lapses(office: MembershipOffice) -> None:
    approved = await office.approved(office.unit())
    assert approved["signature_due_on"] == str(await office.today() + 30 * DAY)
    await office.advance(30 * DAY)
    assert (await office.registrar.get(path_of(approved)))["status"] == "approved"
    await office.advance(DAY)
    closed = await office.registrar.get(path_of(approved))
    assert (closed["status"], closed["closed_because"]) == ("closed", "not_signed")


async def submit_fifty_applications(office: MembershipOffice, applicant: Caller) -> list[Json]:
    return [
        await applicant.post("/v1/applications", an_application(office.unit()), expect=201)
        for _ in range(50)
    ]


@pytest.mark.slow
async def test_one_person_can_have_fifty_applications_in_progress(office: MembershipOffice) -> None:
    anyone = office.app.as_("anyone")
    await submit_fifty_applications(office, anyone)
    problem = await anyone.post("/v1/applications", an_application(office.unit()), expect=409)
    assert facts(problem, "most") == ("too_many_applications", 50)


@pytest.mark.slow
async def test_applications_of_other_people_do_not_count_towards_the_limit(
    office: MembershipOffice,
) -> None:
    await submit_fifty_applications(office, office.app.as_("anyone"))

    application = await office.apply(office.unit())

    assert application["status"] == "submitted"


@pytest.mark.slow
async def test_a_retracted_application_does_not_count_towards_the_limit(
    office: MembershipOffice,
) -> None:
    anyone = office.app.as_("anyone")
    first, *_ = await submit_fifty_applications(office, anyone)

    await anyone.post(f"{path_of(first)}/retraction")

    await anyone.post("/v1/applications", an_application(office.unit()), expect=201)


async def returned_application_path(office: MembershipOffice, unit: Unit) -> str:
    application = await office.apply(unit)
    return path_of(await office.handle(application, "returning", {"missing": ["营业执照副本"]}))


async def test_registrar_gets_only_the_uploaded_documents_of_up_to_20_mib(
    office: MembershipOffice,
) -> None:
    unit, licence, pdf = office.unit(), "licence 2026.pdf", {"Content-Type": "application/pdf"}
    liaison, path = office.liaison(unit), await returned_application_path(office, unit)
    add = f"{path}/documents?title={licence}"

    await liaison.post(add, content=b"%PDF-1.7 licence", headers=pdf, expect=201)
    await liaison.post(add, content=b"x" * (20 * 1024**2 + 1), headers=pdf, expect=413)

    (document,) = (await office.registrar.get(f"{path}/documents"))["items"]
    assert document["title"] == licence
    download = f"{path}/documents/{document['id']}"
    downloaded = await office.registrar.request("GET", download, expect=200)
    assert downloaded.content == b"%PDF-1.7 licence"


@pytest.mark.slow
async def test_an_applicant_cannot_download_a_document_of_another_application(
    office: MembershipOffice,
) -> None:
    owner, other = office.unit(), office.unit()
    owners_path, others_path = [path_of(await office.apply(unit)) for unit in (owner, other)]

    document = await office.liaison(owner).post(
        f"{owners_path}/documents?title=licence.pdf", content=b"%PDF-1.7", expect=201
    )

    await office.liaison(other).request(
        "GET", f"{others_path}/documents/{document['id']}", expect=404
    )


async def test_an_applicant_deletes_a_document_until_the_decision(office: MembershipOffice) -> None:
    unit = office.unit()
    liaison, application = office.liaison(unit), await office.apply(unit)
    documents = f"{path_of(application)}/documents"
    wrong, licence = [
        await liaison.post(f"{documents}?title={title}", content=b"%PDF-1.7", expect=201)
        for title in ("payroll.pdf", "licence.pdf")
    ]

    await liaison.request("DELETE", f"{documents}/{wrong['id']}", expect=204)
    await office.handle(application, "approval")
    await liaison.request("DELETE", f"{documents}/{licence['id']}", expect=409)

    assert (await office.registrar.get(documents))["items"] == [licence]


async def test_an_applicant_cannot_delete_a_document_of_another_application(
    office: MembershipOffice,
) -> None:
    owner, other = office.unit(), office.unit()
    owners_path, others_path = [path_of(await office.apply(unit)) for unit in (owner, other)]
    document = await office.liaison(owner).post(
        f"{owners_path}/documents?title=licence.pdf", content=b"%PDF-1.7", expect=201
    )

    await office.liaison(other).request(
        "DELETE", f"{others_path}/documents/{document['id']}", expect=404
    )


async def test_resubmitted_application_has_the_mandate_and_remark_that_the_applicant_added(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    liaison, path = office.liaison(unit), await returned_application_path(office, unit)
    mandate = {"name": "李敏", "subject": {"sub": "li.min"}, "valid_from": "2026-01-01T00:00:00Z"}
    body = {name: value for name, value in an_application(unit).items() if name != "identifier"}

    await liaison.post(f"{path}/mandate", mandate)
    await liaison.post(f"{path}/resubmission", {**body, "remark": "营业执照正在换发。"})

    seen = await office.registrar.get(path)
    assert seen["status"] == "submitted"
    assert seen["remark"] == "营业执照正在换发。"
    assert [entrusted["subject"]["sub"] for entrusted in seen["entrusted"]] == ["li.min"]


async def test_refusal_needs_a_lawful_ground_and_reasons(
    office: MembershipOffice,
) -> None:
    """Art. 28 names the two lawful grounds."""
    application = await office.apply(office.unit())

    for ground in ("too_small", "competes_with_a_member", ""):
        body = {"ground": ground, "reasons": "We would rather not."}
        problem = await office.handle(application, "refusal", body, expect=422)
        assert facts(problem, "lawful_grounds") == (
            "ground_not_lawful",
            ["not_a_practitioner", "rules_not_accepted"],
        )

    without_reasons = {"ground": "not_a_practitioner", "reasons": "   "}
    invalid = await office.handle(application, "refusal", without_reasons, expect=422)
    assert [error["pointer"] for error in invalid["errors"]] == ["/reasons"]
    assert (await office.registrar.get(path_of(application)))["status"] == "submitted"


async def test_refused_unit_may_apply_again(office: MembershipOffice) -> None:
    for ground in ("not_a_practitioner", "rules_not_accepted"):
        unit = office.unit()
        application = await office.apply(unit)
        body = {"ground": ground, "reasons": "It runs a bakery."}
        refused = await office.handle(application, "refusal", body)
        assert (refused["status"], refused["ground"]) == ("refused", ground)
        assert refused["reasons"] == "It runs a bakery."
        assert (await office.apply(unit))["status"] == "submitted", ground


async def test_application_without_acceptance_of_the_rules_cannot_be_approved(
    office: MembershipOffice,
) -> None:
    """Accepting the rules is one of the two criteria of Art. 28."""
    application = await office.apply(office.unit(), accepts_rules=False)
    problem = await office.handle(application, "approval", expect=409)
    assert facts(problem, "lawful_ground") == ("rules_not_accepted", "rules_not_accepted")
    seen = await office.registrar.get(path_of(application))
    assert seen["allowed_actions"] == ["returning", "refusal", "closing"]


async def test_returned_application_lists_what_is_missing_and_can_be_resubmitted(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    application = await office.apply(unit, accepts_rules=False)
    returned = await office.handle(application, "returning", {"missing": ["承诺书"]})
    assert (returned["status"], returned["missing"]) == ("returned", ["承诺书"])
    completed = an_application(unit)
    del completed["identifier"]
    resubmitted = await office.liaison(unit).post(f"{path_of(application)}/resubmission", completed)
    assert (resubmitted["status"], resubmitted["missing"]) == ("submitted", [])
    assert resubmitted["last_requested"] == ["承诺书"]
    assert resubmitted["accepts_rules"] is True
    await office.member_from(unit, resubmitted)


async def test_only_the_applicant_can_retract_and_may_then_apply_again(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    application = await office.apply(unit)
    problem = await office.chair(unit).post(f"{path_of(application)}/retraction", expect=403)
    assert problem["code"] == "not_the_applicant"
    retracted = await office.liaison(unit).post(f"{path_of(application)}/retraction")
    assert (retracted["status"], retracted["allowed_actions"]) == ("retracted", [])
    await office.apply(unit)


async def deputy_mandate(office: MembershipOffice, *, from_day: int, until_day: int) -> Json:
    """Build a mandate to sign for the user ``deputy``. The days count from now."""
    now = await office.now()
    return {
        "name": "李敏",
        "subject": {"sub": "deputy"},
        "valid_from": (now + from_day * DAY).isoformat(timespec="seconds"),
        "valid_until": (now + until_day * DAY).isoformat(timespec="seconds"),
    }


async def test_membership_starts_on_the_day_of_the_signature(office: MembershipOffice) -> None:
    """Neither the application, nor its approval, nor the start of the signatory's mandate sets the day."""
    unit, applied_on = office.unit(), await office.today()
    mandate = await deputy_mandate(office, from_day=-30, until_day=30)
    application = await office.apply(unit, entrusted=[mandate])
    await office.advance(3 * DAY)
    approved = await office.handle(application, "approval")
    await office.advance(4 * DAY)

    signed = await office.app.as_("deputy").post(f"{path_of(approved)}/instrument")

    shown = await office.public.get(f"/v1/members/{signed['member_id']}")
    assert shown["member_since"] == (await office.today()).isoformat()
    before = await office.public.get(f"/v1/register?as_of={applied_on}")
    assert before["members_count"] == 0


async def test_mandate_to_sign_ends_with_the_signature(office: MembershipOffice) -> None:
    unit, deputy = office.unit(), office.app.as_("deputy")
    approved = await office.approved(unit)
    mandate = await deputy_mandate(office, from_day=-30, until_day=30)
    await office.liaison(unit).post(f"{path_of(approved)}/mandate", mandate)

    signed = await deputy.post(f"{path_of(approved)}/instrument")

    assert signed["status"] == "acceded"
    assert (await deputy.get("/v1/mandates"))["items"] == []
    events = await office.published_events(RepresentativeAppointed)
    appointed = [event.data["subject_sub"] for event in events]
    assert appointed == [unit.chair], "only the legal representative is appointed"


async def assert_the_deputy_cannot_sign(deputy: Caller, approved: Json) -> None:
    instrument = f"{path_of(approved)}/instrument"
    assert (await deputy.post(instrument, expect=403))["code"] == "not_entitled_to_sign"
    assert (await deputy.get(path_of(approved)))["allowed_actions"] == []


async def test_mandate_to_sign_works_only_in_its_validity_period(office: MembershipOffice) -> None:
    unit, deputy = office.unit(), office.app.as_("deputy")
    mandate = await deputy_mandate(office, from_day=1, until_day=3)
    renewed = await deputy_mandate(office, from_day=1, until_day=9)
    approved = await office.approved(unit, entrusted=[mandate])

    await assert_the_deputy_cannot_sign(deputy, approved)  # not started yet
    await office.advance(4 * DAY)
    await assert_the_deputy_cannot_sign(deputy, approved)  # expired

    await office.liaison(unit).post(f"{path_of(approved)}/mandate", renewed)
    assert (await deputy.get(path_of(approved)))["allowed_actions"] == ["instrument"]
    assert (await deputy.post(f"{path_of(approved)}/instrument"))["status"] == "acceded"


async def test_registrar_cannot_handle_an_application_to_which_they_are_a_party(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    application = await office.apply(unit, legal_representative_subject={"sub": "registrar"})
    seen = await office.registrar.get(path_of(application))
    assert seen["allowed_actions"] == []
    problem = await office.handle(application, "approval", expect=403)
    assert problem["code"] == "handler_is_party"
    colleague = office.app.as_("colleague", Role.REGISTRAR)
    approved = await colleague.post(
        f"{path_of(application)}/approval", headers=if_match(application)
    )
    assert approved["status"] == "approved"


async def test_approval_needs_the_current_version_of_the_application(
    office: MembershipOffice,
) -> None:
    """The response is 428 without ``If-Match``, and 412 with an outdated version."""
    application = await office.apply(office.unit())
    path = path_of(application)
    problem = await office.registrar.post(f"{path}/approval", expect=428)
    assert problem["code"] == "precondition_required"
    await office.handle(application, "returning", {"missing": ["承诺书"]})
    stale = await office.handle(application, "approval", expect=412)
    assert stale["code"] == "outdated"


async def test_allowed_actions_depend_on_the_caller_and_the_status(
    office: MembershipOffice,
) -> None:
    unit = office.unit()
    application = await office.apply(unit)
    path = path_of(application)

    assert application["allowed_actions"] == ["succession", "mandate", "retraction"]
    assert (await office.chair(unit).get(path))["allowed_actions"] == []
    assert (await office.registrar.get(path))["allowed_actions"] == [
        "returning",
        "approval",
        "refusal",
        "closing",
    ]
    await office.app.as_("stranger").get(path, expect=404)

    await office.handle(application, "approval")
    assert (await office.liaison(unit).get(path))["allowed_actions"] == [
        "succession",
        "mandate",
        "retraction",
        "paper-submission",
    ]
    assert (await office.chair(unit).get(path))["allowed_actions"] == ["instrument"]
    assert (await office.registrar.get(path))["allowed_actions"] == [
        "closing",
        "paper-return",
        "paper-signature",
    ]


async def test_callers_list_their_own_applications_and_the_registrar_lists_all(
    office: MembershipOffice,
) -> None:
    unit, other = office.unit(), office.unit()
    entrusted = {"name": "李敏", "subject": {"sub": "deputy"}, "valid_from": "2026-01-01T00:00:00Z"}
    mine = await office.apply(unit, entrusted=[entrusted])
    others = await office.apply(other)
    for sub in (unit.liaison, unit.chair, "deputy"):
        assert [a["id"] for a in await office.app.as_(sub).list_all("/v1/applications")] == [
            mine["id"]
        ]
    assert await office.app.as_("stranger").list_all("/v1/applications") == []
    seen = await office.registrar.list_all("/v1/applications?status=submitted")
    assert [a["id"] for a in seen] == [others["id"], mine["id"]]
    await office.public.get("/v1/applications", expect=401)


async def test_application_shows_the_review_deadline_and_its_rule(office: MembershipOffice) -> None:
    """The review period is 30 days (Art. 28). The review is overdue from day 31."""
    application = await office.apply(office.unit())
    assert application["review_basis"] == {
        "rule": "application.review_term",
        "article": "28",
        "rulebook_version": 1,
    }
    assert application["review_due_on"] == (await office.today() + 30 * DAY).isoformat()
    await office.advance(30 * DAY)
    assert (await office.registrar.get(path_of(application)))["review_overdue"] is False
    await office.advance(DAY)
    assert (await office.registrar.get(path_of(application)))["review_overdue"] is True
