"""What the office's pages say when the mail server refuses one text."""

import pytest
import pytest_asyncio

from shared.kernel.actor import Role
from tests.support.deployment.topologies import embedded
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import SPAM, mailbox
from tests.support.pages.paperwork import Paperwork
from tests.support.pages.portal_client import PortalClient
from tests.support.scenario import association

pytestmark = pytest.mark.asyncio(loop_scope="module")

REFUSED = "The mail server refuses the text"


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def mail_server():
    async with mailbox() as box:
        yield box


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def work(postgres, mail_server):
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("NOTIFICATIONS_SMTP_URL", mail_server.url)
        patch.setenv("NOTIFICATIONS_MAIL_FROM", "office@association.example")
        async with embedded(postgres) as suite:
            work = await Paperwork.start(suite)
            async with association(suite, members=10):
                yield work


def staff(work, role):
    return PortalClient(work.suite, f"a {role}", role)


async def home_saying(reader, words):
    async def read():
        home = await reader.text("/")
        return words in home and home

    return await eventually(read)


async def report_sign_in(work, fault=None):
    sign_in = staff(work, Role.OPERATOR).api
    await sign_in.request("POST", "/v1/mailbox/reports", {"fault": fault}, expect=204)


async def test_the_secretary_is_told_of_a_refused_circular(work, mail_server):
    secretary = staff(work, Role.SECRETARY)
    mail_server.spam_words.add("抽奖")
    circular = await work.circular(title={"zh": "抽奖活动"})

    undecided = await home_saying(secretary, "the one text that has been tried")
    assert "Members get neither" not in undecided

    await report_sign_in(work)
    home = await home_saying(secretary, f"{REFUSED} of this message: 抽奖活动")
    assert "have it in their inbox" in home
    assert "send a correction" in home
    assert SPAM in home

    (notice,) = await work.secretary.list_all(f"/v1/notices?about_id={circular['id']}")
    assert REFUSED in await secretary.text(f"/circulars/{circular['id']}")
    assert REFUSED in await secretary.text(f"/notices/{notice['id']}")
    assert "抽奖" not in await staff(work, Role.CASE_OFFICER).text("/")


async def test_the_case_officers_are_told_of_a_refused_result(work, mail_server):
    officer = staff(work, Role.CASE_OFFICER)
    mail_server.spam_words.add("V-0")
    case = await work.served_case()
    await work.decide(case)
    await work.publish(case)
    await home_saying(officer, "mailbox has sent no e-mail")

    await report_sign_in(work)

    await home_saying(officer, f"{REFUSED} of this message: Internal circular V-000001")
    assert REFUSED in await officer.text("/case-results/1")
    assert "V-000001" not in await staff(work, Role.SECRETARY).text("/")


async def test_a_missing_connection_may_be_an_expired_certificate(work):
    await report_sign_in(work, "away")

    home = await staff(work, Role.SECRETARY).text("/")

    assert "certificate may have expired" in home
    assert "gongyue-server check" in home
