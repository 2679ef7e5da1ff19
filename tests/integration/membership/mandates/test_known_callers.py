"""The ``is_known`` flag: whether the caller appears in the association's records."""

import pytest

from services.membership.service import membership
from shared.service.declaration import Service
from tests.support.membership.fixtures import MEMBERSHIP_ONLY
from tests.support.membership.member_lists import list_with_representatives
from tests.support.membership.office import MembershipOffice, particulars_of


@pytest.fixture
def service(service: Service) -> Service:
    """The membership service, configured to identify users by e-mail address."""
    return membership(
        service.settings, MEMBERSHIP_ONLY.model_copy(update={"subject_claim": "email"})
    )


async def is_known(office: MembershipOffice, sub: str) -> bool:
    return bool((await office.app.as_(sub).get("/v1/register/caller"))["is_known"])


async def test_applicants_representatives_and_member_contacts_are_known_callers(
    office: MembershipOffice,
) -> None:
    applying, member, listed = office.unit(), await office.member(), office.unit()
    mandate = {
        "name": "李敏",
        "subject": {"sub": "li@firm.example"},
        "valid_from": "2026-01-01T00:00:00Z",
    }
    particulars = particulars_of(applying, contact_email="new@unit.example")
    await office.apply(applying, particulars=particulars, entrusted=[mandate])
    await office.import_file(
        list_with_representatives({listed: "Zhang@unit.example"})
    )  # not yet approved

    known = {
        "an applicant": applying.liaison,
        "the legal representative of an applicant": applying.chair,
        "who signs for an applicant": "li@firm.example",
        "a representative": member.chair,
        "a representative who waits for the release": "zhang@unit.example",
        "the contact of a member, who gets claim codes": "liaison@unit.example",
    }
    assert [who for who, sub in known.items() if not await is_known(office, sub)] == []

    for unknown_sub in (
        "chair.99",  # of no unit
        "liaison@unit.example.cn",  # only contains a contact's address
        "aliaison@unit.example",
        "new@unit.example",  # the contact of an applicant, not of a member
    ):
        assert not await is_known(office, unknown_sub)
