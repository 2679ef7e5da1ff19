"""``make audit`` checks each lock file. A local server stands in for the list of vulnerabilities."""

import asyncio
import subprocess

import pytest
from starlette.applications import Starlette
from starlette.responses import JSONResponse
from starlette.routing import Route

from tests.architecture.source_code import ROOT
from tests.support.sockets import listening

pytestmark = pytest.mark.slow


def advisories(vulnerable):
    """Return an app with the query API of OSV, which knows one vulnerability in each of ``vulnerable``."""

    async def query(request):
        package = (await request.json())["package"]
        if package["name"] not in vulnerable:
            return JSONResponse({})

        affected = {"package": package, "ranges": [{"type": "ECOSYSTEM", "events": []}]}
        return JSONResponse(
            {"vulns": [{"id": "TEST-1", "summary": "A flaw", "affected": [affected]}]}
        )

    return Starlette(routes=[Route("/", query, methods=["POST"])])


async def make_audit(vulnerable, cache):
    async with listening(advisories(vulnerable)) as server:
        url = f"http://127.0.0.1:{server.port}"
        options = f"options=--vulnerability-service osv --osv-url {url} --cache-dir {cache}"
        command = ["make", "audit", options]
        return await asyncio.to_thread(
            subprocess.run, command, cwd=ROOT, capture_output=True, text=True
        )


async def test_the_audit_passes_without_a_finding(tmp_path):
    audit = await make_audit(vulnerable=(), cache=tmp_path)

    assert audit.returncode == 0, audit.stderr


async def test_the_audit_fails_and_reports_a_finding_in_each_lock_file(tmp_path):
    lock_files = [*ROOT.glob("*.lock"), *ROOT.glob("deploy/**/*.lock")]

    audit = await make_audit(vulnerable=("pypdf", "uv"), cache=tmp_path)

    assert audit.returncode != 0
    _, *reports = audit.stdout.split("audit of ")
    assert ["TEST-1" in report for report in reports] == [True] * len(lock_files)
