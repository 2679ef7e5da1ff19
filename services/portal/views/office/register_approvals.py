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
    """``is_mine`` means that the visitor can approve it at ``path``. The list of members does not say, so it is None."""

    path: str
    title: str
    is_mine: bool | None = None
    entered_at: datetime | None = None


async def read_register_approvals(page: Page, limit: int) -> list[RegisterApproval]:
    """If more than ``limit`` members have a change waiting, one more entry leads to their list."""
    api = page.api.dashboard
    optional = page.optional
    members, batches, terminations = await asyncio.gather(
        optional(api.members(limit, awaits_registrar=True)),
        optional.items(api.access_codes()),
        optional(all_pages(api.terminations)),
    )
    found = [
        RegisterApproval(f"members/{one.id}", localized(one.name))
        for one in (members.items if members else ())
    ]
    if members and members.next_cursor:
        found.append(RegisterApproval("members?awaits_registrar=true", _("More tasks are waiting")))
    batches = [one for one in batches if _is_waiting(one, "release")]
    names = await page.member_names(one.member_id for one in batches if one.member_id)
    for batch in batches:
        title = _("Legal representatives") if batch.addresses else _("Access codes")
        if name := names.get(batch.member_id or ""):
            title = _("Access code: %(name)s", name=localized(name))
        found += _if_waiting(batch, "release", f"claim-codes/{batch.id}", title, batch.issued_at)
    for one in terminations or ():
        title = _("Termination: %(name)s", name=localized(one.name))
        found += _if_waiting(one, "confirmation", f"endings/{one.id}", title, one.created_at)
    return found


def _if_waiting(
    record: Record, action: str, path: str, title: str, entered_at: datetime
) -> Iterator[RegisterApproval]:
    if _is_waiting(record, action):
        yield RegisterApproval(path, title, action in record.allowed_actions, entered_at)


def _is_waiting(record: Record, action: str) -> bool:
    """The registrar who entered it sees it too, because nobody else may know that it is waiting."""
    return action in (*record.allowed_actions, *(one.action for one in record.withheld_actions))
