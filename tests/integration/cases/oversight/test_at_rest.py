"""Searches the files of the database server and a dump for the content and the authors of oversight reports."""

import asyncio
import base64
from asyncio.subprocess import PIPE
from collections.abc import Iterator
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey
from pydantic import SecretStr
from sqlalchemy import text
from sqlalchemy.ext.asyncio import create_async_engine

from deploy.oversight import decrypt_report, encrypt_answer, public_key_hex
from deploy.postgres.binaries import installations
from deploy.postgres.server import EmbeddedPostgres
from services.cases.service import cases
from services.cases.settings import CasesSettings
from shared.db.migration_runner import upgrade
from shared.kernel.actor import Role
from shared.messaging.memory import MemoryBus
from shared.service.background import ServicePart
from tests.support.requests.oversight import PATH
from tests.support.suite import SUITE, RunningApp, running

pytestmark = pytest.mark.slow

NEWEST = max(installations().items())[1]
PLANTED, CONTROL = "kanarienvogel", "nachtigall"
REPORTS = 20


def encodings_of(word: str) -> Iterator[bytes]:
    """Yield the encodings in which a word can occur in a file: text and base64 at each offset, each also in hex."""
    for encoding in ("utf-8", "utf-16-le", "utf-16-be"):
        plain = word.encode(encoding)
        offsets = (base64.b64encode(b"x" * n + plain)[4 if n else 0 : -4] for n in range(3))
        for form in (plain, *offsets):
            yield from (form, form.hex().encode())


def files_containing(word: str, places: dict[str, bytes]) -> set[str]:
    """Return the names of the files that contain the word."""
    return {
        name for name, content in places.items() if any(f in content for f in encodings_of(word))
    }


async def stored_files(server: EmbeddedPostgres) -> dict[str, bytes]:
    """Return all files of the database server, including its log and write-ahead log, and a dump of the cases
    database.
    """
    engine = create_async_engine(server.url(), isolation_level="AUTOCOMMIT")
    async with engine.connect() as db:
        await db.execute(text("CHECKPOINT"))
        folder = Path(await db.scalar(text("SHOW data_directory"))).parent
    await engine.dispose()
    pg_dump = NEWEST / "bin/pg_dump"
    dumping = await asyncio.create_subprocess_exec(
        pg_dump, server.url("cases").replace("+asyncpg", ""), stdout=PIPE
    )
    dump, _ = await dumping.communicate()
    assert dumping.returncode == 0
    files = (file for file in folder.rglob("*") if file.is_file())
    return {"dump": dump} | {str(f.relative_to(folder)): f.read_bytes() for f in files}


async def file_reports(app: RunningApp) -> list[str]:
    """File reports that contain a known word in every field and header. Returns their codes."""
    codes = []
    for number in range(REPORTS):
        word = f"{PLANTED}-{number}"
        file = {"name": word, "content": base64.b64encode(word.encode()).decode()}
        body = {"text": f"{word} 未回避", "member": word, "attachments": [file]}
        headers = dict.fromkeys(("X-Request-ID", "User-Agent", "Idempotency-Key"), word)
        filed = await app.as_(word).post(PATH, body, expect=201, headers=headers)
        codes.append(filed["code"])
    return codes


async def answer_reports(app: RunningApp, key: X25519PrivateKey) -> set[str]:
    """Decrypt and answer all reports as the authority, and return their texts."""
    inspector, opened = app.as_("inspector", Role.AUTHORITY), set()
    first = await inspector.get(PATH)
    second = await inspector.get(f"{PATH}?cursor={first['next_cursor']}")
    for report in first["items"] + second["items"]:
        content, _ = decrypt_report(report, key)
        answer = {"sealed": encrypt_answer(content, report, key)}
        await inspector.request("POST", f"{PATH}/{report['id']}/answer", answer, expect=204)
        opened.add(content)
    return opened


async def test_stored_files_reveal_neither_content_nor_authors_of_reports(
    authority_key: X25519PrivateKey,
) -> None:
    with EmbeddedPostgres() as server:
        server.create_database("cases", owner="cases")
        url = server.url("cases", "cases")
        settings = CasesSettings(
            database_url=SecretStr(url), authority_key=public_key_hex(authority_key)
        )
        service = cases(settings, SUITE)
        await asyncio.to_thread(upgrade, url, service.migrations)

        async with running(service, MemoryBus(), parts={ServicePart.API}) as app:
            codes = await file_reports(app)
            opened = await answer_reports(app, authority_key)
            await app.as_("person").request("POST", "/v1/documents", content=CONTROL, expect=201)
        stored = await stored_files(server)

    planted = (f"{PLANTED}-{number}" for number in range(REPORTS))
    assert opened == {f"{word}: {word} 未回避" for word in planted}
    assert files_containing(PLANTED, stored) == set()
    assert files_containing(codes[0], stored) == set()

    # The search works: it finds an ordinary upload in the dump, the write-ahead log and the tables.
    control_files = files_containing(CONTROL, stored)
    assert "dump" in control_files
    assert any(name.startswith("pgdata/pg_wal") for name in control_files)
    assert any(name.startswith("pgdata/base") for name in control_files)
