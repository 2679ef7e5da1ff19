"""The invariant of notices: every addressee has each notice once."""

import json
from collections import Counter, defaultdict

from tests.support.suite_walk.ballot_rules import roll_of
from tests.support.suite_walk.world import World

CIRCULAR = "notifications.circular.issued.v1"
BALLOT_OPENED = "amendments.proposal.opened.v1"
MATTER_UPDATED = "cases.matter.updated.v1"

_NOTICES = """
    SELECT id, kind, about_id, ARRAY(SELECT member_id FROM notice_addressees WHERE notice_id = id) AS named
    FROM notices
"""


async def check_inboxes(world: World) -> None:
    """Notices stay in an inbox, so it is enough to read it when everything is checked."""
    if not world.has_changed("inboxes", None):
        return
    notices = {notice.id: notice for notice in await world.rows("notifications", _NOTICES)}
    owed = await _owed_notices(world)

    for company in filter(world.has_access, world.companies):
        member_id = world.ids[company]
        inbox = Counter(notice["id"] for notice in await world.find_all(company, "/v1/inbox"))
        if not inbox and not await world.find(company, "/v1/inbox"):
            world.report("a company cannot open its inbox", company)
            continue

        for notice in notices.values():
            is_misdelivered = notice.named and inbox[notice.id] != (member_id in notice.named)
            if is_misdelivered or inbox[notice.id] > 1:
                world.report("an inbox differs from a notice's addressees", company, notice.kind)

        received = Counter((notices[id].kind, notices[id].about_id) for id in inbox)
        for (kind, about_id), addressees in owed.items():
            if surplus := received[kind, about_id] - addressees[member_id]:
                world.report(f"too {'many' if surplus > 0 else 'few'} of {kind}", company, about_id)


async def _owed_notices(world: World) -> dict[tuple[str, str], Counter[str]]:
    """Count each member's notices by kind and subject, without asking the notifications service."""
    owed = defaultdict(Counter)
    for circular_id, members in world.model.addressees.items():
        owed[CIRCULAR, circular_id].update(members)
    for proposal in world.proposals:
        owed[BALLOT_OPENED, proposal.id].update(list(await roll_of(world, proposal.id)))

    query = "SELECT body FROM outgoing_events WHERE type = $1"
    for event in await world.rows("cases", query, MATTER_UPDATED):
        data = json.loads(event.body)["data"]
        recipients = {recipient["member_id"] for recipient in data["recipients"]}
        owed[MATTER_UPDATED, data["matter_id"]].update(recipients)
    return owed


CHECKS = (check_inboxes,)
