"""The promise that each published result, bulletin, inspection and promulgation is in each addressee's inbox once.

The texts are found through the services that publish them, so a text that is never announced is missed in the inboxes.
"""

from collections import Counter

from tests.support.suite_walk.notice_rules import members_at
from tests.support.suite_walk.stack import Row
from tests.support.suite_walk.step import Step
from tests.support.suite_walk.world import OBSERVER, Announcement, World

RESULT = "cases.matter.result_published.v1"
BULLETIN = "membership.bulletin.published.v1"
INSPECTION = "cases.inspection.announced.v1"
PROMULGATION = "amendments.convention.promulgated.v1"


async def follow_announcements(world: World, _step: Step) -> None:
    """Note the texts that were published since the events last settled."""
    if world.stack.held:
        return

    if world.has_changed("published", await _fingerprint(world)):
        known = Counter((text.kind, text.link) for text in world.model.announcements)
        for kind, link in (await _published(world) - known).elements():
            named = world.model.inspected.get(link.rpartition("/")[2])
            text = Announcement(kind, link, world.settled_version, world.register_version, named)
            if kind == INSPECTION:
                earlier = (other for other in world.model.announcements if other.link == link)
                text.opening = next(earlier, None)
            world.model.announcements.append(text)
            world.reached[f"announced: {kind}"] += 1
    world.settled_version = world.register_version


async def _fingerprint(world: World) -> object:
    """Return a value that changes whenever something is published. It spares most steps the requests."""
    return (
        len(world.cases.results),
        [world.cases.matters[id].status for id in world.model.inspected],
        await world.rows("membership", "SELECT count(*) FROM bulletins"),
        await world.rows("amendments", "SELECT count(*) FROM versions"),
    )


async def _published(world: World) -> Counter[tuple[str, str]]:
    """Count the announcements that the published texts call for, by kind and link."""
    published = Counter()
    for result in await world.find_all(OBSERVER, "/v1/case-results"):
        published[RESULT, f"/v1/case-results/{result['number']}"] = result["edition"]
    for bulletin in await world.find_all("registrar1", "/v1/bulletins"):
        published[BULLETIN, f"/v1/bulletins/{bulletin['number']}"] = 1
    for inspection in await world.find_all(OBSERVER, "/v1/inspections"):
        phases = 2 if inspection["status"] == "closed" else 1
        published[INSPECTION, f"/v1/inspections/{inspection['id']}"] = phases
    for version in await world.find_all("secretary1", "/v1/convention/versions"):
        published[PROMULGATION, f"/v1/convention?version={version['version']}"] = 1
    return published


async def check_announcements(world: World) -> None:
    """Notices stay in an inbox, so it is enough to read it when everything is checked."""
    if not world.has_changed("announcements", None):
        return
    changes = await world.rows("membership", "SELECT * FROM register_changes ORDER BY version")

    for company in sorted(world.access):
        received = Counter(
            (notice["kind"], notice["link"][notice["link"].find("/v1/") :])
            for notice in await world.find_all(company, "/v1/inbox")
            if notice["kind"] in (RESULT, BULLETIN, INSPECTION, PROMULGATION)
        )
        at_least, at_most = _owed_to(world, world.ids[company], changes)

        for kind, link in at_least - received:
            world.report(f"an inbox lacks {kind}", company, link)
        for kind, link in received - at_most:
            world.report(f"an inbox has too many of {kind}", company, link)


def _owed_to(world: World, member_id: str, changes: list[Row]) -> tuple[Counter, Counter]:
    """Count the notices that a company must have, and those that it may have because it joined or left at the time."""
    at_least = Counter()
    at_most = Counter()
    for text in world.model.announcements:
        is_addressee = _is_addressee(text, member_id, changes)
        at_least[text.kind, text.link] += all(is_addressee)
        at_most[text.kind, text.link] += any(is_addressee)
    return at_least, at_most


def _is_addressee(text: Announcement, member_id: str, changes: list[Row]) -> list[bool]:
    """Return whether a company is an addressee, for each state of the register in which the text may have been issued."""
    versions = range(text.first_version, text.last_version + 1)
    is_member = [member_id in members_at(version, changes) for version in versions]
    if text.opening:
        was_asked = _is_addressee(text.opening, member_id, changes)
        return [asked and member for asked in was_asked for member in is_member]
    return is_member if text.named is None else [member_id in text.named]


FOLLOWERS = (follow_announcements,)
CHECKS = (check_announcements,)
