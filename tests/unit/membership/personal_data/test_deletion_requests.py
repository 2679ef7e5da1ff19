"""Personal data that must be retained, and the data stored in a deletion request (PIPL, Art. 47)."""

from datetime import UTC, date, datetime

import pytest

from services.membership.personal_data.domain.held import DataLocation, HeldData
from services.membership.personal_data.domain.requests import DeletionRequest, RequestAction
from shared.kernel.actor import Actor, Issuer, Role, Subject
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.personal import (
    RETENTION_EXPLANATIONS,
    KeptBecause,
    PersonalDataFinding,
    PlaceKind,
)
from shared.kernel.rulebook import REFERENCE_RULEBOOK

LEFT_ON, LAST_DAY, LATER = date(2026, 3, 10), date(2028, 3, 10), date(2028, 3, 11)
NOW = datetime(2026, 3, 10, tzinfo=UTC)
BY_MAIL = Issuer("https://issuer.example", names_addresses=True)
PERSON, REGISTRAR = BY_MAIL.subject("li@unit.example"), BY_MAIL.subject("wang@office.example")


@pytest.mark.parametrize(
    ("over_on", "is_last", "is_open", "today", "kept"),
    [
        (None, False, False, LATER, (KeptBecause.IN_USE, None)),
        (LEFT_ON, False, True, LEFT_ON, (None, None)),
        (LEFT_ON, True, False, LAST_DAY, (KeptBecause.AFTER_EXIT, LAST_DAY)),
        (LEFT_ON, True, True, LATER, (KeptBecause.OPEN_MATTER, None)),
        (LEFT_ON, True, False, LATER, (None, None)),
    ],
)
def test_contact_details_are_retained_while_needed_to_reach_the_unit(
    over_on: date | None, is_last: bool, is_open: bool, today: date, kept: object
) -> None:
    held = HeldData(
        place=DataLocation(PlaceKind.CONTACT, "mem_1", 1),
        path="members/mem_1",
        unit_zh="甲",
        unit_en="A",
        values={},
        over_on=over_on,
        is_last=is_last,
        has_open_matter=is_open,
    )
    finding = held.finding(REFERENCE_RULEBOOK, today)
    assert (finding.kept_because, finding.kept_until) == kept


def test_every_retention_reason_has_an_explanation() -> None:
    assert RETENTION_EXPLANATIONS.keys() == set(KeptBecause)


def a_request(entered_by: Subject) -> DeletionRequest:
    return DeletionRequest(
        id="drq_1",
        entered_by=entered_by,
        subject=PERSON,
        address="li@home.example",
        created_at=NOW,
        due_on=LEFT_ON,
    )


def test_address_identifies_an_account_only_with_email_sign_in() -> None:
    request, other = a_request(PERSON), "li@home.example"
    assert request.identities(BY_MAIL) == [(PERSON, PERSON.sub), (BY_MAIL.subject(other), other)]
    assert request.identities(Issuer(BY_MAIL.address)) == [(PERSON, None), (None, other)]


@pytest.mark.parametrize(("entered_by", "stays"), [(PERSON, PERSON), (REGISTRAR, None)])
def test_completed_request_retains_only_the_account_and_only_if_self_submitted(
    entered_by: Subject, stays: Subject | None
) -> None:
    request = a_request(entered_by)
    assert request.open_to(Actor(PERSON)) == ["closing"]
    assert request.open_to(Actor(REGISTRAR, frozenset({Role.REGISTRAR}))) == [
        "person",
        "deletion",
        "closing",
    ]
    request.end(
        RequestAction.DELETION,
        NOW,
        [PersonalDataFinding(PlaceKind.MANDATE, values={"name": "李敏"})],
    )
    assert (request.subject, request.address, request.findings[0].values) == (stays, None, {})
    with pytest.raises(NotAllowedNow):
        request.end(RequestAction.CLOSING, NOW)
