"""The most frequent API requests, compared with a textbook ORM app that returns the same fields."""

import asyncio
import json
import tempfile
from collections.abc import AsyncIterator, Mapping
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from deploy.service_definitions import services
from shared.http.access.rules import MEMBER_HEADER
from shared.kernel.actor import Role
from tests.bench import everyday_data as data
from tests.bench import textbook_models
from tests.bench.apps import issuer, load, running_app
from tests.bench.cpu import PER_CPU_SECOND, CpuTime
from tests.bench.goal import Measured, Ratio, Variant, interleaved, size
from tests.bench.rosters import MEMBER, REPRESENTATIVE, fill_roster
from tests.bench.servers import Servers, open_database

SECONDS, CONNECTIONS = 1, 16
ROUNDS = size(5, 1)
"""Many short rounds, because the speed of a shared machine changes within seconds."""

SIGNED_IN_FLOOR = 0.6
PUBLIC_FLOOR = 0.4

CASE = f"cas_{1:032x}"

POST = """
wrk.method = "POST"
wrk.headers["Content-Type"] = "application/json"
wrk.body = io.open("{}"):read("a")
"""

Urls = Mapping[str, str]


@dataclass(frozen=True, slots=True)
class EverydayRequest:
    """A request to one of our services, and the textbook app's request for the same fields.

    ``claims`` are the claims of the access token. If empty, the request is anonymous.
    """

    what: str
    service: str
    path: str
    textbook: str
    claims: Mapping[str, Any] = field(default_factory=dict)
    posts: Mapping[str, Any] | None = None


DRAFT = {
    "category": "policy",
    "title": {"zh": "标题", "en": "Title"},
    "body": {"zh": "正文", "en": "Body"},
    "audience": {"kind": "all"},
}
_UNIT = {"sub": REPRESENTATIVE}
REQUESTS = (
    EverydayRequest("one member", "membership", f"/v1/members/{MEMBER}", f"/v1/members/{MEMBER}"),
    EverydayRequest("own member", "membership", f"/v1/members/{MEMBER}", "/v1/own", claims=_UNIT),
    EverydayRequest("50 members", "membership", "/v1/members", "/v1/members"),
    EverydayRequest(
        "inbox of 20", "notifications", "/v1/inbox?limit=20", "/v1/inbox", claims=_UNIT
    ),
    EverydayRequest(
        "case, as an officer",
        "cases",
        f"/v1/violation-cases/{CASE}",
        f"/v1/violation-cases/{CASE}",
        claims={"sub": "officer", "roles": [Role.CASE_OFFICER]},
    ),
    EverydayRequest(
        "POST circular",
        "notifications",
        "/v1/circulars",
        "/v1/circulars",
        claims={"sub": "secretary", "roles": [Role.SECRETARY]},
        posts=DRAFT,
    ),
)


async def measure(servers: Servers) -> Measured:
    """Measure one process of each app, without a gateway, so that no response comes from a cache."""
    ratios = []
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        folder = Path(name)
        async with _running(servers, folder) as urls:
            for one in REQUESTS:
                options = _options(one, folder)
                variants = (
                    _rate(urls[one.service] + one.path, *options),
                    _rate(urls["textbook"] + one.textbook, *options),
                )
                await interleaved(*variants, repetitions=1)  # warms both up
                ours, textbook = await interleaved(*variants, repetitions=ROUNDS)
                floor = SIGNED_IN_FLOOR if one.claims else PUBLIC_FLOOR
                ratio = partial(Ratio, what=one.what, unit=PER_CPU_SECOND, at_least=floor)
                ratios.append(ratio(ours=ours, peer="textbook app", peers=textbook))
    return Measured(ratios)


def _options(one: EverydayRequest, folder: Path) -> list[str]:
    """The options of wrk for a request, with a token if it has claims."""
    options = []
    if one.claims:
        options += ["-H", f"Authorization: Bearer {issuer(folder).token(**one.claims)}"]
    if one.claims == _UNIT:
        options += ["-H", f"{MEMBER_HEADER}: {MEMBER}"]
    if one.posts:
        body, script = folder / "body.json", folder / "post.lua"
        body.write_text(json.dumps(one.posts))
        script.write_text(POST.format(body))
        options += ["-s", str(script)]
    return options


def _rate(url: str, *options: str) -> Variant:
    async def rate() -> float:
        with CpuTime() as used:
            sent = await load(url, f"-c{CONNECTIONS}", f"-d{SECONDS}", *options)
        if sent.failed:
            raise RuntimeError(f"{sent.failed} of {sent.requests} requests to {url} failed")
        return sent.requests / used.seconds

    return rate


@asynccontextmanager
async def _running(servers: Servers, folder: Path) -> AsyncIterator[Urls]:
    """Run the apps on populated databases. Yield their URLs by name."""
    migrated = {
        service.name: await servers.migrated(service.name, service.migrations)
        for service in services()
        if service.name in {one.service for one in REQUESTS}
    }
    textbook = await servers.new_database()
    await data.fill(migrated["membership"], *data.REGISTER)
    await data.fill(migrated["cases"], *data.CASES)
    await data.fill(textbook, *data.TEXTBOOK, tables=textbook_models.Base.metadata)
    notifications = open_database(migrated["notifications"])
    await fill_roster(notifications, data.RECIPIENTS)
    await notifications.close()
    await data.fill(migrated["notifications"], *data.INBOX)
    async with AsyncExitStack() as stack:
        apps = {
            name: running_app(name, folder, **{f"{name.upper()}_DATABASE_URL": url})
            for name, url in {**migrated, "textbook": textbook}.items()
        }
        started = await asyncio.gather(*map(stack.enter_async_context, apps.values()))
        yield dict(zip(apps, started, strict=True))
