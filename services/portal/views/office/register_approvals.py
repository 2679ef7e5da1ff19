"""Changes to the register that await a second registrar. They are approved on the pages of their own records."""

import asyncio
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime

from services.portal.client.endpoints import all_pages
from services.portal.client.models import Record
from services.portal.web.i18n import _, localized
from services.portal.web.page import Page


@dataclass(frozen=True)
class RegisterApproval:
    """A change to the register that awaits a second registrar.

    ``is_mine`` means that the visitor can approve it at ``path``. It is None for a change to a member, because the list
    of members does not say.
    """

    path: str
    title: str
    is_mine: bool | None = None
    entered_at: datetime | None = None


async def read_register_approvals(page: Page, limit: int) -> list[RegisterApproval]:
    """Return the changes to members, the batches of access codes and the terminations that await approval.

    If more than ``limit`` members have a change waiting, one more entry leads to their list.
    """
    api = page.api.dashboard
    optional = page.optional
    members, batches, terminations = await asyncio.gather(
        optional(api.members(limit, awaits_registrar=True)),
        optional.items(api.access_codes()),
        optional(all_pages(api.terminations)),
    )

    approvals = [
        RegisterApproval(f"members/{member.id}", localized(member.name))
        for member in (members.items if members else ())
    ]
    if members and members.next_cursor:
        approvals.append(
            RegisterApproval("members?awaits_registrar=true", _("More tasks are waiting"))
        )

    # "release" is a second registrar's approval.
    batches = [batch for batch in batches if _is_waiting(batch, "release")]
    names = await page.member_names(batch.member_id for batch in batches if batch.member_id)
    for batch in batches:
        # ``addresses`` counts the people whom the batch makes legal representatives without a code.
        title = _("Legal representatives") if batch.addresses else _("Access codes")
        if name := names.get(batch.member_id or ""):
            title = _("Access code: %(name)s", name=localized(name))
        approvals += _if_waiting(
            batch, "release", f"claim-codes/{batch.id}", title, batch.issued_at
        )

    for ending in terminations or ():
        if ending.reversal:
            title = _("Restore the membership: %(name)s", name=localized(ending.name))
            entered_at = None  # the time of the request is not recorded
        else:
            title = _("Termination: %(name)s", name=localized(ending.name))
            entered_at = ending.created_at
        approvals += _if_waiting(ending, "confirmation", f"endings/{ending.id}", title, entered_at)
    return approvals


def _if_waiting(
    record: Record, action: str, path: str, title: str, entered_at: datetime | None
) -> Iterator[RegisterApproval]:
    if _is_waiting(record, action):
        yield RegisterApproval(
            path, title, is_mine=action in record.allowed_actions, entered_at=entered_at
        )


def _is_waiting(record: Record, action: str) -> bool:
    """Return whether ``action`` is open on the record, for the visitor or for another registrar.

    The registrar who entered it sees it too, because nobody else may know that it is waiting.
    """
    return action in (
        *record.allowed_actions,
        *(withheld.action for withheld in record.withheld_actions),
    )
