"""The invariant of notices: every addressee has each notice once."""

import json
from collections import Counter, defaultdict

from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.world import World

CIRCULAR = "notifications.circular.issued.v1"
BALLOT_OPENED = "amendments.proposal.opened.v1"
MATTER_UPDATED = "cases.matter.updated.v1"
JOINED = "membership.member.acceded.v1"
LEFT = "membership.member.ended.v1"

_NOTICES = """
    SELECT id, kind, about_id, audience, register_version,
           ARRAY(SELECT member_id FROM notice_addressees WHERE notice_id = id) AS named
    FROM notices
"""


async def check_inboxes(world: World) -> None:
    """Notices stay in an inbox, so it is enough to read it when everything is checked."""
    if not world.has_changed("inboxes", None):
        return
    notices = {notice.id: notice for notice in await world.rows("notifications", _NOTICES)}
    owed = await _owed_notices(world)
    changes = await world.rows("membership", "SELECT * FROM register_changes ORDER BY version")
    audiences = {notice.id: _addressees(notice, changes) for notice in notices.values()}

    for company in filter(world.has_access, world.companies):
        member_id = world.ids[company]
        inbox = Counter(notice["id"] for notice in await world.find_all(company, "/v1/inbox"))
        if not inbox and not await world.find(company, "/v1/inbox"):
            world.report("a company cannot open its inbox", company)
            continue

        for notice in notices.values():
            if inbox[notice.id] != (member_id in audiences[notice.id]):
                world.report("an inbox differs from a notice's addressees", company, notice.kind)

        received = Counter((notices[id].kind, notices[id].about_id) for id in inbox)
        for (kind, about_id), addressees in owed.items():
            if surplus := received[kind, about_id] - addressees[member_id]:
                world.report(f"too {'many' if surplus > 0 else 'few'} of {kind}", company, about_id)


async def check_ballot_notices(world: World) -> None:
    """One notice opens a ballot. It goes to the members at its issue, in a register no older than the roll."""
    if not world.has_changed("ballot notices", world.proposals):
        return
    query = "SELECT register_version FROM notices WHERE kind = $1 AND about_id = $2 AND audience = 'all'"
    for opened in await _published(world, "amendments", BALLOT_OPENED):
        notices = await world.rows("notifications", query, BALLOT_OPENED, opened["proposal_id"])
        if len(notices) != 1 or notices[0].register_version < opened["register_version"]:
            world.report("a ballot was not announced once to its voters", opened["proposal_id"])


def _addressees(notice: Row, changes: list[Row]) -> set[str]:
    """Return the named members, or all members according to the register itself."""
    if notice.audience != "all":
        return set(notice.named)
    return members_at(notice.register_version, changes)


def members_at(version: int, changes: list[Row]) -> set[str]:
    """Return the members at a version of the register, given all its changes."""
    latest = {
        change.aggregate_id: change.type
        for change in changes
        if change.type in (JOINED, LEFT) and change.version <= version
    }
    return {member_id for member_id, kind in latest.items() if kind == JOINED}


async def _published(world: World, service: str, kind: str) -> list[dict]:
    events = await world.rows(service, "SELECT body FROM outgoing_events WHERE type = $1", kind)
    return [json.loads(event.body)["data"] for event in events]


async def _owed_notices(world: World) -> dict[tuple[str, str], Counter[str]]:
    """Count each member's notices by kind and subject, without asking the notifications service."""
    owed = defaultdict(Counter)
    for circular_id, members in world.model.addressees.items():
        owed[CIRCULAR, circular_id].update(members)

    for data in await _published(world, "cases", MATTER_UPDATED):
        recipients = {recipient["member_id"] for recipient in data["recipients"]}
        owed[MATTER_UPDATED, data["matter_id"]].update(recipients)
    return owed


CHECKS = (check_inboxes, check_ballot_notices)
