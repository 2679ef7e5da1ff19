"""The code satisfies the import contracts in ``.importlinter``, and each contract detects a violation."""

import re
import shutil
import subprocess
import sys
from configparser import ConfigParser
from pathlib import Path

import pytest

from tests.architecture.source_code import ROOT, SERVICES, SOURCE_PACKAGES

CONFIGURATION = ".importlinter"

MEMBERSHIP, CASES = "services.membership", "services.cases"
AMENDMENTS, NOTIFICATIONS = "services.amendments", "services.notifications"

VIOLATIONS = [
    ("floors", "shared.timers", "services"),
    ("independence", f"{MEMBERSHIP}.register.domain.rules", f"{NOTIFICATIONS}.notices.errors"),
    ("independence", "services.portal.app", f"{MEMBERSHIP}.settings"),
    ("independence", "services.signin.code_emails", f"{NOTIFICATIONS}.settings"),
    ("independence", f"{CASES}.settings", "services.portal.languages"),
    ("membership", f"{MEMBERSHIP}.bulletins.domain", f"{MEMBERSHIP}.officers.errors"),
    ("cases", f"{CASES}.results.domain", f"{CASES}.oversight.errors"),
    ("amendments", f"{AMENDMENTS}.founding.errors", f"{AMENDMENTS}.overview.errors"),
    ("notifications", f"{NOTIFICATIONS}.association.domain", f"{NOTIFICATIONS}.petitions.errors"),
    ("notifications", f"{NOTIFICATIONS}.helpers", "json"),
    ("layers", f"{NOTIFICATIONS}.petitions.errors", f"{NOTIFICATIONS}.petitions.domain"),
    ("layers", f"{NOTIFICATIONS}.mail.outbound", f"{NOTIFICATIONS}.mail.store.mailbox"),
    ("api", f"{MEMBERSHIP}.handlers", f"{MEMBERSHIP}.register.api"),
    ("api", f"{MEMBERSHIP}.corrections.usecases", f"{MEMBERSHIP}.register.api"),
    ("api", f"{CASES}.optional.clearances.store", f"{CASES}.docket.api"),
    ("api", f"{AMENDMENTS}.drafts.usecases", f"{AMENDMENTS}.context"),
    ("schemas", f"{CASES}.disputes.usecases", f"{CASES}.docket.schemas.bodies"),
    ("usecases", f"{MEMBERSHIP}.officers.store", f"{MEMBERSHIP}.register.usecases"),
    ("usecases", f"{CASES}.optional.clearances.store", f"{CASES}.docket.usecases.docket"),
    ("tables", f"{CASES}.oversight.tables", f"{CASES}.results.store"),
    ("entry-points", f"{NOTIFICATIONS}.inbox.usecases", f"{NOTIFICATIONS}.settings"),
    ("entry-points", f"{CASES}.optional.clearances.usecases", f"{CASES}.timers"),
    ("optional", f"{NOTIFICATIONS}.timers", f"{NOTIFICATIONS}.optional.feed"),
    (
        "features",
        f"{NOTIFICATIONS}.optional.public_log.store",
        f"{NOTIFICATIONS}.optional.public_log.timers",
    ),
    ("core", f"{NOTIFICATIONS}.optional.feed.domain", "fastapi"),
    ("core", f"{NOTIFICATIONS}.notices.domain.notice", "fastapi"),
    ("core", f"{NOTIFICATIONS}.circulars.errors", "pydantic"),
    ("core", f"{MEMBERSHIP}.register.domain.member", "shared.contracts.membership"),
    ("core", "shared.kernel.time_limits", "pydantic"),
    ("language", "shared.contracts.cases", "httpx"),
    ("foundation", "shared.messaging.bus", "shared.http.responses.etags"),
    ("foundation", "shared.utils", "json"),
    ("broker", "deploy.trial.clock", "aio_pika"),
    ("broker", "shared.messaging.relay", "aiormq"),
    ("cycles", f"{MEMBERSHIP}.register.store.rows", f"{MEMBERSHIP}.register.store.members"),
    ("cycles", "deploy.postgres.binaries", "deploy.trial.suite"),
    ("front-door", "deploy.trial.clock", f"{MEMBERSHIP}.register.errors"),
    ("workbooks", f"{MEMBERSHIP}.imports.usecases.imports", "openpyxl"),
    ("mail", f"{NOTIFICATIONS}.mail.usecases.composing", "aiosmtplib"),
    ("production", "shared.db.database", "tests.support"),
]
"""A contract, a module, and an import in that module that breaks the contract."""


@pytest.fixture
def source_copy(tmp_path: Path) -> Path:
    """A copy of the source code and of the contracts."""
    for package in SOURCE_PACKAGES:
        shutil.copytree(ROOT / package, tmp_path / package, ignore=_other_than_code)
    shutil.copy(ROOT / CONFIGURATION, tmp_path)
    return tmp_path


def _other_than_code(folder: str, names: list[str]) -> list[str]:
    return [n for n in names if not (n.endswith(".py") or (Path(folder) / n).is_dir())]


def contracts() -> dict[str, str]:
    """The identifiers of the contracts, by name."""
    written = ConfigParser()
    written.read(ROOT / CONFIGURATION)
    return {
        written[section]["name"]: section.rpartition(":")[2]
        for section in written.sections()
        if section.startswith("importlinter:contract:")
    }


def broken_in(folder: Path) -> list[str]:
    """The identifiers of the contracts that the code in ``folder`` breaks."""
    lint = "from importlinter.cli import lint_imports_command as lint; lint()"
    ended = subprocess.run(
        [sys.executable, "-c", lint, "--no-cache", "--no-logo"],
        cwd=folder,
        env={"COLUMNS": "200"},
        capture_output=True,
        text=True,
        check=False,
    )
    verdicts = dict(re.findall(r"^(.+) (KEPT|BROKEN)(?: \(.+\))?$", ended.stdout, re.MULTILINE))
    assert verdicts.keys() == contracts().keys(), ended.stdout + ended.stderr
    return [contracts()[name] for name, verdict in verdicts.items() if verdict == "BROKEN"]


def test_the_code_satisfies_all_import_contracts() -> None:
    assert broken_in(ROOT) == []


def test_every_service_with_a_database_has_a_layers_contract() -> None:
    assert set(SERVICES) <= set(contracts().values())
    packages = {file.parent.name for file in ROOT.glob("services/*/__init__.py")}
    assert packages == {*SERVICES, "portal", "signin"}


def add_import(folder: Path, module: str, imported: str) -> None:
    with (folder / f"{module.replace('.', '/')}.py").open("a", encoding="utf-8") as file:
        file.write(f"\nimport {imported}\n")


@pytest.mark.slow
def test_the_violations_together_break_every_contract(source_copy: Path) -> None:
    for _, module, imported in VIOLATIONS:
        add_import(source_copy, module, imported)
    assert broken_in(source_copy) == list(contracts().values())
    assert {contract for contract, _, _ in VIOLATIONS} == set(contracts().values())


@pytest.mark.soak  # each case takes a second
@pytest.mark.parametrize(("contract", "module", "imported"), VIOLATIONS)
def test_each_violation_alone_breaks_its_contract(
    source_copy: Path, contract: str, module: str, imported: str
) -> None:
    add_import(source_copy, module, imported)
    assert contract in broken_in(source_copy)
