"""Every service consists of feature packages with the same layers, and each layer uses only its allowed libraries.

Each check takes the folder of a service and yields its violations, so that it can also run on a copy with a deliberate
violation.
"""

import ast
import re
import shutil
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from tests.architecture.source_code import (
    ROOT,
    SERVICES,
    SOURCE_PACKAGES,
    imports_of,
    layer_files,
    nodes_of,
    sources,
    subjects_of,
)

REQUIRED_AT_ROOT = {
    "__init__",
    "__main__",
    "asgi",
    "migrations",
    "handlers",
    "routes",
    "service",
    "settings",
    "timers",
}
ALLOWED_AT_ROOT = {"context", "optional", "encryption", "signed_notes", "templates", "workers"}
LAYERS = {
    "errors",
    "domain",
    "wording",
    "tables",
    "store",
    "outbound",
    "usecases",
    "schemas",
    "api",
}

FRAMEWORKS = {"asyncpg", "fastapi", "httpx", "pydantic", "sqlalchemy", "starlette"}
FORBIDDEN = {
    "tables": {"fastapi", "pydantic", "starlette"},
    "store": {"fastapi", "pydantic", "starlette"},
    "outbound": {"asyncpg", "fastapi", "sqlalchemy", "starlette"},
    "usecases": FRAMEWORKS,
    "schemas": {"asyncpg", "httpx", "sqlalchemy"},
    "api": {"asyncpg", "httpx", "sqlalchemy"},
    "context": {"asyncpg", "httpx", "sqlalchemy"},
    "handlers": FRAMEWORKS,
    "timers": FRAMEWORKS,
    "workers": FRAMEWORKS,
}
EXCEPTIONS = {("sqlalchemy", "Row")}
"""The HTTP layers build responses from rows, so they may import the type of a row."""

PURE_LIBRARIES = sys.stdlib_module_names | {"holidays", "pypinyin", "stdnum", "uuid_utils"}
"""The libraries that domains and the kernel may use. ``.importlinter`` excludes the standard library's I/O modules."""

SQL = re.compile(r"\s*(SELECT|WITH|INSERT INTO|UPDATE|DELETE FROM)\s")

ERROR_BASES = {"Conflict", "Forbidden", "Invalid", "NotFound", "Refusal", "TooOften"}

VAGUE_NAMES = {"base", "common", "core", "helpers", "manager", "misc", "utils"}
VAGUE_NAMES_ALLOWED = {Path("shared/contracts/base.py"), Path("shared/db/base.py")}

Check = Callable[[Path], Iterator[str]]


def modules_in(folder: Path) -> set[str]:
    """The names of the modules and non-empty folders in ``folder``."""
    return {
        entry.stem
        for entry in folder.iterdir()
        if entry.suffix == ".py" or any(entry.glob("[!_]*.*")) or (entry / "__init__.py").exists()
    } - {"__pycache__"}


def nodes_in(service: Path) -> Iterator[tuple[Path, ast.AST]]:
    """All syntax nodes of the service except its migrations, each with its file."""
    for file in service.rglob("*.py"):
        if not file.is_relative_to(service / "migrations"):
            yield from ((file, node) for node in nodes_of(file))


def unexpected_modules(service: Path) -> Iterator[str]:
    subjects = subjects_of(service.name)
    yield from (modules_in(service) - ALLOWED_AT_ROOT) ^ {*REQUIRED_AT_ROOT, *subjects}
    for subject in subjects:
        yield from (
            f"{subject}/{name}" for name in modules_in(service / subject) - LAYERS - {"__init__"}
        )


def forbidden_libraries(service: Path) -> Iterator[str]:
    for layer, forbidden in FORBIDDEN.items():
        for file in layer_files(service, layer):
            for module, name in imports_of(file):
                if module.partition(".")[0] in forbidden and (module, name) not in EXCEPTIONS:
                    yield f"{file}: {module}"


def impure_domains(service: Path) -> Iterator[str]:
    """Yield forbidden imports in the ``domain`` and ``errors`` layers.

    A domain module may import the kernel, the readers of lists and reply slips, and its service's domain and error modules. An error
    module may not import a domain module.
    """
    for layer, lower in (("domain", "domain|errors"), ("errors", "errors")):
        allowed = rf"shared\.(kernel|lists|slips)\.|services\.{service.name}\.(optional\.)?\w+\.({lower})\."
        for file in layer_files(service, layer):
            for module, name in imports_of(file):
                is_pure = module.partition(".")[0] in PURE_LIBRARIES
                if not is_pure and not re.match(allowed, f"{module}.{name}."):
                    yield f"{file}: {module}"


def commits_and_rollbacks(service: Path) -> Iterator[str]:
    """Yield the locations of commits and rollbacks. Only ``shared`` manages transactions, one per request."""
    for file, node in nodes_in(service):
        if isinstance(node, ast.Attribute) and node.attr in {"commit", "rollback"}:
            yield f"{file}:{node.lineno}"


def misplaced_sql(service: Path) -> Iterator[str]:
    """Yield the locations of SQL text outside the ``store`` and ``tables`` layers."""
    allowed = {*layer_files(service, "store"), *layer_files(service, "tables")}
    for file, node in nodes_in(service):
        is_text = isinstance(node, ast.Constant) and isinstance(node.value, str)
        if is_text and SQL.match(node.value) and file not in allowed:
            yield f"{file}:{node.lineno}"


def misplaced_tables(service: Path) -> Iterator[str]:
    """Yield the locations of columns defined outside ``tables`` modules, where the service would not discover them."""
    allowed = layer_files(service, "tables")
    for file, node in nodes_in(service):
        is_column = isinstance(node, ast.Call) and ast.unparse(node.func) == "Column"
        if is_column and file not in allowed:
            yield f"{file}:{node.lineno}"


def misplaced_errors(service: Path) -> Iterator[str]:
    allowed = layer_files(service, "errors")
    for file, node in nodes_in(service):
        is_error = isinstance(node, ast.ClassDef) and ERROR_BASES & {*map(ast.unparse, node.bases)}
        if is_error and file not in allowed:
            yield f"{file}: {node.name}"


def untested_domains(service: Path) -> Iterator[str]:
    """The domain modules that no unit test of the service imports."""
    tested = {
        dotted
        for file in sources(f"tests/unit/{service.name}")
        for module, name in imports_of(file)
        for dotted in (module, f"{module}.{name}")
    }
    for file in layer_files(service, "domain"):
        module = ".".join(file.relative_to(service.parents[1]).with_suffix("").parts)
        if file.stem != "__init__" and module not in tested:
            yield module


AN_ERROR = "class Planted(Conflict): ..."
PLANTED: list[tuple[Check, str, str]] = [
    (unexpected_modules, "helpers.py", ""),
    (unexpected_modules, "billing/__init__.py", ""),
    (unexpected_modules, "petitions/helpers.py", ""),
    (forbidden_libraries, "petitions/tables.py", "import pydantic"),
    (forbidden_libraries, "petitions/store.py", "import fastapi"),
    (forbidden_libraries, "petitions/usecases.py", "from sqlalchemy import text"),
    (forbidden_libraries, "petitions/schemas.py", "import httpx"),
    (forbidden_libraries, "petitions/api.py", "from sqlalchemy import text"),
    (forbidden_libraries, "circulars/usecases/replies.py", "import fastapi"),
    (forbidden_libraries, "delivery/outbound/sender.py", "import sqlalchemy"),
    (forbidden_libraries, "optional/feed/store.py", "import fastapi"),
    (forbidden_libraries, "optional/public_log/timers.py", "import httpx"),
    (forbidden_libraries, "context.py", "import asyncpg"),
    (forbidden_libraries, "handlers.py", "import sqlalchemy"),
    (forbidden_libraries, "workers.py", "import httpx"),
    (impure_domains, "petitions/domain.py", "import jinja2"),
    (
        impure_domains,
        "circulars/domain/reply.py",
        "from services.notifications.notices import wording",
    ),
    (impure_domains, "optional/group_robots/domain.py", "from shared import mail"),
    (
        impure_domains,
        "petitions/errors.py",
        "from services.notifications.association import domain",
    ),
    (commits_and_rollbacks, "petitions/store.py", "tx.commit()"),
    (misplaced_tables, "petitions/store.py", 'Table("planted", metadata, Column("id"))'),
    (misplaced_errors, "circulars/domain/reply.py", AN_ERROR),
    (misplaced_sql, "petitions/usecases.py", 'COUNT = "SELECT count(*) FROM petitions"'),
    (untested_domains, "circulars/domain/planted.py", ""),
    (untested_domains, "inbox/domain.py", ""),
]
CHECKS = list(dict.fromkeys(check for check, _, _ in PLANTED))


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.parametrize("check", CHECKS)
def test_a_service_has_no_violation(check: Check, service: str) -> None:
    assert list(check(ROOT / "services" / service)) == []


@pytest.mark.parametrize(("check", "file", "line"), PLANTED)
@pytest.mark.slow
def test_a_planted_violation_is_found(check: Check, file: str, line: str, tmp_path: Path) -> None:
    copy = tmp_path / "services" / "notifications"
    shutil.copytree(ROOT / "services/notifications", copy, ignore=shutil.ignore_patterns("*.pyc"))
    (copy / file).parent.mkdir(exist_ok=True)
    with (copy / file).open("a", encoding="utf-8") as module:
        module.write(f"\n{line}\n")
    assert len(list(check(copy))) == 1


def test_the_kernel_imports_only_pure_libraries() -> None:
    modules = {module for file in sources("shared/kernel") for module, _ in imports_of(file)}
    others = {module for module in modules if module.partition(".")[0] not in PURE_LIBRARIES}
    assert {".".join(module.split(".")[:2]) for module in others} == {"shared.kernel"}


@pytest.mark.parametrize("service", SERVICES)
@pytest.mark.parametrize("tier", ["unit", "integration"])
def test_test_folders_match_the_packages_of_the_service(tier: str, service: str) -> None:
    tests = ROOT / "tests" / tier / service
    folders = {file.relative_to(tests).parts[0] for file in tests.glob("*/**/*.py")}
    assert folders
    assert folders <= {*subjects_of(service), "optional"}


def test_no_file_has_a_vague_name() -> None:
    files = [file.relative_to(ROOT) for file in sources(*SOURCE_PACKAGES, "tests")]
    vague = {
        file
        for file in files
        if VAGUE_NAMES & {word for part in file.parts for word in Path(part).stem.split("_")}
    }
    assert vague == VAGUE_NAMES_ALLOWED
