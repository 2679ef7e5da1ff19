"""Signatories of an approved application are notified if their account names are e-mail addresses."""

from datetime import date

import pytest

from services.membership.service import membership
from shared.contracts.membership import ApplicationAdvanced
from shared.service.declaration import Service
from tests.support.membership.fixtures import MEMBERSHIP_ONLY
from tests.support.membership.office import DAY, MembershipOffice


@pytest.fixture
def service(service: Service) -> Service:
    return membership(
        service.settings, MEMBERSHIP_ONLY.model_copy(update={"subject_claim": "email"})
    )


async def test_signatories_are_notified_once_of_approval_and_of_signing_deadline(
    office: MembershipOffice,
) -> None:
    """A person whose mandate has expired is no signatory, and is not notified."""

    def entrusted(sub: str, **until: str) -> dict[str, object]:
        return {
            "name": "李敏",
            "subject": {"sub": sub},
            "valid_from": "2020-01-01T00:00:00Z",
            **until,
        }

    application = await office.apply(
        office.unit(),
        legal_representative_subject={"sub": "boss@unit.example"},
        entrusted=[
            entrusted("liaison@unit.example"),
            entrusted("former@unit.example", valid_until="2021-01-01T00:00:00Z"),
        ],
    )

    approved = await office.handle(application, "approval")
    days = (date.fromisoformat(approved["signature_due_on"]) - await office.today()).days
    await office.advance((days - 5) * DAY)  # the reminder is due 7 days before the deadline

    notified = [
        (e.data["stage"], e.data["email"])
        for e in await office.published_events(ApplicationAdvanced)
    ]
    assert notified == [
        (stage, f"{person}@unit.example")
        for stage in ("approved", "unsigned")
        for person in ("liaison", "boss")
    ]
