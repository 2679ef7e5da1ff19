"""Database URLs with one or several servers, and the connections that are opened from them."""

import socket
import sys

import pytest

from deploy.postgres.server import EmbeddedPostgres
from deploy.production_settings import ADMINISTRATOR, complete_for_production, secrets_for
from shared.database_urls import parse_url, servers_of
from shared.db import connections


@pytest.mark.parametrize(
    ("rest", "servers"),
    [
        ("db1/name", [("db1", None)]),
        ("[::1]:6/name", [("::1", 6)]),
        ("/name?host=/run/a:b&port=6", [("/run/a:b", 6)]),
        ("%2Frun/name", [("/run", None)]),
        ("db1,db2/name", [("db1", None), ("db2", None)]),
        ("db1:5,[::1]:6/name?sslmode=require", [("db1", 5), ("::1", 6)]),
        ("/name?host=db1:5&host=db2", [("db1", 5), ("db2", None)]),
        ("/name?host=db1,db2&port=5,6", [("db1", 5), ("db2", 6)]),
    ],
)
@pytest.mark.parametrize("password", ["a,b", "a,b/c", "a,b?c#d"])
def test_the_servers_of_a_url(rest, servers, password):
    url = parse_url(f"postgresql://user:{password}@{rest}")
    assert servers_of(url) == servers
    assert (url.username, url.password, url.database) == ("user", password, "name")


@pytest.mark.parametrize("rest", ["db1:5,db2:6/postgres", "/postgres?host=db1:5&host=db2:6"])
def test_derived_settings_keep_both_servers(rest):
    given = {
        ADMINISTRATOR: f"postgresql://postgres:secret@{rest}",
        "GONGYUE_PUBLIC_URL": "https://gongyue.association.cn",
        "GONGYUE_BROKER_URL": "amqp://administrator:secret@mq/",
        "GONGYUE_OFFICERS": "li@association.cn secretary",
        "NOTIFICATIONS_SMTP_URL": "smtps://office:secret@mail:465",
        "NOTIFICATIONS_MAIL_FROM": "office@association.cn",
    }
    url = parse_url(complete_for_production(given | secrets_for({}))["CASES_DATABASE_URL"])
    assert servers_of(url) == [("db1", 5), ("db2", 6)]
    assert url.database == "gongyue_cases"


@pytest.fixture(scope="module")
def tcp_url():
    with EmbeddedPostgres(durable=False, tcp=True) as postgres:
        yield postgres.tcp_url()


@pytest.mark.slow
async def test_a_silent_server_is_not_tried_again_for_the_next_connection(tcp_url, monkeypatch):
    monkeypatch.setattr(connections, "CONNECT_SECONDS", 2)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent_first = tcp_url.replace("@", f"@127.0.0.1:{silent.getsockname()[1]},")

        for _ in range(2):
            await (await connections.connect(silent_first)).close()

        silent.setblocking(False)
        silent.accept()[0].close()  # the first attempt
        with pytest.raises(BlockingIOError):  # no second attempt
            silent.accept()


@pytest.mark.slow
async def test_a_connection_is_set_to_fail_after_15_seconds_of_silence(tcp_url):
    connection = await connections.connect(tcp_url)

    option = connections.socket_of(connection).getsockopt
    assert option(socket.SOL_SOCKET, socket.SO_KEEPALIVE)
    if sys.platform == "linux":
        assert option(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT) == 15_000
    await connection.close()
