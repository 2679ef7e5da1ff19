"""The gateway, the small server's Caddy and the manual's proxies log nothing about a complaint."""

import asyncio
import re
from collections.abc import AsyncIterator, Callable
from contextlib import AbstractAsyncContextManager, AsyncExitStack, asynccontextmanager
from functools import partial
from pathlib import Path

import httpx
import pytest
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from deploy.trial.processes import ChildProcess
from tests.architecture.source_code import ROOT
from tests.support.eventually import eventually
from tests.support.gateway import accepts_connections, running_gateway
from tests.support.ports import free_port
from tests.support.sockets import listening
from tests.support.tools import find_tool

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

PATH = "/zh/oversight"
MANUAL = (ROOT / "docs/operations/proxies.md").read_text(encoding="utf-8")
EXAMPLES = dict(re.findall(r"```(\w+)\n(.*?)```", MANUAL, re.DOTALL))
CADDYFILES = {
    "manual": EXAMPLES["caddyfile"].replace("gongyue.association.cn", "$host"),
    "small server": (ROOT / "deploy/small/Caddyfile").read_text(encoding="utf-8"),
}


async def echo(request: Request) -> Response:
    return Response(await request.body())


APP = Starlette(routes=[Route(PATH, echo, methods=["POST"])])


async def log_of_complaints(
    proxy: Callable[..., AbstractAsyncContextManager[int]], folder: Path
) -> str:
    """Send a large complaint through ``proxy``, and another during an outage. Return the proxy's log."""
    log = folder / "log"
    log.write_text("")
    async with AsyncExitStack() as stack, httpx.AsyncClient(trust_env=False) as http:
        async with listening(APP) as server:
            port = await stack.enter_async_context(proxy(server.port, log=log))
            url = f"http://127.0.0.1:{port}{PATH}"
            assert (await http.post(url, content=bytes(2_000_000))).is_success
        assert (await http.post(url, content=b"text")).is_server_error
    return log.read_text()


@asynccontextmanager
async def running_caddy(text: str, upstream: int, log: Path) -> AsyncIterator[int]:
    port = free_port()
    text = text.replace("{\n", "{\nadmin off\n", 1)
    text = text.replace("127.0.0.1:8000", f"127.0.0.1:{upstream}")
    text = text.replace("$host {", f"http://127.0.0.1:{port} {{\nbind 127.0.0.1")
    file = log.with_name("Caddyfile")
    file.write_text(re.sub(r"(import|lb_try_duration) .*", "", text))

    command = [(await asyncio.to_thread(find_tool, "caddy")).path, "run", "--config", str(file)]
    process = ChildProcess("caddy", f"127.0.0.1:{port}", command, {"HOME": str(log.parent)}, log)
    process.start()
    try:
        await eventually(lambda: accepts_connections(port))
        yield port
    finally:
        await asyncio.to_thread(process.stop)


def verbose(configuration: str) -> str:
    return re.sub("stderr (crit|emerg)", "stderr warn", configuration)


def failing_critically(configuration: str) -> str:
    """nginx rates a missing socket as critical, like a full disk or a lack of file descriptors."""
    return configuration.replace("http://$upstream", "http://unix:/tmp/missing.sock")


def as_in_the_manual(configuration: str) -> str:
    example = EXAMPLES["nginx"].replace("127.0.0.1:8000", "$upstream")
    start, listen, _ = verbose(configuration).partition("listen 8000;")
    return start + listen + example + "}}"


async def test_the_gateway_logs_no_complaint(tmp_path: Path) -> None:
    assert PATH not in await log_of_complaints(running_gateway, tmp_path)

    warnings = await log_of_complaints(partial(running_gateway, change=verbose), tmp_path)
    assert PATH in warnings
    assert "buffered to a temporary file" not in warnings


async def test_the_gateway_logs_no_complaint_that_meets_a_critical_error(tmp_path: Path) -> None:
    log = tmp_path / "log"

    async with (
        running_gateway(free_port(), failing_critically, log) as port,
        httpx.AsyncClient(trust_env=False) as http,
    ):
        response = await http.post(f"http://127.0.0.1:{port}{PATH}", content=b"text")

    assert response.status_code == 502
    assert PATH not in log.read_text()


async def test_the_nginx_of_the_manual_logs_no_complaint(tmp_path: Path) -> None:
    proxy = partial(running_gateway, change=as_in_the_manual)
    assert PATH not in await log_of_complaints(proxy, tmp_path)


@pytest.mark.deploy
@pytest.mark.parametrize("text", CADDYFILES.values(), ids=list(CADDYFILES))
async def test_caddy_logs_no_complaint(text: str, tmp_path: Path) -> None:
    assert PATH not in await log_of_complaints(partial(running_caddy, text), tmp_path)


@pytest.mark.deploy
async def test_caddy_logs_complaints_by_default(tmp_path: Path) -> None:
    text = re.sub("exclude .*", "level INFO", CADDYFILES["manual"])
    assert PATH in await log_of_complaints(partial(running_caddy, text), tmp_path)
