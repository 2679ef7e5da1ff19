"""The most frequent API requests, compared with a textbook ORM app that does the same work."""

import asyncio
import json
import tempfile
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from sqlalchemy import MetaData, text
from sqlalchemy.ext.asyncio import create_async_engine

from deploy.service_definitions import services
from shared.http.access import MEMBER_HEADER
from shared.kernel.actor import Role
from tests.bench import inbox, matters, textbook_models
from tests.bench.apps import issuer, load, running_app
from tests.bench.goal import REPETITIONS, Figure, Measured, Ratio, interleaved, size
from tests.bench.rosters import MEMBER, REPRESENTATIVE
from tests.bench.servers import Servers, open_database
from tests.support.gateway import running_gateway
from tests.support.suite import ISSUER

SECONDS, CONNECTIONS = 1, 16
ROUNDS = size(9, 1)
"""Many short rounds, because the speed of a shared machine changes within seconds."""

SIGNED_IN_TARGET, PUBLIC_TARGET = 1.0, 0.8
"""The targets for our throughput divided by that of the textbook app. The gateway answers the public for both."""

MEMBERS, SECTOR = size(1_200, 20), "access_service"
CASE = f"cas_{1:032x}"

REGISTER = (
    f"""
    INSERT INTO members (id, identifier, version, created_at, updated_at)
    SELECT 'mem_' || lpad(to_hex(i), 32, '0'), 'unit ' || i, 1, now(), now() FROM generate_series(1, {MEMBERS}) AS i
    """,
    """
    INSERT INTO periods (id, member_id, opened_on, opened_at, opened_version, basis)
    SELECT 'per_' || m.id, m.id, '2026-01-01', '2026-01-01', row_number() OVER (), 'application' FROM members AS m
    """,
    f"""
    INSERT INTO particulars (member_id, entered_version, valid_from, legal_name_zh, legal_name_en, sectors,
                             legal_representative, contact_email, unreachable)
    SELECT member_id, opened_version, opened_on, '示例' || opened_version, 'Unit ' || opened_version, '{{{SECTOR}}}',
           '张磊', 'a@unit.example', false FROM periods
    """,
    f"""
    INSERT INTO mandates (id, member_id, period_id, kind, subject, name, scopes, valid_from)
    SELECT 'rep_' || member_id, member_id, id, 'legal_representative', '{ISSUER} {REPRESENTATIVE}', '张磊', '{{all}}', '2026-01-01'
    FROM periods
    """,
    f"INSERT INTO register_head (version, head) VALUES ({MEMBERS}, repeat('a', 64))",
    """
    INSERT INTO register_changes (version, head, aggregate_id, type, recorded_at, effective_on)
    SELECT opened_version, repeat('a', 64), member_id, 'membership.member.acceded.v1', opened_at, opened_on FROM periods
    """,
    "ANALYZE",
)
_TEXTBOOK = (
    f"""
    INSERT INTO members SELECT 'mem_' || lpad(to_hex(i), 32, '0'), 1, 'member', 'unit ' || i, '示例' || i, 'Unit ' || i,
        '{{{SECTOR}}}', NULL, '2026-01-01', NULL, '张磊', 'a@unit.example', NULL, false, now(), now()
    FROM generate_series(1, {MEMBERS}) AS i
    """,
    "INSERT INTO periods SELECT 'per_' || id, id, member_since, NULL, 'application' FROM members",
    f"INSERT INTO mandates SELECT '{REPRESENTATIVE}', id FROM members",
    f"""
    INSERT INTO inbox_items SELECT m.id || ' ' || i, m.id, 'unread', 'notifications.circular.issued.v1', 'policy', true,
        'C-2026-' || i, '{{"zh": "标题", "en": null}}', '/v1/circulars/x', 'all', NULL, 1, repeat('a', 64), false,
        now() - interval '1 minute' * i, NULL, NULL, now(), now()
    FROM members AS m, generate_series(1, 100) AS i WHERE m.id < 'mem_{500:032x}'
    """,
    f"""
    INSERT INTO matters SELECT 'cas_' || lpad(to_hex(i), 32, '0'), 5, 'investigation', '{{{MEMBER}}}', NULL, NULL,
        repeat('a', 64), now(), now()
    FROM generate_series(1, {matters.MATTERS}) AS i
    """,
    "INSERT INTO participants SELECT row_number() OVER (), id, 'respondent', units[1], now() FROM matters",
    """
    INSERT INTO deadlines SELECT row_number() OVER (), id, 'violation.investigation_term', '22', 1, current_date, 'running'
    FROM matters
    """,
    "ANALYZE",
)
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
    EverydayRequest("register", "membership", "/v1/register", "/v1/register"),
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
    """Measure the requests per second of one process. Public reads go through the gateway, which caches them for a
    second.
    """
    ratios, figures = [], []
    with tempfile.TemporaryDirectory(dir="/tmp") as name:
        folder = Path(name)
        async with _running(servers, folder) as (apps, gateways):
            for one in REQUESTS:
                urls, options = apps if one.claims else gateways, _options(one, folder)
                ours, textbook = await interleaved(
                    _rate(urls[one.service] + one.path, *options),
                    _rate(urls["textbook"] + one.textbook, *options),
                    repetitions=ROUNDS if one.claims else REPETITIONS,
                )
                target = SIGNED_IN_TARGET if one.claims else PUBLIC_TARGET
                ratio = partial(Ratio, what=one.what, unit="1/s", at_least=target)
                ratios.append(ratio(ours=ours, peer="textbook ORM app", peers=textbook))
                if not one.claims:
                    (rates,) = await interleaved(_rate(apps[one.service] + one.path))
                    figures.append(Figure(f"{one.what}, without the gateway", "1/s", rates))
    return Measured(ratios, figures=figures)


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


def _rate(url: str, *options: str) -> Callable[[], Awaitable[float]]:
    async def rate() -> float:
        sent = await load(url, f"-c{CONNECTIONS}", f"-d{SECONDS}", *options)
        if sent.failed:
            raise RuntimeError(f"{sent.failed} of {sent.requests} requests to {url} failed")
        return sent.requests / sent.seconds

    return rate


@asynccontextmanager
async def _running(servers: Servers, folder: Path) -> AsyncIterator[tuple[Urls, Urls]]:
    """Run the apps on populated databases. Yield their URLs and their gateways' URLs, by name."""
    migrated = {
        service.name: await servers.migrated(service.name, service.migrations)
        for service in services()
        if service.name in {one.service for one in REQUESTS}
    }
    textbook = await servers.new_database()
    await fill(migrated["membership"], *REGISTER)
    await fill(migrated["cases"], *matters.FILL)
    await fill(textbook, *_TEXTBOOK, tables=textbook_models.Base.metadata)
    notifications = open_database(migrated["notifications"])
    await inbox.fill(notifications)
    await notifications.close()
    async with AsyncExitStack() as stack:
        apps = {
            name: running_app(name, folder, **{f"{name.upper()}_DATABASE_URL": url})
            for name, url in {**migrated, "textbook": textbook}.items()
        }
        started = await asyncio.gather(*map(stack.enter_async_context, apps.values()))
        urls = dict(zip(apps, started, strict=True))
        gateways = {}
        for name in ("membership", "textbook"):
            port = int(urls[name].rpartition(":")[2])
            gateway = running_gateway(port, lambda text: text.replace("limit_req zone", "# "))
            gateways[name] = f"http://127.0.0.1:{await stack.enter_async_context(gateway)}"
        yield urls, gateways


async def fill(url: str, *statements: str, tables: MetaData | None = None) -> None:
    """Create ``tables`` in the database at ``url`` and run ``statements``."""
    engine = create_async_engine(url)
    async with engine.begin() as db:
        if tables is not None:
            await db.run_sync(tables.create_all)
        for statement in statements:
            await db.execute(text(statement))
    await engine.dispose()
