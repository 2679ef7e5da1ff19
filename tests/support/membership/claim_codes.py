"""Issues and redeems the claim codes and invitations that appoint representatives."""

import csv
import io

import httpx

from deploy.demo.caller import Caller
from shared.kernel.actor import Role
from tests.support.membership.office import Json, MembershipOffice, Unit


def second_registrar(office: MembershipOffice) -> Caller:
    return office.app.as_("second registrar", Role.REGISTRAR)


async def claim(
    office: MembershipOffice, code: str, sub: str = "claimer", *, expect: int = 201
) -> Json:
    """Redeem a claim code as ``sub`` and return the mandate or the error response."""
    body = {"code": code, "name": "王强"}
    answer: Json = await office.app.as_(sub).post("/v1/claims", body, expect=expect)
    return answer


async def issue_code_batch(office: MembershipOffice, **body: bool) -> list[dict[str, str]]:
    """Issue and approve a batch of claim codes, and return the rows of its CSV file."""
    answer = await office.registrar.request("POST", "/v1/claim-codes", body, expect=201)
    batch = httpx.URL(answer.headers["location"]).path
    await second_registrar(office).post(f"{batch}/release")
    return list(csv.DictReader(io.StringIO(answer.text)))


async def invite(
    office: MembershipOffice, unit: Unit, by: Caller | None = None, **changes: object
) -> Json:
    """Invite a representative as the unit's chair or as ``by``. Returns the invitation."""
    body = {"kind": "entrusted", "name": "李敏", "scopes": ["vote"], **changes}
    invited: Json = await (by or office.chair(unit)).post(
        f"{unit.path}/invitations", body, expect=201
    )
    return invited


async def accept_invitation(
    office: MembershipOffice, invitation: Json, sub: str = "li.min", expect: int = 201
) -> Json:
    """Redeem the code of an invitation as ``sub``."""
    answer: Json = await office.app.as_(sub).post(
        "/v1/claims", {"code": invitation["code"]}, expect=expect
    )
    return answer
