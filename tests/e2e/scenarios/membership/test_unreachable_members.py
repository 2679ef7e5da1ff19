"""Unreachable members appear as a task for the registrars, and reachable members get no unnecessary e-mail."""

import json
import re
from collections.abc import AsyncIterator
from dataclasses import dataclass
from datetime import datetime
from email.message import EmailMessage
from typing import Any

import pytest
import pytest_asyncio

from deploy.demo.caller import Caller
from shared.db.database import Database
from shared.db.wakeups import Topic
from shared.kernel.actor import Role
from tests.support.deployment.topologies import Suite, embedded
from tests.support.eventually import eventually
from tests.support.notifications.endpoint_owners import DUE_NOW, IDLE
from tests.support.notifications.mailbox import Mailbox, mailbox
from tests.support.notifications.webhook_receiver import echo_challenge, running_receiver
from tests.support.pages.portal_client import PortalClient
from tests.support.postgres import ZONE, TestPostgres
from tests.support.scenario import Scenario, association, ensure_convention

pytestmark = pytest.mark.asyncio(loop_scope="module")

ANY = {"If-Match": "*"}
EVIDENCE = {"evidence": "来函"}
LIST = "/members?lacks=reachability"


@dataclass(frozen=True)
class MailSuite:
    """The running suite, its mail server, and the notifications database."""

    suite: Suite
    box: Mailbox
    database: Database

    async def is_idle(self) -> bool:
        async with self.database.read() as db:
            return bool(await db.value(IDLE))

    async def flush_deliveries(self) -> None:
        """Send all queued deliveries at once. They are scheduled by the system clock, which tests cannot advance."""
        await eventually(self.is_idle)
        async with self.database.begin() as tx:
            for statement in DUE_NOW:
                await tx.run(statement)
            tx.wakes.add(Topic.DELIVERIES)
        await eventually(self.is_idle)

    async def to(self, address: str) -> list[EmailMessage]:
        return self.box.to(address)


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def mail_suite(postgres: TestPostgres) -> AsyncIterator[MailSuite]:
    """Start the suite with its clock at 10:00 on a Tuesday, so that e-mail is not delayed until the morning."""
    async with mailbox() as box:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("NOTIFICATIONS_SMTP_URL", box.url)
            patch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
            async with embedded(postgres) as suite:
                await ensure_convention(suite)
                operator = PortalClient(suite, "operator", Role.OPERATOR).api
                now = datetime.fromisoformat((await operator.get("/v1/test-clock"))["now"])
                now = now.astimezone(ZONE)
                days, hours = divmod((34 - 24 * now.weekday() - now.hour) % 168, 24)
                await operator.post("/v1/test-clock", {"days": days, "seconds": hours * 3600 + 1})
                database = Database(postgres.server.url(*["notifications"] * 2), zone=ZONE)
                yield MailSuite(suite, box, database)
                await database.close()


@pytest.fixture
def first_registrar(mail_suite: MailSuite) -> PortalClient:
    return PortalClient(mail_suite.suite, "first", Role.REGISTRAR)


async def contact_of(first_registrar: PortalClient, unit: str) -> Any:
    return (await first_registrar.api.get(f"/v1/members/{unit}"))["contact"]


async def change(first_registrar: PortalClient, unit: str, expect: int = 200, **fields: Any) -> Any:
    answer = await first_registrar.api.request(
        "PATCH", f"/v1/members/{unit}", fields, headers=ANY, expect=expect
    )
    return answer.json().get("contact")


async def change_on_the_page(first_registrar: PortalClient, unit: str, **typed: str | bool) -> None:
    await first_registrar.complete(f"/members/{unit}/change", typed)


async def issue_circular(scenario: Scenario) -> None:
    secretary, named = (
        scenario.with_role(Role.SECRETARY),
        {"kind": "members", "members": scenario.units},
    )
    text = {"category": "policy", "title": {"zh": "开会"}, "body": {"zh": "请出席。"}}
    draft = await secretary.post("/v1/circulars", {**text, "audience": named}, expect=201)
    await secretary.act(draft, "issue")


async def set_working_email(mail_suite: MailSuite, scenario: Scenario) -> str:
    """Give the first unit a new contact e-mail address, wait until a circular arrives there, and return the address."""
    address = f"{scenario.units[0]}@unit.example"
    await change(
        PortalClient.of_unit(mail_suite.suite, scenario.units[0]),
        scenario.units[0],
        contact_email=address,
    )

    async def is_known() -> bool:
        return address in str(await scenario.unit(0).get("/v1/webhook-endpoints"))

    await eventually(is_known)
    await issue_circular(scenario)
    await eventually(lambda: mail_suite.to(address))
    return address


async def bounce_a_circular(
    mail_suite: MailSuite, scenario: Scenario, first_registrar: PortalClient, address: str
) -> None:
    """Send a circular that the mail server refuses, and wait until the first unit is marked as unreachable."""
    mail_suite.box.refusals[address] = "550 5.1.1 No such mailbox"
    await issue_circular(scenario)

    async def is_marked() -> bool:
        await scenario.with_role(Role.OPERATOR).post("/v1/test-clock", {"seconds": 1})
        return bool((await contact_of(first_registrar, scenario.units[0]))["unreachable"])

    await eventually(is_marked)


async def test_bounced_email_marks_member_unreachable_until_address_changes(
    mail_suite: MailSuite, first_registrar: PortalClient
) -> None:
    async with association(mail_suite.suite, 1) as scenario:
        (unit,), address = scenario.units, await set_working_email(mail_suite, scenario)
        own = PortalClient.of_unit(mail_suite.suite, unit)
        assert LIST not in await first_registrar.html("/")

        await bounce_a_circular(mail_suite, scenario, first_registrar, address)
        assert LIST in await first_registrar.html("/")
        assert "联系邮箱不存在" in await first_registrar.text(LIST, "zh")
        assert "The contact e-mail does not exist" in await own.text("/")

        # A change of another detail does not clear the mark.
        assert (await change(first_registrar, unit, contact_phone="010-12345678"))["email_refused"]

        await change_on_the_page(first_registrar, unit, contact_email="new@unit.example")
        assert not (await contact_of(first_registrar, unit))["unreachable"]
        assert LIST not in await first_registrar.html("/")


async def test_a_secretary_cannot_list_unreachable_members(mail_suite: MailSuite) -> None:
    secretary = PortalClient(mail_suite.suite, "secretary", Role.SECRETARY).api

    await secretary.request("GET", f"/v1{LIST}", expect=403)


@pytest_asyncio.fixture(loop_scope="module")
async def unit(mail_suite: MailSuite, first_registrar: PortalClient) -> AsyncIterator[str]:
    """A new member. Its mark is cleared afterwards, because other tests count the unreachable members."""
    async with association(mail_suite.suite, 1) as scenario:
        (unit,) = scenario.units
    yield unit
    if (await contact_of(first_registrar, unit))["unreachable"]:
        await change(first_registrar, unit, unreachable=False)


@pytest.fixture
def own(mail_suite: MailSuite, unit: str) -> PortalClient:
    """The representative of ``unit``."""
    return PortalClient.of_unit(mail_suite.suite, unit)


async def test_only_a_registrar_records_a_returned_letter(
    own: PortalClient, first_registrar: PortalClient, unit: str
) -> None:
    await change(own, unit, 403, post_returned=True)
    assert "Record a returned letter" in await first_registrar.text(f"/members/{unit}")
    assert 'id="post_returned"' in await first_registrar.html(f"/members/{unit}/change", "en")

    await change_on_the_page(first_registrar, unit, post_returned=True)
    assert "A letter was returned" in await first_registrar.text(LIST)


async def test_a_member_is_told_that_a_returned_letter_has_marked_it_unreachable(
    own: PortalClient, first_registrar: PortalClient, unit: str
) -> None:
    await change(first_registrar, unit, post_returned=True)

    for page in (f"/members/{unit}", f"/members/{unit}/change"):
        assert "ask the association to remove this mark" in await own.text(page)
    assert f"/members/{unit}/change" in await own.html("/")


async def test_returned_letter_marks_member_unreachable_until_address_changes(
    own: PortalClient, first_registrar: PortalClient, unit: str
) -> None:
    await change(first_registrar, unit, post_returned=True)

    assert (await change(own, unit, contact_person="王芳"))["unreachable"]
    assert not (await change(own, unit, postal_address="示例路9号"))["unreachable"]


async def test_a_registrar_can_clear_the_mark_of_a_returned_letter(
    first_registrar: PortalClient, unit: str
) -> None:
    await change(first_registrar, unit, post_returned=True)

    await change_on_the_page(first_registrar, unit, unreachable=False)

    assert (await first_registrar.api.get(f"/v1{LIST}"))["total"] == 0


async def test_a_new_address_does_not_clear_a_mark_that_a_registrar_set(
    own: PortalClient, first_registrar: PortalClient, unit: str
) -> None:
    await change(first_registrar, unit, unreachable=True)

    assert (await change(own, unit, postal_address="示例路10号"))["unreachable"]
    assert "Marked by a registrar" in await first_registrar.text(LIST)


@pytest.fixture
def second_registrar(mail_suite: MailSuite) -> Caller:
    return PortalClient(mail_suite.suite, "second", Role.REGISTRAR).api


@pytest_asyncio.fixture(loop_scope="module")
async def unrepresented(unit: str, first_registrar: PortalClient, second_registrar: Caller) -> str:
    """A member whose only mandate two registrars have revoked."""
    (mandate,) = await first_registrar.api.list_all(f"/v1/members/{unit}/representatives")
    for registrar in (first_registrar.api, second_registrar):
        await registrar.act(mandate, "revocation", EVIDENCE)
    return unit


@pytest.mark.usefixtures("unrepresented")
async def test_a_unit_without_mandates_is_listed_as_unreachable(
    first_registrar: PortalClient,
) -> None:
    listed = await first_registrar.text(LIST)

    assert listed.count("No representative with full permissions is left") == 1


async def test_a_registrar_can_clear_the_mark_of_a_unit_without_mandates(
    first_registrar: PortalClient, unrepresented: str
) -> None:
    assert not (await change(first_registrar, unrepresented, unreachable=False))["unreachable"]
    assert (await first_registrar.api.get(f"/v1{LIST}"))["total"] == 0


async def test_a_unit_without_mandates_is_reachable_again_once_it_is_claimed(
    mail_suite: MailSuite,
    first_registrar: PortalClient,
    second_registrar: Caller,
    unrepresented: str,
) -> None:
    path, second = f"/v1/members/{unrepresented}/claim-code", second_registrar
    code = await first_registrar.api.post(path, {"reasons": "已离职。"}, expect=201)
    await second.act(await second.get(f"/v1/claim-codes/{code['batch_id']}"), "release")

    claim = {"code": code["code"], "name": "李明"}
    await PortalClient(mail_suite.suite, "successor").api.post("/v1/claims", claim, expect=201)

    assert (await first_registrar.api.get(f"/v1{LIST}"))["total"] == 0


async def assert_inboxes_fold_all_but_the_latest_message(
    own: PortalClient, first_registrar: PortalClient, by: PortalClient
) -> None:
    """The unit has six messages. The registrar has six if the unit acted, and three otherwise."""
    assert "Earlier messages about this (5)" in await own.text("/inbox")
    folded = 5 if by is own else 2
    assert f"同一事项此前的消息（{folded}条）" in await first_registrar.text("/inbox", "zh")


@pytest.mark.soak
@pytest.mark.parametrize(
    ("ending", "last"),
    [("dissolution", "注销登记已取消"), ("withdrawal", "撤回退出声明")],
    ids=["by a registrar", "by the unit"],
)
async def test_six_notices_about_one_termination_collapse_to_the_latest_in_email_and_inbox(
    mail_suite: MailSuite, first_registrar: PortalClient, ending: str, last: str
) -> None:
    """The termination is submitted and undone three times. ``last`` is the title of the sixth notice."""
    async with association(mail_suite.suite, 1) as scenario:
        own, address = (
            PortalClient.of_unit(mail_suite.suite, scenario.units[0]),
            await set_working_email(mail_suite, scenario),
        )
        by, body = (own, {}) if ending == "withdrawal" else (first_registrar, EVIDENCE)
        path = f"/v1/members/{scenario.units[0]}/{ending}"
        for _ in range(3):
            await by.api.post(path, body, headers=ANY)
            await by.api.request("DELETE", path, headers=ANY, expect=200)

        async def has_all() -> bool:
            notices = await own.api.request("GET", "/v1/inbox")
            return (
                notices.is_success and sum(bool(n["topic"]) for n in notices.json()["items"]) == 6
            )

        await eventually(has_all)
        await mail_suite.flush_deliveries()

        # The circular was sent by ``set_working_email``.
        _circular, only = mail_suite.box.to(address)
        assert last in only["Subject"]
        await assert_inboxes_fold_all_but_the_latest_message(own, first_registrar, by)


async def test_webhook_to_a_shared_url_identifies_the_member(mail_suite: MailSuite) -> None:
    async with (
        association(mail_suite.suite, 2) as scenario,
        running_receiver(echo_challenge) as system,
    ):
        for place in range(2):
            wanted = {"target_url": system.url("hook"), "event_types": ["notifications.*"]}
            await scenario.unit(place).post("/v1/webhook-endpoints", wanted, expect=201)
        await eventually(mail_suite.is_idle)
        await issue_circular(scenario)

        async def both() -> dict[str, Any]:
            bodies = {one.webhook_id: json.loads(one.body) for one in system.received}
            found = {id: body for id, body in bodies.items() if "notice_id" in body["data"]}
            return found if len(found) == 2 else {}

        bodies = await eventually(both)
        for place, unit in enumerate(scenario.units):
            *_, event = (await scenario.unit(place).get("/v1/events"))["items"]
            assert bodies[event["id"]]["member_id"] == event["body"]["member_id"] == unit


async def test_a_circular_has_no_unsubscribe_link(mail_suite: MailSuite) -> None:
    async with association(mail_suite.suite, 1) as scenario:
        address = await set_working_email(mail_suite, scenario)

        (circular,) = mail_suite.box.to(address)
        assert not any("Unsubscribe" in part.get_content() for part in circular.iter_parts())


async def test_the_unsubscribe_link_of_a_bulletin_mutes_email_about_the_register(
    mail_suite: MailSuite,
) -> None:
    async with association(mail_suite.suite, 1) as scenario:
        address = await set_working_email(mail_suite, scenario)
        await scenario.advance_days(35)  # the next bulletin is published

        async def bulletins() -> list[EmailMessage]:
            await mail_suite.flush_deliveries()
            return [email for email in mail_suite.box.to(address) if email["List-Id"]]

        bulletin, *_ = await eventually(bulletins)
        text, html = (part.get_content() for part in bulletin.iter_parts())
        (link,) = re.findall(r'<a href="([^"]+)">退订此类邮件 Unsubscribe', html)
        assert link in text

        page = await mail_suite.suite.http.get(link)
        (button,) = re.findall(r'action="([^"]+)"', page.text)
        assert "You have unsubscribed" in (await mail_suite.suite.http.post(button)).text
        assert (await scenario.unit(0).get("/v1/inbox/muted"))["email"] == ["register"]
