"""Runs the commands of ``docs/operations/without-containers.md`` on a fresh Debian 12 server with systemd.

All settings come from the page. The test only stands in for the mail server and the HTTPS proxy.
"""

import asyncio
import re
import shutil
import subprocess

import httpx
import pytest
from pyotp import TOTP

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from tests.architecture.source_code import ROOT, SOURCE_PACKAGES
from tests.support.bare import python_download
from tests.support.bare.server import BareServer
from tests.support.bare.system import Locks
from tests.support.eventually import eventually
from tests.support.notifications.mailbox import mailbox

pytestmark = [pytest.mark.deploy, pytest.mark.timeout(1800)]

PAGE = (ROOT / "docs/operations/without-containers.md").read_text(encoding="utf-8")
*SET_UP, CHECK, UPGRADE = re.findall(r"^```sh\n(.*?)^```$", PAGE, re.MULTILINE | re.DOTALL)
PACKAGES = re.search("--no-install-recommends (.*)", PAGE)[1].split()
URL, OFFICER, MAIL_HOST = (
    "https://gongyue.association.cn",
    "li@association.cn",
    "smtp.association.cn",
)


class Proxy(httpx.AsyncHTTPTransport):
    """Forwards the requests for the public address to the gateway, as the operator's HTTPS proxy would."""

    def __init__(self, port):
        super().__init__()
        self._port = port

    async def handle_async_request(self, request):
        url = request.url.copy_with(scheme="http", host="127.0.0.1", port=self._port)
        forwarded = httpx.Request(
            request.method, url, headers=request.headers, stream=request.stream
        )
        return await super().handle_async_request(forwarded)


def publish(folder):
    for package in SOURCE_PACKAGES:
        shutil.copytree(ROOT / package, folder / package, ignore=shutil.ignore_patterns("*.pyc"))
    commit = "git init -q && git add . && git -c user.name=a -c user.email=a@a.test commit -qm a"
    subprocess.run(commit, shell=True, cwd=folder, check=True)


async def sign_in_with_2fa(http, mails):
    form = (await http.get("/sign-in?to=/en/")).url
    await http.post(form, data={"address": OFFICER})
    page = await http.post(form, data={"code": mails.latest_code(OFFICER)})
    assert ACCESS_TOKEN_COOKIE not in http.cookies
    (secret,) = re.findall("<code>([A-Z2-7]{32})</code>", page.text)
    await http.post(form, data={"number": TOTP(secret).now()})
    return Caller(http, http.cookies[ACCESS_TOKEN_COOKIE])


async def assert_the_upgrade_keeps_members_and_keys(server, run, wait_until_ready, has_members):
    keys = (server.root / "etc/gongyue/secrets.env").read_text()

    await run(f"cd /opt/gongyue\n{UPGRADE}")
    await wait_until_ready()

    assert await has_members()
    assert (server.root / "etc/gongyue/secrets.env").read_text() == keys


async def assert_a_backup_is_scheduled_and_works(server, run):
    await run("systemctl is-active gongyue-backup.timer && systemctl start gongyue-backup")

    assert list((server.root / "var/lib/private/gongyue-backups").glob("*.zip"))


async def assert_check_reports_a_stopped_worker(run):
    await run("systemctl stop gongyue-worker@cases && sleep 31")  # until its heartbeat is overdue

    assert "✗ workers: no heartbeat from cases" in (await run(CHECK, check=False)).stdout


async def test_every_command_of_the_manual_works_on_a_fresh_server(tmp_path):
    """An operator who pastes the manual's commands gets a server that works, can be upgraded and reports failures."""
    lock = (ROOT / "deploy/docker/requirements.lock").read_text()
    with BareServer(
        PACKAGES, Locks(for_download=[lock]), suite="bookworm", memory=2 * 1024**3
    ) as server:
        server.run(
            f"sudo tar -xf {python_download.MOUNT}/python.tar.gz -C /usr/local --strip-components 1"
        )
        publish(tmp_path)
        shutil.copytree(tmp_path / ".git", server.root / "srv/published")
        tls, listener = server.authority.server_context(MAIL_HOST), server.listen(MAIL_HOST, 465)
        options = {"auth_callback": lambda *_: True, "auth_require_tls": False}
        proxy = Proxy(server.forward_port(8000))

        async def run(script, check=True):
            server.write_file("/srv/script", script.replace("REPOSITORY", "/srv/published"))
            return await asyncio.to_thread(server.run, "sudo bash -e /srv/script", check=check)

        async def is_ready():
            try:
                return (await http.get("/readyz")).is_success
            except httpx.TransportError:
                return False

        async def wait_until_ready():
            try:
                await eventually(is_ready, within=240)
            except AssertionError:
                pytest.fail((await run("journalctl -u 'gongyue*' -n 100")).stdout)

        async with (
            mailbox(tls=tls, listener=listener, **options) as mails,
            httpx.AsyncClient(
                transport=proxy, base_url=URL, follow_redirects=True, timeout=60
            ) as http,
        ):
            await run("".join(SET_UP))
            await wait_until_ready()
            await run(CHECK)
            officer = await sign_in_with_2fa(http, mails)
            rows, csv = invented_member_list(2), {"Content-Type": "text/csv"}
            await officer.post("/v1/imports", content=rows, headers=csv, expect=202)

            async def has_members():
                return (await officer.get("/v1/register"))["members_count"] == 2

            await eventually(has_members)

            await assert_the_upgrade_keeps_members_and_keys(
                server, run, wait_until_ready, has_members
            )
            await assert_a_backup_is_scheduled_and_works(server, run)
            await assert_check_reports_a_stopped_worker(run)
