"""What ends with an authority, and what stays: the table in docs/reference/end-of-authority.md.

Each way of ending has its own holder, who leaves behind all that they can. One evening, all authorities end.
"""

import secrets
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.association import REASONS, finding
from deploy.demo.caller import Caller, path_of
from shared.kernel.actor import Role
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.time_limits import civil_day, end_of
from tests.support.deployment.topologies import embedded
from tests.support.eventually import eventually
from tests.support.membership.deletion_office import DeletionOffice
from tests.support.notifications.mailbox import mailbox
from tests.support.notifications.webhook_receiver import Receiver, echo_challenge, running_receiver
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import ZONE, TestPostgres
from tests.support.requests.world import a_circular
from tests.support.scenario import Scenario, ensure_convention, scenario_of
from tests.support.scenarios.register_samples import EVIDENCE

pytestmark = pytest.mark.asyncio(loop_scope="module")

# A dash means that the holder cannot leave such a thing behind, or that another column covers it.
# An extension is an expiry that a later mandate follows.
TABLE = """
.                removal revocation expiry extension handover new_contact merger withdrawal dissolution cancellation revocation_after_exit dismissal
access           ends    ends       ends   stays     ends     ends        stays  stays      stays       stays        ends                  ends
right_to_act     ends    ends       ends   stays     ends     -           ends   ends       ends        ends         -                     -
later_mandate    ends    ends       -      stays     -        -           stays  stays      stays       stays        ends                  -
invitation       ends    ends       ends   -         ends     -           ends   ends       ends        ends         -                     -
calendar_link    ends    ends       ends   stays     ends     ends        stays  stays      stays       stays        ends                  ends
queued_email     ends    ends       ends   stays     ends     ends        stays  stays      stays       stays        ends                  -
webhook          ends    ends       ends   stays     stays    ends        ends   ends       ends        ends         -                     -
system           stays   stays      stays  -         stays    -           stays  stays      stays       stays        -                     -
scheduled_change stays   stays      stays  -         stays    -           ends   ends       ends        ends         -                     stays
draft_link       stays   stays      stays  -         stays    -           stays  stays      stays       stays        -                     stays
waiting_request  -       -          -      -         -        -           -      -          -           -            -                     ends
unapproved_code  -       -          -      -         -        -           -      -          -           -            -                     ends
approved_code    -       -          -      -         -        -           -      -          -           -            -                     stays
register_entry   -       -          -      -         -        -           -      -          -           -            -                     stays
"""
(_, *ENDINGS), *_ROWS = (line.split() for line in TABLE.strip().splitlines())
PAIRS = {
    (ending, leftover): outcome
    for leftover, *outcomes in _ROWS
    for ending, outcome in zip(ENDINGS, outcomes, strict=True)
    if outcome != "-"
}

ANY_VERSION = {"If-Match": "*"}
QUEUED, AFTERWARDS = "夜间的通知", "此后的通知"

Probe = Callable[[], Awaitable[bool]]
"""A function that checks whether something is still open."""


@dataclass
class World:
    """An association in which all authorities end before ``midnight``."""

    office: DeletionOffice
    receiver: Receiver
    midnight: datetime
    keeper: str = ""
    last_circular: str = ""
    probes: dict[tuple[str, str], Probe] = field(default_factory=dict)

    def as_(self, sub: str, *roles: Role) -> Caller:
        return PortalClient(self.office.suite, sub, *roles).api

    async def advance_to(self, instant: datetime) -> None:
        operator = self.as_("clock", Role.OPERATOR)
        span = instant - datetime.fromisoformat((await operator.get("/v1/test-clock"))["now"])
        await operator.post("/v1/test-clock", {"days": span.days, "seconds": span.seconds})

    async def admit(self, chair: str, **particulars: str) -> tuple[Caller, str]:
        """Admit a member, and return its legal representative and its path."""
        application = await self.office.apply(chair, chair, **particulars)
        await self.office.first.api.act(application, "approval")
        signed = await self.as_(chair).act(application, "instrument")
        return self.as_(chair), f"/v1/members/{signed['member_id']}"

    async def issue_circular(self, title: str) -> str:
        secretary = self.office.first.api
        circular = await secretary.post("/v1/circulars", a_circular(title={"zh": title}), 201)
        await secretary.act(circular, "issue")
        return str(circular["id"])


@dataclass
class Holder:
    """A person whose authority will end. ``member`` is the path of the member, and ``chair`` its legal representative."""

    world: World
    ending: str
    address: str
    api: Caller
    chair: Caller
    member: str
    mandate: Any = None
    case: Any = None

    @property
    def scenario(self) -> Scenario:
        return scenario_of(self.world.office.suite, [self.member.rpartition("/")[2]])

    @property
    def registrar(self) -> Caller:
        return self.world.office.first.api

    @property
    def second_registrar(self) -> Caller:
        return self.world.office.second.api

    def after(self, days: int) -> datetime:
        return self.world.midnight + timedelta(days=days)


def answers(caller: Caller, method: str, path: str, body: Any = None) -> Probe:
    async def is_success() -> bool:
        response = await caller.request(method, path, body)
        assert response.status_code in (200, 201, 401, 403, 404, 409), response.text
        return response.is_success

    return is_success


def has_status(caller: Caller, resource: Any, status: str) -> Probe:
    async def is_so() -> bool:
        return bool((await caller.get(path_of(resource)))["status"] == status)

    return is_so


def colleague(address: str, **more: Any) -> dict[str, Any]:
    body = {"kind": "entrusted", "name": "李敏", "subject": {"sub": address}, "scopes": ["all"]}
    return body | more


async def access(holder: Holder) -> Probe:
    return answers(holder.api, "GET", "/v1/inbox")


async def right_to_act(holder: Holder) -> Probe:
    return answers(holder.api, "POST", f"{holder.member}/representatives", a_system("late"))


async def later_mandate(holder: Holder) -> Probe:
    body = colleague(holder.address, valid_from=holder.after(0).isoformat())
    later = await holder.chair.post(f"{holder.member}/representatives", body, 201)

    async def is_held() -> bool:
        return later["id"] in [held["id"] for held in await holder.api.list_all("/v1/mandates")]

    return is_held


async def invitation(holder: Holder) -> Probe:
    body = {"kind": "entrusted", "name": "赵强", "scopes": ["all"]}
    if holder.ending == "expiry":
        body["valid_until"] = holder.after(0).isoformat()
    code = (await holder.api.post(f"{holder.member}/invitations", body, 201))["code"]
    return answers(
        holder.world.as_(f"guest.{holder.address}"), "POST", "/v1/claims", {"code": code}
    )


async def calendar_link(holder: Holder) -> Probe:
    path, secret = "/v1/notifications-agenda/calendar", secrets.token_urlsafe(32)
    await holder.api.request("PUT", path, {"secret": secret}, expect=204)
    return answers(holder.world.as_(""), "GET", f"{path}/{secret}")


async def queued_email(holder: Holder) -> Probe:
    async def has_arrived() -> bool:
        emails = holder.world.office.mails.to(holder.address)
        return any(QUEUED in str(email["Subject"]) for email in emails)

    return has_arrived


async def webhook(holder: Holder) -> Probe:
    world = holder.world
    body = {"target_url": world.receiver.url(holder.ending)}
    endpoint = await holder.api.post("/v1/webhook-endpoints", body, 201)
    await eventually(has_status(holder.api, endpoint, "active"))

    async def is_active() -> bool:
        query = "SELECT status = 'active' FROM webhook_endpoints WHERE id = :id"
        return bool(
            await world.office.run("notifications", lambda tx: tx.value(query, id=endpoint["id"]))
        )

    # A former member gets no circular in any case, and cannot read its endpoints.
    if holder.ending in ("merger", "withdrawal", "dissolution", "cancellation"):
        return is_active

    async def got_last_circular() -> bool:
        requests = world.receiver.by_path()[holder.ending]
        return any(world.last_circular.encode() in request.body for request in requests)

    return got_last_circular


def a_system(client_id: str) -> dict[str, Any]:
    return colleague(client_id, kind="machine", scopes=["circulars"])


async def system(holder: Holder) -> Probe:
    await holder.api.post(f"{holder.member}/representatives", a_system(holder.ending), 201)
    return answers(holder.world.as_(holder.ending), "GET", "/v1/inbox")


async def scheduled_change(holder: Holder) -> Probe:
    if holder.ending == "dismissal":
        circular = await holder.api.post("/v1/circulars", a_circular(), 201)
        await holder.api.act(circular, "scheduling", {"issue_at": holder.after(20).isoformat()})
        return has_status(holder.registrar, circular, "scheduled")

    body = {"effective_on": str(civil_day(holder.after(20), ZONE))}
    await holder.api.post(f"{holder.member}/withdrawal", body)

    async def is_announced() -> bool:
        return bool((await holder.registrar.get(holder.member))["details"]["announced_endings"])

    return is_announced


async def draft_link(holder: Holder) -> Probe:
    body = {
        "base_version": 1,
        "changes": [{"kind": "replace", "id": "art_5", "texts": {"zh": "另一种写法。"}}],
        "title": {"zh": "修改第五条"},
        "reasons": {"zh": "更为清楚。"},
    }
    draft = await holder.api.post("/v1/proposal-drafts", body, 201)
    return answers(holder.world.as_(""), "GET", path_of(draft))


async def waiting_request(holder: Holder) -> Probe:
    body = {"name": "赵强", "account": "friend@association.example", "roles": ["registrar"]}
    return has_status(holder.registrar, await holder.api.post("/v1/officers", body, 202), "waiting")


async def unapproved_code(holder: Holder) -> Probe:
    code = await holder.api.post(f"{holder.world.keeper}/claim-code", {"reasons": "遗失。"}, 201)
    claim = answers(holder.world.as_("a@x.example"), "POST", "/v1/claims", {"code": code["code"]})

    async def works_once_approved() -> bool:
        await holder.registrar.request("POST", f"/v1/claim-codes/{code['batch_id']}/release")
        return await claim()

    return works_once_approved


async def approved_code(holder: Holder) -> Probe:
    code = await holder.api.post(f"{holder.member}/claim-code", {"reasons": "遗失。"}, 201)
    await holder.registrar.post(f"/v1/claim-codes/{code['batch_id']}/release")
    return answers(holder.world.as_("b@x.example"), "POST", "/v1/claims", {"code": code["code"]})


async def register_entry(holder: Holder) -> Probe:
    member = await holder.api.act({"url": holder.member}, "dissolution", EVIDENCE)
    (ending,) = member["details"]["announced_endings"]
    return has_status(
        holder.registrar, {"url": f"/v1/endings/{ending['id']}"}, "awaits_confirmation"
    )


LEFTOVERS = (
    access,
    right_to_act,
    later_mandate,
    invitation,
    calendar_link,
    queued_email,
    webhook,
    system,
    scheduled_change,
    draft_link,
    waiting_request,
    unapproved_code,
    approved_code,
    register_entry,
)


async def authorize(world: World, ending: str) -> Holder:
    """Admit a member, and give the holder for ``ending`` their authority."""
    address = f"{ending}@holder.example"
    chair, member = await world.admit(
        address if ending == "handover" else f"{ending}@chair.example",
        contact_email=address if ending == "new_contact" else f"{ending}@contact.example",
    )
    holder = Holder(world, ending, address, world.as_(address), chair, member)

    if ending == "dismissal":
        roles = [Role.SECRETARY, Role.REGISTRAR]
        body = {"name": "钱进", "account": address, "roles": roles}
        await holder.second_registrar.approve(
            await holder.registrar.post("/v1/officers", body, 202)
        )
        holder.api = world.as_(address, *roles)
    elif ending == "new_contact":
        invited = {"member_id": member.rpartition("/")[2]}
        waiting = await holder.registrar.post("/v1/member-access/invitations", invited, 202)
        await holder.second_registrar.approve(waiting)
    elif ending != "handover":
        body = colleague(address, valid_until=world.midnight.isoformat())
        holder.mandate = await chair.post(f"{member}/representatives", body, 201)

    if ending in ("merger", "dissolution"):
        await record_ending(holder)
    elif ending == "cancellation":
        await start_hearing(holder)
    return holder


async def record_ending(holder: Holder) -> None:
    """Have the registrars record the member's merger or dissolution for midnight."""
    body = {**EVIDENCE, "effective_on": str(civil_day(holder.world.midnight, ZONE))}
    if holder.ending == "merger":
        body["successor_member_id"] = holder.world.keeper.rpartition("/")[2]

    entered = await holder.registrar.act({"url": holder.member}, holder.ending, body)
    (announced,) = entered["details"]["announced_endings"]
    await holder.second_registrar.act({"url": f"/v1/endings/{announced['id']}"}, "confirmation")


async def start_hearing(holder: Holder) -> None:
    """Take a case against the member to its hearing, which is over before midnight."""
    scenario, statement = holder.scenario, {"text": REASONS}
    await eventually(answers(holder.chair, "GET", "/v1/violation-cases"))
    holder.case = case = await scenario.case(0)
    await scenario.assign(1, case, "investigator")
    await scenario.officer(1).act(case, "service", statement)
    await holder.chair.act(case, "response", statement | {"complete": True})

    findings = {**statement, "findings": [finding(1)], "intended": "cancellation"}
    heard = await scenario.officer(1).act(case, "findings", findings)
    viewing = {"version": heard["version"]}
    await holder.chair.request("POST", f"{path_of(case)}/viewing", viewing, expect=204)


async def end_authority(holder: Holder) -> None:
    """End the holder's authority. An expiry, a merger and a dissolution take effect by themselves at midnight."""
    match holder.ending:
        case "removal":
            await holder.chair.post(f"{path_of(holder.mandate)}/removal")
        case "revocation" | "revocation_after_exit":
            if holder.ending == "revocation_after_exit":
                await holder.chair.post(f"{holder.member}/withdrawal", {})
            for registrar in (holder.registrar, holder.second_registrar):
                await registrar.post(f"{path_of(holder.mandate)}/revocation", EVIDENCE)
        case "handover":
            body = {"kind": "legal_representative", "name": "王强", "scopes": ["all"]}
            code = (await holder.api.post(f"{holder.member}/invitations", body, 201))["code"]
            await holder.world.as_("wang@chair.example").post("/v1/claims", {"code": code}, 201)
        case "new_contact":
            change = {"contact_email": "new@contact.example"}
            await holder.chair.request(
                "PATCH", holder.member, change, headers=ANY_VERSION, expect=200
            )
        case "withdrawal":
            await holder.chair.post(f"{holder.member}/withdrawal", {})
        case "cancellation":
            await holder.scenario.assign(2, holder.case, "decider")
            await holder.scenario.expel_at_once(holder.scenario.officer(2), holder.case)
        case "dismissal":
            officer = await holder.api.get("/v1/officers/self")
            waiting = await holder.registrar.post(f"{path_of(officer)}/dismissal", expect=202)
            await holder.second_registrar.approve(waiting)


async def leave_things_behind(holder: Holder) -> None:
    for leftover in LEFTOVERS:
        pair = (holder.ending, leftover.__name__)
        if pair in PAIRS:
            holder.world.probes[pair] = await leftover(holder)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def office(postgres: TestPostgres) -> AsyncIterator[DeletionOffice]:
    officers = "li@association.example secretary registrar, wang@association.example registrar"
    async with mailbox() as mails:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("GONGYUE_OFFICERS", officers)
            patch.setenv("NOTIFICATIONS_SMTP_URL", mails.url)
            patch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
            async with embedded(postgres) as suite:
                await ensure_convention(suite)
                yield DeletionOffice(suite, postgres, mails)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def world(office: DeletionOffice) -> AsyncIterator[World]:
    """The association after all authorities have ended, and all e-mails and webhooks have been sent."""
    now = datetime.fromisoformat((await office.first.api.get("/v1/test-clock"))["now"])
    last_day = REFERENCE_RULEBOOK.working_day(civil_day(now, ZONE) + timedelta(days=30))
    async with running_receiver(echo_challenge) as receiver:
        world = World(office, receiver, midnight=end_of(last_day, ZONE))
        _, world.keeper = await world.admit("keeper@chair.example")
        holders = [await authorize(world, ending) for ending in ENDINGS]

        await world.advance_to(world.midnight - timedelta(minutes=30))
        for holder in holders:
            await leave_things_behind(holder)
        office.mails.refusals.update({holder.address: "450 4.2.0 Greylisted" for holder in holders})
        await world.issue_circular(QUEUED)
        for holder in holders:
            await end_authority(holder)

        await world.advance_to(world.midnight + timedelta(minutes=1))
        office.mails.refusals.clear()
        await world.advance_to(world.midnight + timedelta(hours=12))

        world.last_circular = await world.issue_circular(AFTERWARDS)
        await eventually(world.probes["handover", "webhook"])
        await office.wait_for_email("withdrawal@holder.example", QUEUED)
        yield world


@pytest.mark.parametrize(("ending", "leftover"), PAIRS)
async def test_what_a_holder_leaves_behind_ends_or_stays(world, ending, leftover):
    is_open = world.probes[ending, leftover]

    if PAIRS[ending, leftover] == "stays":
        await eventually(is_open, within=10)
    else:
        assert not await is_open()
