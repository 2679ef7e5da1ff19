"""Notifies case officers about an erasure or a result text that needs a second officer's approval."""

from collections.abc import Sequence

from services.cases.docket.domain.lifecycle import procedure_of
from services.cases.docket.store.approvals import is_hidden_from_an_officer
from services.cases.docket.store.matters import get_matter
from shared.contracts.cases import ApprovalAdvanced, ApprovalStage, OfficerAddressed
from shared.db.officers import copy_of
from shared.db.work import Work
from shared.kernel.actor import Actor, Role, Subject
from shared.kernel.addresses import is_mail_address
from shared.kernel.errors import NotFound
from shared.kernel.ids import new_id


async def notify_officers(
    work: Work, stage: ApprovalStage, matter_ids: Sequence[str], person: Subject | None = None
) -> None:
    """Put a notice into the case officers' inbox, and e-mail a link to ``person``.

    All case officers share one inbox. So the notice names no matter, and is left out if one of them must not know of the matter.
    """
    if not await is_hidden_from_an_officer(work, matter_ids):
        await work.announce(ApprovalAdvanced(turn_id=new_id("trn"), stage=stage))
    officer = await copy_of(work, person) if person else None
    if officer is None or not is_mail_address(officer.account):
        return
    if officer.roles is not None and Role.CASE_OFFICER not in officer.roles:
        return
    for matter_id in matter_ids:
        if await _can_see(work, Actor(person, frozenset({Role.CASE_OFFICER})), matter_id):
            await work.announce(
                OfficerAddressed(
                    turn_id=new_id("trn"),
                    email=officer.account,
                    stage=stage,
                    kind=procedure_of(matter_id).path,
                    matter_id=matter_id,
                )
            )
            return


async def _can_see(work: Work, officer: Actor, matter_id: str) -> bool:
    try:
        await get_matter(work, matter_id, officer)
    except NotFound:
        return False
    return True
