"""Backups from other sources for restore tests: from release 1e62f0d, and from a container deployment."""

import asyncio
import subprocess
import sys
from collections.abc import Mapping
from pathlib import Path
from zipfile import ZipFile

import httpx

from deploy.demo.caller import Caller
from deploy.demo.member_list import invented_member_list
from deploy.issuer import DevelopmentIssuer
from deploy.small import settings
from shared.kernel.actor import Role
from shared.settings import OWN_ISSUER
from tests.architecture.source_code import ROOT
from tests.support.deployment.releases import extract_release
from tests.support.eventually import eventually
from tests.support.ports import free_port
from tests.support.postgres import TestPostgres

CSV = {"Content-Type": "text/csv"}
COMMAND = (sys.executable, "-m", "deploy.cli")


async def gongyue(*arguments: str | Path, code: Path = ROOT, env: Mapping[str, str]) -> None:
    """Run a ``gongyue`` command, using the release in the folder ``code``."""
    process = await asyncio.create_subprocess_exec(
        *COMMAND, *arguments, cwd=code, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    )
    text, _ = await process.communicate()
    assert process.returncode == 0, text.decode()


async def backup_of_release(folder: Path, members: int) -> tuple[Path, dict]:
    """Run release 1e62f0d with ``members`` members, back it up, and return the backup file and the register.

    The backup in ``tests/released`` is unsuitable, because it comes from a demo whose clock was advanced.
    """
    code = extract_release("1e62f0d", folder)
    data, file, port = folder / "data", folder / "1e62f0d.zip", str(free_port())
    process = await asyncio.create_subprocess_exec(
        *COMMAND,
        "up",
        "--data",
        data,
        "--port",
        port,
        cwd=code,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
    )
    try:
        async with httpx.AsyncClient(base_url=f"http://127.0.0.1:{port}", timeout=60) as http:

            async def count() -> list[int]:
                try:
                    return [(await http.get("/v1/register")).json()["members_count"]]
                except httpx.TransportError:
                    return []

            async def has_all() -> bool:
                return await count() == [members]

            await eventually(count, within=180)
            key = data / "keys" / "issuer.json"
            issuer = DevelopmentIssuer(key, issuer=OWN_ISSUER, environment="development")
            registrar = Caller(http, issuer.token(sub="dev:registrar", roles=[Role.REGISTRAR]))
            rows = invented_member_list(members, seed=2)
            await registrar.post("/v1/imports", content=rows, headers=CSV, expect=202)
            await eventually(has_all)
            register = await registrar.get("/v1/register")
            await gongyue("backup", "--data", data, file, code=code, env={"PATH": "/usr/bin:/bin"})
    finally:
        process.terminate()
        await process.wait()
        server = data / "postgres"
        if server.is_symlink():  # When the test runs as root, the files are in another folder.
            await asyncio.to_thread(subprocess.run, ["rm", "-rf", server.resolve()], check=True)
    return file, register


async def container_deployment_backup(file: Path, postgres: TestPostgres) -> Path:
    """Restore a small server's backup on another PostgreSQL server and back it up again, as a container deployment
    does.

    Return the folder with ``backup.zip``, ``.env`` and ``sign-in.tar``.
    """
    with ZipFile(file) as archive:
        archive.extractall(file.parent, [n for n in archive.namelist() if n.startswith("server/")])
    folder = file.parent / "server"
    env = settings.read(folder / ".env") | {
        f"{name.upper()}_DATABASE_URL": postgres.server.url(name, name)
        for name in settings.SERVICES
    }
    env["GONGYUE_DATABASE_ADMINISTRATOR_URL"] = postgres.server.url().replace("+asyncpg", "")
    await asyncio.to_thread(postgres.server.drop_databases, settings.SERVICES)
    await gongyue("restore", file, env=env)
    await gongyue("backup", folder / "backup.zip", env=env)
    return folder
