"""Applications: submission, decision and signature."""

from datetime import date

import pytest

from services.membership.applications.domain.application import (
    Accession,
    Application,
    ApplicationKind,
    ClosingReason,
    EntrustedMandate,
    RefusalGround,
)
from services.membership.applications.domain.lifecycle import APPLICATION, IN_PROGRESS_STATUSES
from services.membership.applications.errors import (
    GroundNotLawful,
    HandledByRepresentative,
    HandlerDecidedCancellation,
    HandlerIsParty,
    MissingItemsUnnamed,
    NotEntitledToSign,
    NotTheApplicant,
    ReasonsMissing,
    RulesNotAccepted,
)
from services.membership.members.domain.lifecycle import ApplicationStatus
from services.membership.register.domain.mandate import Appointment, MandateKind
from services.membership.register.errors import (
    AlreadyMember,
    IdentifierNotValid,
    MandateTermNotValid,
)
from shared.kernel.actor import Subject
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.rulebook import REFERENCE_RULEBOOK, Basis
from tests.unit.membership.examples import (
    APPLICANT,
    AT_ONCE,
    CHAIR,
    DAY,
    DEPUTY,
    EVERYTHING,
    HOUR,
    NOW,
    OTHER_REGISTRAR,
    PARTICULARS,
    REGISTRAR,
    STRANGER,
    TODAY,
    application,
    approved_application,
    cancellation,
    member,
    moment,
)

WHILE_TRAVELLING = EntrustedMandate("李四", DEPUTY, NOW - DAY, NOW + DAY)


def test_each_status_allows_these_actions() -> None:
    allowed = {status.value: APPLICATION.allowed(status) for status in ApplicationStatus}

    assert allowed == {
        "submitted": [
            "returning",
            "succession",
            "mandate",
            "approval",
            "refusal",
            "retraction",
            "closing",
        ],
        "returned": ["resubmission", "mandate", "refusal", "retraction", "closing"],
        "approved": [
            "succession",
            "mandate",
            "instrument",
            "retraction",
            "closing",
            "paper-submission",
            "paper-return",
            "paper-signature",
        ],
        "refused": ["correction", "reopening"],
        "acceded": [],
        "retracted": [],
        "closed": [],
    }


def test_an_application_is_live_until_it_is_refused_signed_retracted_or_closed() -> None:
    assert {
        status for status in ApplicationStatus if "retraction" in APPLICATION.allowed(status)
    } == IN_PROGRESS_STATUSES


def test_the_review_is_due_thirty_days_after_submission_in_the_organs_time_zone() -> None:
    """Art. 28."""
    late_evening_in_utc = NOW.replace(hour=17)
    submitted = application(now=late_evening_in_utc)
    assert submitted.review_due_on == date(2026, 4, 10)
    assert submitted.review_basis == Basis("application.review_term", "28", 1)


def test_application_needs_valid_mandate_periods() -> None:
    with pytest.raises(MandateTermNotValid):
        application(entrusted=(EntrustedMandate("李四", DEPUTY, NOW, NOW),))


def test_application_needs_a_valid_identifier() -> None:
    with pytest.raises(IdentifierNotValid):
        Application.submit(
            "app_2",
            applicant=APPLICANT,
            identifier="123",
            particulars=PARTICULARS,
            legal_representative_subject=CHAIR,
            accepts_rules=True,
            former=None,
            rulebook=REFERENCE_RULEBOOK,
            now=NOW,
            zone=moment().zone,
        )


def test_an_application_can_be_returned_completed_and_approved() -> None:
    applied = application(accepts_rules=False)
    applied.return_to_applicant(REGISTRAR, ["营业执照", "  "])
    assert (applied.status, applied.missing) == (ApplicationStatus.RETURNED, ("营业执照",))
    applied.resubmit(
        APPLICANT,
        particulars=PARTICULARS,
        legal_representative_subject=DEPUTY,
        accepts_rules=True,
    )
    assert (applied.status, applied.missing) == (ApplicationStatus.SUBMITTED, ("营业执照",))
    assert applied.legal_representative_subject == DEPUTY
    applied.approve(REGISTRAR, NOW, TODAY)
    assert (applied.decided_by, applied.decided_at) == (REGISTRAR, NOW)
    assert applied.version == 4


def test_returning_an_application_requires_a_missing_item() -> None:
    with pytest.raises(MissingItemsUnnamed):
        application().return_to_applicant(REGISTRAR, ["", " "])


def test_a_refusal_needs_a_lawful_ground_and_reasons() -> None:
    """Art. 28."""
    applied = application()
    with pytest.raises(GroundNotLawful) as refusal:
        applied.refuse(REGISTRAR, "unfavourable", "We know them.", NOW)
    assert refusal.value.facts == {"lawful_grounds": ["not_a_practitioner", "rules_not_accepted"]}
    with pytest.raises(ReasonsMissing):
        applied.refuse(REGISTRAR, "not_a_practitioner", "  ", NOW)
    applied.refuse(REGISTRAR, "not_a_practitioner", " Sells shoes. ", NOW)
    assert applied.status is ApplicationStatus.REFUSED
    assert (applied.ground, applied.reasons) == (RefusalGround.NOT_A_PRACTITIONER, "Sells shoes.")


def test_an_applicant_who_has_not_accepted_the_rules_cannot_be_approved() -> None:
    """Art. 28."""
    with pytest.raises(RulesNotAccepted) as refusal:
        application(accepts_rules=False).approve(REGISTRAR, NOW, TODAY)
    assert refusal.value.facts == {"lawful_ground": "rules_not_accepted"}


@pytest.mark.parametrize("party", [APPLICANT, CHAIR, DEPUTY])
def test_a_party_cannot_handle_its_own_application(party: Subject) -> None:
    applied = application(entrusted=(WHILE_TRAVELLING,))
    with pytest.raises(HandlerIsParty):
        applied.approve(party, NOW, TODAY)
    with pytest.raises(HandlerIsParty):
        applied.refuse(party, "not_a_practitioner", "Reasons.", NOW)
    with pytest.raises(HandlerIsParty):
        applied.return_to_applicant(party, ["licence"])


def test_the_registrar_who_returned_an_application_cannot_represent_the_unit_under_it() -> None:
    applied = application()
    applied.return_to_applicant(REGISTRAR, ["licence"])

    with pytest.raises(HandledByRepresentative):
        applied.file_mandate(APPLICANT, EntrustedMandate("李四", REGISTRAR, NOW))
    with pytest.raises(HandledByRepresentative):
        applied.resubmit(
            APPLICANT,
            particulars=PARTICULARS,
            legal_representative_subject=REGISTRAR,
            accepts_rules=True,
        )


def test_a_mandate_can_name_any_registrar_but_the_one_who_approved_the_application() -> None:
    approved = approved_application()  # by REGISTRAR

    with pytest.raises(HandledByRepresentative):
        approved.file_mandate(APPLICANT, EntrustedMandate("李四", REGISTRAR, NOW))
    approved.file_mandate(APPLICANT, EntrustedMandate("李四", OTHER_REGISTRAR, NOW))


def test_registrars_involved_in_a_cancellation_cannot_handle_the_reapplication() -> None:
    former = member()
    former.decide_cancellation("end_1", cancellation(), moment())
    returning = application(former=former)
    assert (returning.kind, returning.member_id) == (ApplicationKind.RETURN, "mem_1")
    with pytest.raises(HandlerDecidedCancellation):
        returning.approve(REGISTRAR, NOW, TODAY)
    with pytest.raises(HandlerDecidedCancellation):
        returning.refuse(REGISTRAR, "not_a_practitioner", "Reasons.", NOW)
    with pytest.raises(HandlerDecidedCancellation):
        returning.return_to_applicant(REGISTRAR, ["licence"])
    returning.approve(OTHER_REGISTRAR, NOW, TODAY)
    assert returning.sign(CHAIR, NOW, "mem_2").member_id == "mem_1"


def test_any_registrar_can_approve_a_reapplication_after_a_withdrawal() -> None:
    former = member()
    former.announce_withdrawal("end_1", None, AT_ONCE, moment())
    returning = application(former=former)
    returning.approve(REGISTRAR, NOW, TODAY)
    assert returning.kind is ApplicationKind.RETURN


def test_only_the_applicant_can_file_a_mandate() -> None:
    with pytest.raises(NotTheApplicant):
        application().file_mandate(STRANGER, WHILE_TRAVELLING)


def test_only_the_applicant_can_retract() -> None:
    with pytest.raises(NotTheApplicant):
        application().retract(CHAIR, NOW)


def test_only_the_applicant_can_resubmit() -> None:
    applied = application()
    applied.return_to_applicant(REGISTRAR, ["licence"])

    with pytest.raises(NotTheApplicant):
        applied.resubmit(
            REGISTRAR,
            particulars=PARTICULARS,
            legal_representative_subject=CHAIR,
            accepts_rules=True,
        )


def test_the_applicant_can_retract_a_returned_application() -> None:
    applied = application()
    applied.return_to_applicant(REGISTRAR, ["licence"])

    applied.retract(APPLICANT, NOW)

    assert (applied.status, applied.retracted_at) == (ApplicationStatus.RETRACTED, NOW)


def test_an_approved_application_waits_for_a_mandate_until_it_is_signed() -> None:
    applied = approved_application()
    waited_for = applied.waiting_for

    applied.sign(CHAIR, NOW + HOUR, "mem_9")

    assert (waited_for, applied.waiting_for) == ("mandate", None)


def test_the_membership_begins_with_the_signature() -> None:
    """Art. 26."""
    applied = approved_application()

    accession = applied.sign(CHAIR, NOW + HOUR, "mem_9")

    assert accession == Accession(
        "app_1",
        "mem_9",
        ApplicationKind.FIRST,
        CHAIR,
        NOW + HOUR,
        Appointment(MandateKind.LEGAL_REPRESENTATIVE, CHAIR, "张三", EVERYTHING, NOW + HOUR),
    )


def test_a_signed_application_records_the_new_member_and_the_signatory() -> None:
    applied = approved_application()

    applied.sign(CHAIR, NOW + HOUR, "mem_9")

    assert applied.status is ApplicationStatus.ACCEDED
    assert applied.member_id == "mem_9"
    assert applied.signed_by == CHAIR


def test_an_application_that_is_not_approved_cannot_be_signed() -> None:
    with pytest.raises(NotAllowedNow) as refusal:
        application().sign(CHAIR, NOW, "mem_9")
    assert "instrument" not in str(refusal.value.facts["allowed_actions"])


def test_a_mandate_filed_after_approval_allows_its_holder_to_sign() -> None:
    """Art. 26."""
    applied = approved_application()
    with pytest.raises(NotEntitledToSign) as refusal:
        applied.sign(DEPUTY, NOW, "mem_9")
    assert refusal.value.facts == {"waiting_for": "mandate"}
    assert applied.status is ApplicationStatus.APPROVED
    applied.file_mandate(APPLICANT, WHILE_TRAVELLING)
    assert applied.sign(DEPUTY, NOW + HOUR, "mem_9").signed_at == NOW + HOUR


@pytest.mark.parametrize(
    "mandate",
    [
        EntrustedMandate("李四", DEPUTY, NOW + HOUR),
        EntrustedMandate("李四", DEPUTY, NOW - DAY, NOW),
        EntrustedMandate("李四", STRANGER, NOW - DAY),
    ],
)
def test_a_mandate_must_be_valid_at_the_moment_of_signing(mandate: EntrustedMandate) -> None:
    """Art. 26."""
    with pytest.raises(NotEntitledToSign):
        approved_application(entrusted=(mandate,)).sign(DEPUTY, NOW, "mem_9")


def test_a_mandate_to_sign_allows_nothing_after_the_signature() -> None:
    accession = approved_application(entrusted=(WHILE_TRAVELLING,)).sign(DEPUTY, NOW, "mem_9")
    assert accession.appointment.subject == CHAIR
    assert accession.appointment.kind is MandateKind.LEGAL_REPRESENTATIVE


def test_a_member_cannot_apply() -> None:
    with pytest.raises(AlreadyMember):
        application(former=member())


def test_an_application_is_closed_if_its_applicant_does_not_act_for_the_unit() -> None:
    applied = application()
    with pytest.raises(ReasonsMissing):
        applied.close_as_not_authorised(REGISTRAR, " ", NOW)
    with pytest.raises(HandlerIsParty):
        applied.close_as_not_authorised(CHAIR, "Reasons.", NOW)
    applied.close_as_not_authorised(REGISTRAR, "The unit denies it.", NOW)
    assert (applied.status, applied.ground) == (ApplicationStatus.CLOSED, None)
    assert applied.closed_because is ClosingReason.NOT_AUTHORISED
