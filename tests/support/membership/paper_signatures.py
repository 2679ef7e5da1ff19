"""Records and approves applications that were signed on paper."""

from shared.kernel.actor import Role
from tests.support.membership.office import DAY, Json, MembershipOffice

CLERK = {"name": "李敏", "scopes": ["circulars", "vote"]}
ON_PAPER = {"legal_representative_subject": None, "clerk": CLERK}


async def signed_on(office: MembershipOffice) -> str:
    return (await office.today() - 3 * DAY).isoformat()


async def record_paper_signature(
    office: MembershipOffice, application: Json, clerk=CLERK, expect=202, on=None
) -> Json:
    body = {"signed_on": on or await signed_on(office), "clerk": clerk}
    return await office.registrar.act(application, "paper-signature", body, expect)


async def approve_paper_signature(office: MembershipOffice, waiting: Json) -> None:
    await office.app.as_("second registrar", Role.REGISTRAR).approve(waiting)
