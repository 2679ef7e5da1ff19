"""``gongyue webhooks listen --forward-to`` when the server or the receiving program fails."""

import asyncio
import json
import shlex
import sys
from collections.abc import Sequence
from pathlib import Path

import pytest
from typer.testing import CliRunner, Result

from deploy.cli import app
from deploy.tools.forwarding import TemporaryFailure, token_from
from tests.support.notifications.webhook_receiver import Received, Reply, running_receiver

pytestmark = pytest.mark.slow

KEY, SECRET = bytes(24), "whsec_" + "A" * 32
NEW_TOKEN = shlex.join([sys.executable, "-c", "import secrets; print(secrets.token_hex())"])
COMMAND = ("webhooks", "listen", "--secret", SECRET, "--token-command", NEW_TOKEN)
REFUSAL = Reply(403, b'{"detail": "The mandate has ended."}')


@pytest.fixture(autouse=True)
def _in_own_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def page(number: int) -> Reply:
    items = [{"id": f"msg_{number}", "body": {"type": "通知"}}]
    return Reply(200, json.dumps({"items": items, "next": f"whm_{number}"}).encode())


async def run_forwarder(
    pages: Sequence[Reply], answers: Sequence[Reply], *options: str
) -> tuple[Result, list[Received], list[Received]]:
    """Run the command until it exits. Return its result and the requests that the server and the program received."""
    server_says, program_says = iter(pages), iter(answers)
    async with (
        running_receiver(lambda _: next(server_says)) as server,
        running_receiver(lambda _: next(program_says)) as program,
    ):
        command = [*COMMAND, "--url", server.url(""), "--forward-to", program.url("in"), *options]
        result = await asyncio.to_thread(CliRunner().invoke, app, command)
    return result, server.received, program.received


def assert_messages_are_signed_and_posted_until_accepted(posted: list[Received]) -> None:
    assert [request.webhook_id for request in posted] == ["msg_1", "msg_2", "msg_3", "msg_3"]
    assert all(request.is_signed_with(KEY) for request in posted)
    assert posted[0].body == rb'{"type":"\u901a\u77e5"}'


def assert_polling_resumes_after_the_last_accepted_page(asked: list[Received]) -> None:
    assert [request.path.partition("whm_")[2] for request in asked] == ["", *"1112223"]


def assert_only_the_expired_token_is_replaced(asked: list[Received]) -> None:
    first, expired, *later = (request.headers["authorization"] for request in asked)
    assert first == expired
    assert len({first, *later}) == 2


def assert_the_retry_and_the_final_refusal_are_reported(result: Result) -> None:
    assert "answered 500 to msg_3. Trying again." in result.output
    assert "The mandate has ended." in result.output
    assert result.exit_code == 1


async def test_forwarding_resumes_after_failures_and_an_expired_token() -> None:
    result, asked, posted = await run_forwarder(
        [page(1), Reply(401), Reply(503), page(2), Reply(cut=True), page(3), page(3), REFUSAL],
        [Reply(), Reply(), Reply(500), Reply()],
        *("--member", "mem_1"),
    )

    assert_messages_are_signed_and_posted_until_accepted(posted)
    assert_polling_resumes_after_the_last_accepted_page(asked)
    assert_only_the_expired_token_is_replaced(asked)
    assert "mem_1" in asked[0].headers.values()
    assert_the_retry_and_the_final_refusal_are_reported(result)


@pytest.mark.parametrize(
    ("pages", "answers", "reason"),
    [
        ([Reply(401)], [], "answered 401"),
        ([Reply(200, b"<html>")], [], "without events"),
        ([page(1)], [Reply(410)], "answered 410"),
    ],
)
async def test_forwarding_exits_on_a_permanent_error(
    pages: list[Reply], answers: list[Reply], reason: str, tmp_path: Path
) -> None:
    result, _, _ = await run_forwarder(pages, answers)
    assert result.exit_code == 1
    assert reason in result.output
    assert not await asyncio.to_thread(lambda: list(tmp_path.iterdir()))


@pytest.mark.parametrize(("status", "advice"), [(307, "final address"), (401, "same secret")])
async def test_forwarding_uses_the_exact_url_and_explains_rejections(
    status: int, advice: str
) -> None:
    async with running_receiver(lambda _: Reply(status)) as program:
        path = "in/?a=1&b=2"
        result, _, _ = await run_forwarder(
            [page(1), REFUSAL], [], "--forward-to", program.url(path)
        )
    assert [request.path.lstrip("/") for request in program.received] == [path]
    assert advice in result.output


@pytest.mark.parametrize(
    "wrong",
    [
        ("--forward-to", "127.0.0.1:3000"),
        ("--forward-to", ""),
        ("--url", "http://"),
        ("--secret", "my secret"),
        ("--token-command", " "),
    ],
)
async def test_invalid_option_is_named_in_the_error(wrong: tuple[str, str]) -> None:
    result, asked, _ = await run_forwarder([], [], *wrong)
    assert (result.exit_code, asked) == (2, [])
    assert wrong[0] in result.output


@pytest.mark.parametrize(
    ("command", "error"),
    [
        ("false", TemporaryFailure),
        ("echo Bad Gateway", TemporaryFailure),
        ("""echo '{"error": "temporarily_unavailable"}'""", TemporaryFailure),
        ("""echo '{"error": "invalid_client"}'""", SystemExit),
        ("./no-such-program", SystemExit),
    ],
)
def test_token_command_is_retried_only_after_transient_errors(
    command: str, error: type[BaseException]
) -> None:
    with pytest.raises(error, match="token command"):
        token_from(command)
