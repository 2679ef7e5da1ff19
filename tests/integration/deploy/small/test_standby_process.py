"""``gongyue serve`` as a real process, which finds another server at its address and is restarted on standby."""

import asyncio

import httpx
import pytest

from deploy.small.server_id import fetch_server_id
from tests.e2e.small.office import zone_at_noon
from tests.support.deployment import visitors
from tests.support.deployment.certificates import authority, pem
from tests.support.deployment.small_server import OFFICER, small_server
from tests.support.deployment.standby import ANOTHER_SERVER, serving
from tests.support.deployment.visitors import TITLE, Browser, SignInCodes
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import mailbox

pytestmark = pytest.mark.deploy


async def test_a_replaced_server_tells_its_operator_and_sends_only_codes_until_it_takes_over(
    tmp_path,
):
    marker = tmp_path / "standby"
    async with mailbox() as mails:
        with small_server(tmp_path, mails.url) as server:
            server.settings["GONGYUE_ZONE"] = zone_at_noon()
            await import_a_member(server)
            server.options = ["--standby-file", str(marker)]

            await assert_another_server_is_found_and_reported(server, mails, tmp_path)
            assert marker.exists()
            await assert_the_standby_outlasts_a_restart_and_lets_only_codes_leave(server, mails)
            marker.unlink()
            await assert_the_circular_leaves_after_the_take_over(server, mails)


async def restart(server, **settings):
    server.kill()
    server.start(**settings)
    await server.wait_until_ready()


async def import_a_member(server):
    await restart(server)
    async with server.client() as http:
        await visitors.finish_import(server, http, await visitors.begin_import(server, http, 1))


def with_subject(mails, words):
    return [email for email in mails.received if words in email["Subject"]]


async def assert_another_server_is_found_and_reported(server, mails, folder):
    async def warnings():
        return with_subject(mails, "another server")

    issuer = authority(folder)
    issuer.server_context("127.0.0.1")
    (folder / "ca.pem").write_text(pem(issuer.certificate))
    async with serving(ANOTHER_SERVER, lifespan="off", ssl_certfile=folder / "server.pem") as url:
        await restart(server, GONGYUE_PUBLIC_URL=url, GONGYUE_CA_FILE=str(folder / "ca.pem"))
        (warning,) = await eventually(warnings)

    assert warning["To"] == OFFICER
    assert "sudo gongyue-server take-over" in warning.get_body("plain").get_content()
    assert "officers_not_read" not in server.log.read_text()


async def assert_the_standby_outlasts_a_restart_and_lets_only_codes_leave(server, mails):
    await restart(server)
    before = len(mails.received)

    async with server.client() as http, httpx.AsyncHTTPTransport() as wire:
        await visitors.issue_circular(server, http, 1)
        browser = Browser(server, wire, "198.18.0.1")
        await visitors.read_circular(browser, SignInCodes(mails), visitors.representative(0))
    checked = await asyncio.to_thread(server.run, "check", "--gateway", server.url)

    assert mails.received[before:] == with_subject(mails, "Your code to sign in")
    assert checked.returncode == 0, checked.stdout
    assert await fetch_server_id(server.url)


async def assert_the_circular_leaves_after_the_take_over(server, mails):
    async def circulars():
        return with_subject(mails, TITLE)

    await restart(server, GONGYUE_PUBLIC_URL=server.url.replace("http", "https"))

    await eventually(circulars)
