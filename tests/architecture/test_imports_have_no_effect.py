"""Importing a module has no side effects: no connections, files, processes, threads or settings."""

from pathlib import Path

import pytest

from tests.architecture.source_code import SOURCE_PACKAGES, fresh_python, module_name, sources

pytestmark = pytest.mark.slow

IMPORTING = """
import gc, os, sys, threading
from importlib import import_module

from fastapi import FastAPI
from pydantic_settings import BaseSettings
from sqlalchemy.engine import Engine
from sqlalchemy.ext.asyncio import AsyncEngine
from starlette.applications import Starlette

EFFECTS = {
    "os.mkdir", "os.remove", "os.rename", "os.symlink", "os.link", "os.putenv", "os.chmod", "os.fork",
    "socket.bind", "socket.connect", "socket.getaddrinfo", "subprocess.Popen", "tempfile.mkdtemp",
}
WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_APPEND


def refuse(event, arguments):
    if event in EFFECTS or (event == "open" and arguments[2] & WRITING):
        raise AssertionError(f"{event} {arguments}")


def read_settings(settings, *_, **__):
    raise AssertionError(f"{type(settings).__name__} reads the environment")


sys.addaudithook(refuse)
BaseSettings.__init__ = read_settings
for module in sys.argv[1:]:
    try:
        import_module(module)
    except BaseException as fault:
        sys.exit(f"importing {module}: {fault!r}")
made = [o for o in gc.get_objects() if issubclass(type(o), (Starlette, Engine, AsyncEngine))]
assert not made, made
assert threading.active_count() == 1, threading.enumerate()
"""


EFFECTS = {
    "reads settings": "from pydantic_settings import BaseSettings\nBaseSettings()",
    "makes an app": "from fastapi import FastAPI\napp = FastAPI()",
    "writes": "from pathlib import Path\nPath('written').touch()",
    "starts a thread": (
        "import threading\nthreading.Thread(target=threading.Event().wait, daemon=True).start()"
    ),
}


def test_importing_any_module_has_no_side_effect() -> None:
    fresh_python(IMPORTING, *(module_name(file) for file in sources(*SOURCE_PACKAGES)))


@pytest.mark.parametrize("code", EFFECTS.values(), ids=EFFECTS.keys())
def test_a_module_with_a_side_effect_is_detected(code: str, tmp_path: Path) -> None:
    (tmp_path / "example.py").write_text(code + "\n")
    with pytest.raises(AssertionError):
        fresh_python(IMPORTING, "example", folder=tmp_path)


def test_api_client_commands_import_no_service_code_except_the_signer() -> None:
    """These commands must start quickly: ``gongyue token`` is called before most requests."""
    fresh_python(
        "import sys, deploy.cli\n"
        "assert sys.modules.keys().isdisjoint({'structlog', 'uvloop'})\n"
        "import deploy.issuer, deploy.oversight, deploy.verify, deploy.trial.clock_client\n"
        "loaded = {name for name in sys.modules if name.startswith('services.')}\n"
        "assert loaded == {'services.signin', 'services.signin.signer'}, loaded"
    )
