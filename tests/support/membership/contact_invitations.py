"""A membership service with sign-in by e-mail, whose two registrars import and invite contact addresses."""

from dataclasses import replace

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller
from services.membership.officers.usecases import sync_officers_from_settings
from services.membership.service import membership
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER
from tests.support.membership.fixtures import MEMBERSHIP_ONLY
from tests.support.membership.office import MembershipOffice, Unit
from tests.support.suite import ISSUER

FIRST, SECOND = "first@association.example", "second@association.example"
INVITATIONS = "/v1/member-access/invitations"


@pytest.fixture
def service(service):
    """The membership service with sign-in by e-mail. Its accounts keep the issuer of the test tokens."""
    officers = f"{FIRST} registrar, {SECOND} registrar"
    by_mail = {"issuer": OWN_ISSUER, "former_issuer": ISSUER, "officers": officers}
    return membership(service.settings, MEMBERSHIP_ONLY.model_copy(update=by_mail))


@pytest_asyncio.fixture(loop_scope="session")
async def office(office):
    async with office.database.begin() as tx:
        named = {address: frozenset({Role.REGISTRAR}) for address in (FIRST, SECOND)}
        await sync_officers_from_settings(tx, named, office.service.suite.trusted_issuer)
    office.registrar = office.app.as_(FIRST, Role.REGISTRAR)
    return office


def second(office: MembershipOffice) -> Caller:
    return office.app.as_(SECOND, Role.REGISTRAR)


async def invite(office: MembershipOffice, **body) -> None:
    await second(office).approve(await office.registrar.post(INVITATIONS, body, 202))


async def imported_contacts(
    office: MembershipOffice, *contacts: tuple[str, str, str]
) -> list[Unit]:
    """Import a member for each contact person's name, address and phone number."""
    units = [office.unit() for _ in contacts]
    rows = "".join(
        ",".join((unit.name, unit.identifier, "2014-08-21", *contact)) + "\n"
        for unit, contact in zip(units, contacts, strict=True)
    )
    file = f"单位名称,统一社会信用代码,入会日期,联系人,联系邮箱,联系电话\n{rows}".encode()
    await office.import_file(file, query="&with_extras=true")

    ids = {row["identifier"]: row["id"] for row in await office.public.list_all("/v1/members")}
    return [replace(unit, member_id=ids[unit.identifier]) for unit in units]
