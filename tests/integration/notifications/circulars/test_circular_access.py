"""Access to circulars: the secretary sees drafts as well, members see only issued circulars."""

import pytest

from deploy.demo.caller import if_match, path_of
from shared.kernel.actor import Role, Scope
from tests.integration.notifications.circulars.reply_forms import ReplyForm
from tests.support.membership.register import SECTORS
from tests.support.notifications.circulars import a_circular, to_members, to_sector
from tests.support.notifications.office import NotificationsOffice
from tests.support.suite import status_and_code


async def test_members_can_read_circulars_to_all_to_their_sector_and_to_themselves(
    office: NotificationsOffice,
) -> None:
    unit, other = await office.add_member("venue_operator"), await office.add_member()
    to_all = await office.issue()
    sector = await office.issue(audience=to_sector("venue_operator"))
    mine = await office.issue(audience=to_members(unit, other))
    theirs = await office.issue(audience=to_members(other))
    await office.draft()
    listed = (await office.as_member(unit).get("/v1/circulars"))["items"]
    assert [item["id"] for item in listed] == [mine["id"], sector["id"], to_all["id"]]
    hidden = await office.as_member(unit).request("GET", path_of(theirs))
    assert status_and_code(hidden) == (404, "not_found")


async def test_a_draft_is_invisible_to_members_until_it_is_issued(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    draft = await office.draft()
    scheduled = await office.act(draft, "/scheduling", {"issue_at": "2100-01-01T00:00:00Z"})
    for stage in (draft, scheduled):
        assert (await office.as_member(unit).request("GET", path_of(stage))).status_code == 404
    assert (await office.as_member(unit).get("/v1/circulars?status=scheduled"))["items"] == []
    await office.act(scheduled, "/issue")
    assert (await office.as_member(unit).get(path_of(draft)))["status"] == "issued"


async def test_members_do_not_see_editorial_fields(office: NotificationsOffice) -> None:
    """The list of addressees is one of these fields, so a member cannot see the other addressees."""
    unit, other = await office.add_member(), await office.add_member()
    issued = await office.issue(audience=to_members(unit, other))
    await office.act(issued, "/correction", expect=201)
    answer = await office.as_member(unit).request("GET", path_of(issued), expect=200)
    shown = answer.json()
    assert shown["audience"] == {"kind": "members", "sector": None, "members": None}
    assert (shown["ordered_by"], shown["correction_id"], shown["allowed_actions"]) == (
        None,
        None,
        [],
    )
    assert answer.headers["ETag"].startswith('"3-')
    assert other not in answer.text


async def test_the_archive_is_sorted_by_time_of_issue(office: NotificationsOffice) -> None:
    unit = await office.add_member()
    early, late = await office.draft(), await office.draft()
    await office.act(late, "/issue")
    await office.act(early, "/issue")
    listed = (await office.as_member(unit).get("/v1/circulars"))["items"]
    assert [item["id"] for item in listed] == [early["id"], late["id"]]


async def test_the_secretary_can_filter_circulars_by_status(office: NotificationsOffice) -> None:
    await office.add_member()
    draft, issued = await office.draft(), await office.issue()
    for status, expected in (("draft", draft), ("issued", issued)):
        listed = await office.secretary.get(f"/v1/circulars?status={status}")
        assert [item["id"] for item in listed["items"]] == [expected["id"]]
    assert len((await office.secretary.get("/v1/circulars"))["items"]) == 2
    assert (await office.secretary.request("GET", "/v1/circulars?status=lost")).status_code == 422


async def test_paging_returns_every_circular_once(office: NotificationsOffice) -> None:
    await office.add_member()
    drafts = [(await office.draft())["id"] for _ in range(3)]
    issued = [(await office.issue())["id"] for _ in range(2)]
    seen: list[str] = []
    query: str | None = "?limit=2"
    while query is not None:
        page = await office.secretary.get(f"/v1/circulars{query}")
        seen += [item["id"] for item in page["items"]]
        query = page["next_cursor"] and f"?limit=2&cursor={page['next_cursor']}"
    assert seen == [*issued[::-1], *drafts[::-1]]


@pytest.mark.parametrize(
    "role", sorted({Role.REGISTRAR, Role.CASE_OFFICER, Role.AUTHORITY, Role.OPERATOR})
)
async def test_other_organ_roles_have_no_access_to_circulars(
    office: NotificationsOffice, role: Role
) -> None:
    await office.add_member()
    issued = await office.issue()
    officer = office.app.as_("officer", role)
    for method, path in (
        ("GET", "/v1/circulars"),
        ("POST", "/v1/circulars"),
        ("GET", path_of(issued)),
        ("POST", f"{path_of(issued)}/correction"),
    ):
        answer = await officer.request(method, path, headers=if_match(issued))
        assert status_and_code(answer) == (404, "not_found"), (method, path)


async def test_callers_without_a_mandate_cannot_read_circulars(office: NotificationsOffice) -> None:
    """404 without a mandate, also if the caller names a member, and 401 without a token."""
    await office.add_member()
    issued = await office.issue()
    applicant = office.app.as_("applicant")
    assert (await applicant.request("GET", path_of(issued))).status_code == 404
    pretender = office.app.as_("applicant", member="mem_" + "1" * 32)
    assert (await pretender.request("GET", path_of(issued))).status_code == 404
    assert (await office.app.public.request("GET", path_of(issued))).status_code == 401


async def test_representatives_cannot_write_circulars(office: NotificationsOffice) -> None:
    """403 on the collection, which representatives can read; 404 on the secretary's routes for one circular."""
    unit = await office.add_member()
    draft = await office.draft()
    caller = office.as_member(unit)
    refused = await caller.request("POST", "/v1/circulars", a_circular())
    assert status_and_code(refused) == (403, "role_missing")
    for method, path in (
        ("GET", f"{path_of(draft)}/preview"),
        ("POST", f"{path_of(draft)}/issue"),
        ("POST", f"{path_of(draft)}/discarding"),
    ):
        answer = await caller.request(method, path, headers=if_match(draft))
        assert status_and_code(answer) == (404, "not_found")
    assert await office.secretary.get(path_of(draft)) == draft


async def test_a_mandate_without_the_circulars_scope_gives_no_access(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member(scope=Scope.VOTE)
    assert (await office.as_member(unit).request("GET", "/v1/circulars")).status_code == 404


@pytest.mark.slow
async def test_a_member_does_not_see_the_reply_of_another_member(
    office: NotificationsOffice,
) -> None:
    replying, silent = await office.add_member(), await office.add_member()
    form = await ReplyForm.issue(office, "姓名")

    await form.reply(replying, {"姓名": "王敏"})

    notice = f"/v1/inbox/{form.notice_id}"
    assert (await office.as_member(replying).get(notice))["reply"]["answers"] == [{"姓名": "王敏"}]
    assert (await office.as_member(silent).get(notice))["reply"] is None


@pytest.mark.slow
async def test_a_reply_stays_on_a_members_agenda_when_another_member_replies(
    office: NotificationsOffice,
) -> None:
    replying, silent = await office.add_member(), await office.add_member()
    form = await ReplyForm.issue(office, "姓名")

    await form.reply(replying, {"姓名": "王敏"})

    agenda = await office.as_member(silent).get("/v1/notifications-agenda?days=366")
    assert [deadline["rule"] for deadline in agenda["items"]] == ["circular.reply"]


async def ids_applying_to(office: NotificationsOffice, unit: str) -> list[str]:
    listed = await office.secretary.list_all(f"/v1/circulars?unit={unit}")
    return [circular["id"] for circular in listed]


@pytest.mark.slow
async def test_a_circular_to_all_applies_to_a_member_that_joins_later(
    office: NotificationsOffice,
) -> None:
    await office.add_member()
    circular = await office.issue()

    newcomer = await office.add_member()

    assert await ids_applying_to(office, newcomer) == [circular["id"]]


@pytest.mark.slow
async def test_a_circular_to_a_sector_applies_only_to_later_members_of_that_sector(
    office: NotificationsOffice,
) -> None:
    await office.add_member(SECTORS[0])
    circular = await office.issue(audience=to_sector(SECTORS[0]))

    inside, outside = await office.add_member(SECTORS[0]), await office.add_member(SECTORS[1])

    assert await ids_applying_to(office, inside) == [circular["id"]]
    assert await ids_applying_to(office, outside) == []
