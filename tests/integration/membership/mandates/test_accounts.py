"""Where people sign in by e-mail, the account of a person must be an address."""

import pytest

from services.membership.service import membership
from shared.service.declaration import Service
from tests.support.membership.fixtures import MEMBERSHIP_ONLY
from tests.support.membership.representatives import appoint


@pytest.fixture
def service(service: Service) -> Service:
    """The membership service, configured to identify users by e-mail address."""
    return membership(
        service.settings, MEMBERSHIP_ONLY.model_copy(update={"subject_claim": "email"})
    )


async def test_a_phone_number_is_refused_as_a_colleagues_account(office):
    unit = await office.member()

    refused = await appoint(office, unit, "13900139000", expect=422)

    assert refused["code"] == "account_not_an_address"
    assert [error["pointer"] for error in refused["errors"]] == ["/subject"]


@pytest.mark.parametrize("account", ["Li@unit.example", "dev:legal-1"])
async def test_an_address_or_an_account_of_the_demo_is_accepted(office, account):
    await appoint(office, await office.member(), account)


async def test_a_systems_account_need_not_be_an_address(office):
    await appoint(office, await office.member(), "office-system", kind="machine")


async def test_an_application_cannot_name_a_phone_number_as_the_legal_representative(office):
    account = {"sub": "13900139000"}

    refused = await office.apply(office.unit(), legal_representative_subject=account, expect=422)

    assert refused["code"] == "account_not_an_address"
