"""Restoring an older backup brings back neither blocked content nor ended access, and tells nobody twice."""

import asyncio
import time
from collections.abc import AsyncIterator
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
import pytest_asyncio

from deploy.backups import archive, removals
from deploy.demo.caller import Caller, path_of
from deploy.trial.suite import SERVICES
from shared.kernel.actor import Role
from shared.kernel.ids import new_id
from tests.support.deployment.commands import run_gongyue
from tests.support.deployment.restarting import command_settings, running, urls_of
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import mailbox
from tests.support.notifications.webhook_receiver import echo_challenge, running_receiver
from tests.support.postgres import TestPostgres, raw_connection
from tests.support.requests.world import a_circular, a_mandate
from tests.support.scenario import Scenario, association, ensure_convention, scenario_of

pytestmark = pytest.mark.asyncio(loop_scope="module")

LI, WANG, ZHAO = "li@association.cn", "wang@association.cn", "zhao@association.cn"
SUN = "sun@association.cn"
OFFICERS = ", ".join(f"{address} secretary registrar" for address in (LI, WANG, ZHAO, SUN))
LEAVER, STAYER = "leaver@unit.example", "stayer@unit.example"
SECRET, FALSE_NAME = "电话13900017735", "假冒名称有限公司"
WHY = {"reasons": f"误发了{LEAVER}的信息。"}
ANY = {"If-Match": "*"}

Resource = dict[str, Any]


class Story:
    """An association that makes mistakes before a backup, and corrects them afterwards."""

    def __init__(self, scenario: Scenario, receiver_url: str) -> None:
        self.scenario = scenario
        self.receiver_url = receiver_url
        self.member = f"/v1/members/{scenario.units[0]}"

    def officer(self, address: str = LI) -> Caller:
        return self.scenario.as_(address, Role.SECRETARY, Role.REGISTRAR)

    async def with_approval(self, path: str, body: Resource | None = None) -> None:
        await self.officer(WANG).approve(await self.officer().post(path, body, 202, headers=ANY))

    async def settle(self) -> None:
        """Wait until all events are handled, as advancing the clock does."""
        await self.scenario.with_role(Role.OPERATOR).post("/v1/test-clock", {"seconds": 1})

    async def publish_a_result(self) -> None:
        case = await self.scenario.case(0)
        await self.scenario.decide(case, "circular")
        await self.scenario.officer(2).act(case, "publication", {"text": {"zh": SECRET}})

    async def write_texts(self) -> None:
        secretary = self.officer()
        self.circular, self.scheduled, self.harmless = [
            await secretary.post("/v1/circulars", a_circular(body={"zh": text}), 201)
            for text in (SECRET, SECRET, "请执行。")
        ]
        files = f"{path_of(self.circular)}/documents?title=list.pdf"
        self.file = await secretary.post(files, content=b"%PDF-1.7", expect=201)
        await secretary.act(self.circular, "issue")
        await secretary.act(self.scheduled, "scheduling", {"issue_at": "2199-12-31T00:00:00Z"})
        await secretary.act(self.harmless, "issue")
        self.correction = await secretary.act(self.harmless, "correction", {"mistake": "有误"}, 201)

        case_officer = self.scenario.officer(1)
        self.document = await case_officer.post("/v1/documents", content=b"1", expect=201)
        renamed = f"/v1/members/{self.scenario.units[2]}"
        body = {"legal_name_zh": FALSE_NAME}
        await self.scenario.unit(2).request("PATCH", renamed, body, headers=ANY, expect=200)

    async def block_texts(self) -> None:
        secretary = self.officer()
        await secretary.act(self.scheduled, "unscheduling")
        body = a_circular(body={"zh": SECRET}, mistake="有误")
        edit = f"{path_of(self.correction)}/draft"
        await secretary.request("PUT", edit, body, headers=ANY, expect=200)
        for draft in (self.scheduled, self.correction):
            await secretary.act(draft, "issue")
        for circular in (self.circular, self.scheduled, self.correction):
            await self.with_approval(f"{path_of(circular)}/blocking", WHY)
        file = f"{path_of(self.circular)}/documents/{self.file['id']}"
        await self.with_approval(f"{file}/blocking", WHY)

        first, second = self.scenario.officer(1), self.scenario.officer(2)
        (result,) = await first.list_all("/v1/case-results")
        await second.approve(await first.post(f"{path_of(result)}/blocking", WHY, 202))
        await first.post(f"{path_of(self.document)}/erasure", {"reason": "第三人信息。"})
        (name,) = await secretary.list_all("/v1/declared-names")
        await secretary.post(f"{path_of(name)}/rejection")

    async def give_access(self) -> None:
        unit = self.scenario.unit(0)
        self.removed, self.edited = [
            await unit.post(
                f"{self.member}/representatives", a_mandate(sub, name=name, scopes=["all"]), 201
            )
            for sub, name in ((LEAVER, "林秋月"), (STAYER, "周雨桐"))
        ]
        invitation = {"kind": "entrusted", "name": "陈静", "scopes": ["vote"]}
        self.invitation = await unit.post(f"{self.member}/invitations", invitation, 201)

        await self.settle()
        self.stopped, self.kept, self.deleted = [
            await author.post(
                "/v1/webhook-endpoints", {"target_url": f"{self.receiver_url}{number}"}, 201
            )
            for number, author in enumerate([*[self.scenario.as_(LEAVER)] * 2, unit])
        ]

        async def are_verified() -> bool:
            return set((await self.webhook_statuses()).values()) == {"active"}

        await eventually(are_verified)

    async def end_access(self) -> None:
        unit = self.scenario.unit(0)
        await unit.post(f"{path_of(self.removed)}/removal", {"keep_webhooks": [self.kept["id"]]})
        edit = {"scopes": ["cases"], "valid_until": None}
        await unit.post(f"{path_of(self.edited)}/edit", edit)
        await unit.request("DELETE", path_of(self.invitation), expect=204)
        await unit.request("DELETE", path_of(self.deleted), headers=ANY, expect=204)

        mandates = f"/v1/members/{self.scenario.units[1]}/representatives"
        (last,) = await self.officer().list_all(mandates)
        for registrar in (LI, WANG):
            await self.officer(registrar).post(f"{path_of(last)}/revocation", {"evidence": "来函"})
        await self.with_approval(f"{path_of(await self.record_of(ZHAO))}/dismissal")

        sun = path_of(await self.record_of(SUN))
        change = {"roles": ["secretary"]}
        pending = await self.officer().request("PATCH", sun, change, headers=ANY, expect=202)
        await self.officer(WANG).approve(pending.json())
        conflict = {"unit": self.scenario.units[0], "reason": f"{LEAVER}是亲属。"}
        await self.scenario.officer(2).post("/v1/recusals", conflict, 201)

    async def record_of(self, address: str) -> Resource:
        officers = await self.officer().list_all("/v1/officers")
        return next(officer for officer in officers if officer["account"] == address)

    async def webhook_statuses(self) -> dict[str, str]:
        unit = self.scenario.unit(0)
        return {
            endpoint["id"]: (await unit.get(path_of(endpoint)))["status"]
            for endpoint in (self.stopped, self.kept, self.deleted)
        }


@dataclass(frozen=True)
class Copy:
    """What a service knew of the removed representative and officer before any service had started."""

    is_mandate_ended: bool
    officer_roles: list[str]


@dataclass(frozen=True)
class Restored:
    """The running suite after the restore. ``returning`` is what ``back`` would have named."""

    story: Story
    folder: Path
    settings: dict[str, str]
    first_new_id: str
    output: str
    returning: str
    copies: dict[str, Copy]
    queued_addresses: list[str]


async def read_copies(postgres: TestPostgres, mandate_id: str) -> dict[str, Copy]:
    copies = {}
    for name in ("amendments", "cases", "notifications"):
        async with raw_connection(urls_of(postgres)[name]) as db:
            ended = (
                "SELECT removed_at IS NOT NULL FROM roster_mandates WHERE representative_id = $1"
            )
            copies[name] = Copy(
                is_mandate_ended=await db.fetchval(ended, mandate_id),
                officer_roles=await db.fetchval(
                    "SELECT roles FROM officers WHERE account = $1", ZHAO
                ),
            )
    return copies


async def addresses_told_of_an_end(postgres: TestPostgres) -> list[str]:
    async with raw_connection(urls_of(postgres)["notifications"]) as db:
        rows = await db.fetch("SELECT address FROM letters WHERE id ~ '^(end_|ofc-)'")
    return [row["address"] for row in rows]


@pytest_asyncio.fixture(scope="module", loop_scope="module")
async def restored(
    postgres: TestPostgres, tmp_path_factory: pytest.TempPathFactory
) -> AsyncIterator[Restored]:
    folder = tmp_path_factory.mktemp("backups")
    keys = tmp_path_factory.mktemp("keys")
    await asyncio.to_thread(postgres.server.drop_databases, SERVICES)

    # Imported members get representatives only while sign-in by e-mail is off.
    async with running(postgres, keys) as (suite, _):
        await ensure_convention(suite)
        async with association(suite, 3) as scenario:
            await Story(scenario, "").publish_a_result()

    async with mailbox() as mails, running_receiver(echo_challenge) as receiver:
        settings = command_settings(postgres) | {
            "GONGYUE_OFFICERS": OFFICERS,
            "NOTIFICATIONS_SMTP_URL": mails.url,
            "NOTIFICATIONS_MAIL_FROM": "office@association.cn",
        }
        with pytest.MonkeyPatch.context() as monkeypatch:
            for name in ("GONGYUE_OFFICERS", "NOTIFICATIONS_SMTP_URL", "NOTIFICATIONS_MAIL_FROM"):
                monkeypatch.setenv(name, settings[name])

            async with running(postgres, keys) as (suite, made):
                story = Story(scenario_of(suite, scenario.units), receiver.url("hook"))
                await story.write_texts()
                await story.give_access()
                await story.settle()
                await archive.backup(folder / "older.zip", made.services)
                backed_up_at = datetime.fromtimestamp(time.time(), UTC)

                await story.block_texts()
                await story.end_access()
                returning = await removals.describe_since(made.services, backed_up_at)
                await run_gongyue("backup", str(folder / "newer.zip"), settings=settings)

            await asyncio.to_thread(postgres.server.drop_databases, SERVICES)
            first_new_id = new_id("evt")
            older = str(folder / "older.zip")
            output = await run_gongyue("restore", older, "--other-keys", settings=settings)
            copies = await read_copies(postgres, story.removed["id"])
            queued_addresses = await addresses_told_of_an_end(postgres)

            async with running(postgres, keys) as (suite, _):
                story.scenario = scenario_of(suite, scenario.units)
                await story.settle()
                yield Restored(
                    story=story,
                    folder=folder,
                    settings=settings,
                    first_new_id=first_new_id,
                    output=output,
                    returning="\n".join(returning),
                    copies=copies,
                    queued_addresses=queued_addresses,
                )


@pytest.fixture
def story(restored: Restored) -> Story:
    return restored.story


@pytest.mark.parametrize("path", ["/v1/circulars", "/v1/case-results"])
async def test_a_member_cannot_read_a_blocked_text(story: Story, path: str) -> None:
    answer = await story.scenario.unit(0).request("GET", path, expect=200)

    assert answer.json()["items"]
    assert SECRET not in answer.text


async def test_a_blocked_file_is_gone(story: Story) -> None:
    files = await story.scenario.unit(0).get(f"{path_of(story.circular)}/documents")

    assert files["items"] == []


async def test_a_circular_that_was_scheduled_and_later_blocked_is_not_issued(story: Story) -> None:
    circular = await story.officer().get(path_of(story.scheduled))

    assert circular["status"] == "draft"
    assert SECRET not in circular["body"]["zh"]


async def test_a_blocked_correction_does_not_block_the_circular_from_which_it_was_drafted(
    story: Story,
) -> None:
    assert (await story.officer().get(path_of(story.harmless)))["body"]["zh"] == "请执行。"


async def test_an_erased_case_document_is_gone(story: Story) -> None:
    answer = await story.scenario.officer(1).get(path_of(story.document), 409)

    assert answer["code"] == "document_erased"


async def test_a_rejected_name_is_not_public(story: Story) -> None:
    answer = await story.scenario.public().request("GET", "/v1/members", expect=200)

    assert FALSE_NAME not in answer.text


async def test_a_removed_representative_cannot_read_the_members_cases(story: Story) -> None:
    leaver = story.scenario.as_(LEAVER, member=story.scenario.units[0])

    assert (await leaver.request("GET", "/v1/violation-cases")).status_code == 404


async def test_a_representative_whose_mandate_was_only_edited_keeps_access(story: Story) -> None:
    stayer = story.scenario.as_(STAYER, member=story.scenario.units[0])

    assert (await stayer.request("GET", "/v1/violation-cases")).status_code == 200


async def test_a_representative_does_not_get_reduced_permissions_back(story: Story) -> None:
    stayer = story.scenario.as_(STAYER, member=story.scenario.units[0])

    assert (await stayer.request("GET", "/v1/webhook-endpoints")).status_code == 404


async def test_an_officer_does_not_get_a_lost_role_back(story: Story) -> None:
    assert (await story.record_of(SUN))["roles"] == ["secretary"]


async def test_a_recused_officer_cannot_read_the_case(story: Story) -> None:
    assert await story.scenario.officer(2).list_all("/v1/violation-cases") == []


async def test_a_withdrawn_invitation_cannot_be_redeemed(story: Story) -> None:
    claim = {"code": story.invitation["code"], "name": "陈静"}

    answer = await story.scenario.as_("chen@unit.example").request("POST", "/v1/claims", claim)

    assert answer.json().get("reason") == "superseded"


async def test_only_the_webhook_that_was_kept_goes_on(story: Story) -> None:
    assert await story.webhook_statuses() == {
        story.stopped["id"]: "disabled",
        story.kept["id"]: "active",
        story.deleted["id"]: "disabled",
    }


async def test_each_service_knows_of_the_removals_before_it_starts(restored: Restored) -> None:
    assert list(restored.copies.values()) == [Copy(is_mandate_ended=True, officer_roles=[])] * 3


async def test_nobody_is_told_a_second_time(restored: Restored) -> None:
    notices = await restored.story.scenario.unit(0).list_all("/v1/inbox")

    # After their prefix, ids sort by time.
    new = [notice for notice in notices if notice["id"][4:] > restored.first_new_id[4:]]
    assert new == []
    assert restored.queued_addresses == []


async def test_the_operator_is_told_what_was_repeated(restored: Restored) -> None:
    assert "Ended mandates: 2\n" in restored.output
    assert "  林秋月 · " in restored.output
    assert f"Removed officers: 1\n  {ZHAO} <{ZHAO}>\n" in restored.output


@pytest.mark.parametrize(
    "lines",
    [
        "Reduced or shortened mandates: 1\n  周雨桐 · ",
        f"Officers who lost a role or a case: 1\n  {SUN} <{SUN}>",
        "Recusals of officers: ",
    ],
)
async def test_reduced_access_is_named_before_and_after_a_restore(
    restored: Restored, lines: str
) -> None:
    assert lines in restored.returning
    assert lines in restored.output


async def test_the_operator_is_told_which_member_has_lost_its_last_mandate(
    restored: Restored,
) -> None:
    story = restored.story
    member = await story.officer().get(f"/v1/members/{story.scenario.units[1]}")

    lines = [line for line in restored.output.splitlines() if "Needs an access code" in line]

    assert lines == [f"Needs an access code: {member['legal_name_zh']}"]


async def test_going_back_names_what_would_return(restored: Restored) -> None:
    assert "Withdrawn texts of circulars: 3\n" in restored.returning
    assert "  林秋月 · " in restored.returning
    assert ZHAO in restored.returning
    assert "Ended mandates: 2\n" in restored.returning


async def test_the_list_has_no_personal_data(restored: Restored) -> None:
    listed = (restored.folder / "removals.jsonl").read_text()

    assert listed.isascii()
    assert "@" not in listed


async def test_repeating_again_leaves_an_officer_who_was_appointed_again(
    restored: Restored,
) -> None:
    story = restored.story
    await story.with_approval(
        "/v1/officers", {"name": "赵", "account": ZHAO, "roles": ["secretary"]}
    )
    file = str(restored.folder / "removals.jsonl")

    output = await run_gongyue("repeat-deletions", file, settings=restored.settings)

    assert "Blocks and removals that were repeated: 0" in output
    assert (await story.record_of(ZHAO))["roles"] == ["secretary"]
