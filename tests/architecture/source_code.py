"""Helpers to inspect the code: source files, their imports, the services, and a fresh Python interpreter."""

import ast
import re
import subprocess
import sys
from collections.abc import Iterable, Iterator
from configparser import ConfigParser
from functools import cache
from importlib import import_module
from pathlib import Path

from shared.service.declaration import Service

ROOT = Path(__file__).parents[2]
SOURCE_PACKAGES = ("shared", "services", "deploy")
SERVICES = sorted(file.parent.name for file in ROOT.glob("services/*/service.py"))
"""The names of the services that have a database. The portal and the sign-in service are not included."""


def sources(*folders: str) -> list[Path]:
    """The Python files below ``folders`` (paths from the root), except migrations."""
    files = (file for folder in folders for file in (ROOT / folder).rglob("*.py"))
    return sorted(file for file in files if "migrations" not in file.relative_to(ROOT).parts)


def module_name(file: Path) -> str:
    """The dotted module name of ``file``."""
    parts = file.relative_to(ROOT).with_suffix("").parts
    return ".".join(parts[:-1] if parts[-1] == "__init__" else parts)


@cache
def tree_of(file: Path) -> ast.Module:
    return ast.parse(file.read_text(encoding="utf-8"))


@cache
def nodes_of(file: Path) -> tuple[ast.AST, ...]:
    """All syntax nodes of ``file``. Walking a tree takes longer than parsing it, so the checks share this list."""
    return tuple(ast.walk(tree_of(file)))


def containing(pattern: str, files: Iterable[Path]) -> list[Path]:
    """Select the files whose text matches ``pattern``, so that a check need not parse the others."""
    search = re.compile(pattern).search
    return [file for file in files if search(file.read_text(encoding="utf-8"))]


def imports_of(file: Path) -> Iterator[tuple[str, str | None]]:
    """All imports in ``file``, also inside functions, as (module, name). The name is None for ``import module``."""
    for node in nodes_of(file):
        if isinstance(node, ast.Import):
            yield from ((alias.name, None) for alias in node.names)
        elif isinstance(node, ast.ImportFrom):
            yield from ((node.module or "", alias.name) for alias in node.names)


def subjects_of(service: str) -> list[str]:
    """Return the feature packages of ``service``, from the lowest layer to the highest, as ordered in
    ``.importlinter``.
    """
    contracts = ConfigParser()
    contracts.read(ROOT / ".importlinter")
    layers = contracts[f"importlinter:contract:{service}"]["layers"].split()
    return [name for name in reversed(layers) if (ROOT / "services" / service / name).is_dir()]


def layer_files(service: Path, layer: str) -> list[Path]:
    """Return the files of ``layer`` in the folder ``service``: at its root, in its packages and in its optional
    features.
    """
    homes = [service, *service.glob("*/"), *service.glob("optional/*/")]
    patterns = (f"{layer}.py", f"{layer}/**/*.py")
    return sorted({file for home in homes for pattern in patterns for file in home.glob(pattern)})


def declared(service: str) -> Service:
    """Build the ``Service`` declaration of the service with this name."""
    declaration: Service = getattr(import_module(f"services.{service}.service"), service)()
    return declaration


def fresh_python(code: str, *arguments: str, folder: Path = ROOT) -> str:
    """Run ``code`` in a new interpreter, in ``folder`` and with an empty environment. Returns what it prints."""
    ended = subprocess.run(
        [sys.executable, "-B", "-c", code, *arguments],
        cwd=folder,
        env={},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )
    assert ended.returncode == 0, ended.stderr
    return ended.stdout
