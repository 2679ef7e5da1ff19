"""Clients generated from ``/openapi.json`` compile, read a list, cast a vote and parse an error response."""

import ast
import asyncio
import html
import json
import re
import shutil
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path

import pytest

from tests.released.accepted import assert_accepted
from tests.released.newest import recorded
from tests.support.downloads import CACHE, lock_folder
from tests.support.node import FOLDER, node_with
from tests.support.requests.proposal import proposal_with_open_ballot
from tests.support.requests.world import Who, World
from tests.support.sockets import listening

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

PROGRAMS = Path(__file__).with_name("clients")
PYTHON_GENERATOR = "openapi-python-client==0.29.1"

Command = list[str | Path]


def run(folder: Path, *command: str | Path) -> str:
    done = subprocess.run(command, cwd=folder, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def docs_example(folder: Path, name: str) -> str:
    page = (folder / "docs.html").read_text()
    (text,) = re.findall(f'<pre id="{name}".*?<code>(.*?)</code>', page, re.DOTALL)
    return html.unescape(text)


def build_typescript_client(folder: Path) -> Command:
    node = node_with("openapi-typescript@7", "openapi-fetch@0.17.0", "typescript@5")
    modules = folder / "node_modules"
    modules.symlink_to(FOLDER / "node_modules")
    run(folder, node, modules / "openapi-typescript/bin/cli.js", "openapi.json", "-o", "gongyue.ts")
    shutil.copy(PROGRAMS / "client.mts", folder)
    (folder / "tsconfig.json").write_text('{"compilerOptions": {"types": []}}')
    run(folder, node, modules / "typescript/bin/tsc", "--strict", "--module", "nodenext")
    return [node, "client.mjs"]


def build_python_client(folder: Path) -> Command:
    """Generate a Python client and return the command that runs it.

    The generator has its own virtual environment, so the client cannot rely on this project's packages.
    """
    own = generate_python(folder)
    run(folder, own / "bin/python", "-m", "compileall", "-q", "gongyue")
    shutil.copy(PROGRAMS / "client.py.txt", folder / "client.py")
    return [own / "bin/python", "client.py"]


def generate_python(folder: Path) -> Path:
    """Generate the package ``gongyue`` in ``folder``, and return the generator's virtual environment."""
    own = CACHE / PYTHON_GENERATOR.replace("==", "-")
    with lock_folder(CACHE / "python"):
        if not (own / "bin/openapi-python-client").exists():
            uv = Path(sys.executable).with_name("uv")
            run(folder, uv, "venv", "--allow-existing", "--python", sys.executable, own)
            run(folder, uv, "pip", "install", "--python", own, PYTHON_GENERATOR)
    settings = json.loads(docs_example(folder, "python-settings"))
    settings["post_hooks"] = []  # the hooks only format the code
    (folder / "config.json").write_text(json.dumps(settings))
    generator, *options = docs_example(folder, "generate-python").split()
    run(folder, own / "bin" / generator, *options, "--fail-on-warning")
    return own


@pytest.mark.parametrize("generate", [build_typescript_client, build_python_client])
async def test_a_generated_client_works(
    world: World, tmp_path: Path, generate: Callable[[Path], Command]
) -> None:
    await save_documents(world, tmp_path)
    program = await asyncio.to_thread(generate, tmp_path)
    ballot = await proposal_with_open_ballot(world)
    async with listening(world.host) as api:
        arguments = f"http://127.0.0.1:{api.port}", str(world.bearer(Who.OTHER)), ballot["id"]
        printed = await asyncio.to_thread(run, tmp_path, *program, *arguments)
    assert printed.split() == ["member", "for", "edition_unknown"]
    if generate is build_python_client:
        await asyncio.to_thread(assert_client_keeps_the_interface, tmp_path)


async def save_documents(world: World, folder: Path) -> None:
    """Save the OpenAPI document, and the page with the commands that generate clients from it."""
    (folder / "openapi.json").write_bytes((await world.http.get("/openapi.json")).content)
    (folder / "docs.html").write_bytes((await world.http.get("/docs")).content)


def assert_client_keeps_the_interface(folder: Path) -> None:
    """Assert that the Python client in ``folder`` has all names of the newest release's, and no new required parameter."""
    released = folder / "released"
    released.mkdir()
    (released / "openapi.json").write_text(json.dumps(recorded("openapi.json")))
    shutil.copy(folder / "docs.html", released)
    generate_python(released)

    names, required = python_interface(released)
    names_now, required_now = python_interface(folder)
    gone = [f"{' '.join(name)} is gone" for name in names - names_now]
    added = [parameter for parameter in required_now - required if parameter[:2] in names]
    assert_accepted("python client", [*gone, *(f"{' '.join(name)} is required" for name in added)])


def python_interface(folder: Path) -> tuple[set[tuple[str, ...]], set[tuple[str, ...]]]:
    """Return the classes, functions, fields and parameters of a generated client, and the required parameters."""
    names, required = set(), set()
    for file in (folder / "gongyue").rglob("*.py"):
        module = str(file.relative_to(folder))
        for node in ast.parse(file.read_bytes()).body:
            if isinstance(node, ast.ClassDef):
                members = [
                    one.target if isinstance(one, ast.AnnAssign) else one.targets[0]
                    for one in node.body
                    if isinstance(one, ast.AnnAssign | ast.Assign)
                ]
                names |= {(module, node.name), *((module, node.name, one.id) for one in members)}
            elif isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
                arguments = node.args
                names |= {
                    (module, node.name),
                    *((module, node.name, a.arg) for a in arguments.args + arguments.kwonlyargs),
                }
                pairs = zip(arguments.kwonlyargs, arguments.kw_defaults, strict=True)
                required |= {(module, node.name, a.arg) for a, default in pairs if default is None}
    return names, required
