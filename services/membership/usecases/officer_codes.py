"""Announce that an officer prints codes, gives one to a colleague, or sets up a new phone."""

from services.membership.store.officers import read_officers
from services.membership.usecases.officers import officer_among
from shared.contracts.membership_codes import CodeUse, OfficerCodeReported
from shared.db.work import Work
from shared.kernel.actor import Subject
from shared.kernel.errors import NotFound


async def report_code(work: Work, by: Subject, what: CodeUse, colleague_id: str | None) -> None:
    """Raises NotFound unless both are in office. A person from outside has no colleagues."""
    in_office = [one for one in await read_officers(work) if one.is_in_office]
    own = next((one for one in in_office if one.subject == by), None)
    if own is None:
        raise NotFound
    colleagues = [one for one in in_office if own.roles and one != own]
    whose = officer_among(colleagues, colleague_id or "") if what == "given" else own
    await work.announce(
        OfficerCodeReported(officer_id=whose.id, name=whose.name, what=what, by_name=own.name)
    )
