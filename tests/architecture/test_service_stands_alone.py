"""Each service runs with only ``shared`` installed, without the other services, and loads only what it needs."""

import shutil
from pathlib import Path

import pytest

from tests.architecture.source_code import ROOT, SERVICES, declared, fresh_python

pytestmark = pytest.mark.slow

TOOLS = {
    "alembic",
    "hypothesis",
    "mako",
    "odfdo",
    "openpyxl",
    "pytest",
    "schemathesis",
    "typer",
    "xlrd",
    "xlsxwriter",
}
LAZY_IMPORTS = {"holidays", "httpx", "jwt"}
"""Libraries that a service imports lazily, to start faster."""

STARTING = """
import sys
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path

import shared
from shared.messaging.memory import MemoryBus
from shared.service.app import create_app

service, *others = sys.argv[1:]
assert Path(shared.__file__).is_relative_to(Path.cwd())
assert not any(find_spec(f"services.{other}") for other in others)
declaration = getattr(import_module(f"services.{service}.service"), service)()
app = create_app(declaration, MemoryBus())
import_module("shared.serve")
print(*{path.split("/")[2] for path in app.openapi()["paths"] if path.startswith("/v1/")})
print(*sys.modules)
"""


@pytest.mark.parametrize("service", SERVICES)
def test_a_service_serves_its_paths_without_the_other_services(
    service: str, tmp_path: Path
) -> None:
    shutil.copytree(ROOT / "shared", tmp_path / "shared")
    shutil.copytree(ROOT / "services" / service, tmp_path / "services" / service)
    shutil.copy(ROOT / "services" / "__init__.py", tmp_path / "services")
    others = [other for other in SERVICES if other != service]
    paths, modules = fresh_python(STARTING, service, *others, folder=tmp_path).splitlines()
    assert sorted(paths.split()) == sorted(declared(service).paths)
    assert set(modules.split()).isdisjoint(TOOLS | LAZY_IMPORTS)
    assert service == "notifications" or "jinja2" not in modules.split()
