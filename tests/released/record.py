"""Records the interface and a backup of the newest release: ``python -m tests.released.record``."""

import asyncio
import csv
import hashlib
import io
import json
import re
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

import yaml

from deploy.backups.archive import backup
from deploy.trial.suite import open_data_folder
from services.portal.views.downloads.cells import SheetWriter
from services.portal.views.downloads.columns import SHEETS
from services.portal.web import manual
from shared.contracts.asyncapi import EVENTS_EXCHANGE
from shared.contracts.base import Envelope
from shared.contracts.catalog import bindings_of
from shared.http.lists import column_order
from tests.architecture.source_code import ROOT, SERVICES, SOURCE_PACKAGES
from tests.contract.freeze import SCHEMAS
from tests.released.header_rows import as_file, header_rows
from tests.released.newest import FOLDER, recorded
from tests.released.surface import surface
from tests.support.checks.openapi_checks import merged_document, openapi_documents
from tests.support.deployment.example import remove_postgres_files, running
from tests.support.deployment.releases import NEWEST, RELEASED
from tests.support.pages.portal_routes import all_addresses
from tests.support.postgres import ZONE

SAMPLE = re.compile(r"^(\w+)(?:\{(.*)\})? ", re.MULTILINE)
"""Matches a line of ``/metrics``, and captures its name and labels."""


def git(*arguments):
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True).strip()


def release_commit():
    """Return the short hash of the newest release. Exit if the checkout has other code, or it is already recorded."""
    commit = git(
        "log", "-1", "--format=%H", "--first-parent", "-G^VERSION", "--", "shared/__init__.py"
    )
    if git("diff", "--name-only", commit, "--", *SOURCE_PACKAGES, "docker-compose.yml"):
        sys.exit(f"The code has changed since the release {commit[:8]}.")
    if any(commit.startswith(released) for released in RELEASED):
        sys.exit(f"The release {commit[:8]} is already recorded.")
    return commit[:8]


def run_example(file):
    """Save a backup of the example association as ``file``, and return the labels of its metrics by name."""
    with TemporaryDirectory() as folder:
        data = Path(folder) / "data"
        try:
            with running(data, "--demo") as http:
                exposed = http.get("/metrics").raise_for_status().text
            with open_data_folder(data) as services:
                asyncio.run(backup(file, services))
        finally:
            remove_postgres_files(data)
    samples = (sample for sample in SAMPLE.findall(exposed) if not sample[0].endswith("_created"))
    return {name: re.findall(r'(\w+)="', labels) for name, labels in samples}


def interface(metrics):
    """Return the content of ``interface.yaml``. The CSV files with their own columns are a closed list."""
    return {
        "takes": surface(),
        "exchange": EVENTS_EXCHANGE,
        "envelope": Envelope.model_json_schema(mode="serialization"),
        "events": {
            file.stem: hashlib.sha256(file.read_bytes()).hexdigest()[:16]
            for file in sorted(SCHEMAS.glob("*.json"))
        },
        "csv files": recorded("interface.yaml")["csv files"],
        "metrics": metrics,
    }


def pages():
    """Return the content of ``pages.yaml``. Forms are pages with their own address."""

    def headings(path, language):
        written = SheetWriter(path, language, ZONE, {}).write(
            SHEETS[path].fields.split(), [], "csv"
        )
        return "|".join(next(csv.reader(io.StringIO(written.decode("utf-8-sig")))))

    routes = {one.path for one in all_addresses() if "GET" in one.methods and ":" not in one.path}
    paths = sorted(routes | set(manual.chapters("en")))
    return {
        "pages": [path for path in paths if "." not in path],
        "downloads": [path for path in paths if "." in path],
        "sheets": {
            path: {one: headings(path, one) for one in ("zh", "en")} for path in sorted(SHEETS)
        },
    }


def write_yaml(file, content, *, is_compact):
    plain = json.loads(
        json.dumps(content)
    )  # without shared objects, which YAML would write as aliases
    style = None if is_compact else False
    text = yaml.safe_dump(
        plain, allow_unicode=True, sort_keys=False, width=1000, default_flow_style=style
    )
    file.write_text(f"# Recorded from the release; do not edit.\n{text}", encoding="utf-8")


def forget_older_interfaces():
    """Delete the recordings that the new release makes unnecessary.

    ``test_answers.py`` reads each service's document, and ``/docs/changes`` the previous release's ``interface.yaml``.
    """
    for name in ("bindings.yaml", "pages.yaml", "openapi.json"):
        (FOLDER / NEWEST / name).unlink()
    (FOLDER / RELEASED[-2] / "interface.yaml").unlink(missing_ok=True)


def main():
    commit = release_commit()
    metrics = run_example(FOLDER / f"{commit}.zip")
    folder = FOLDER / commit
    folder.mkdir()
    for service in SERVICES:
        document = json.dumps(openapi_documents()[service], ensure_ascii=False, sort_keys=True)
        (folder / f"openapi-{service}.json").write_text(f"{document}\n", encoding="utf-8")
    merged = json.dumps(merged_document(), ensure_ascii=False, sort_keys=True)
    (folder / "openapi.json").write_text(f"{merged}\n", encoding="utf-8")
    write_yaml(folder / "interface.yaml", interface(metrics), is_compact=True)
    bindings = {service: bindings_of(service) for service in SERVICES}
    write_yaml(folder / "bindings.yaml", bindings, is_compact=True)
    write_yaml(folder / "pages.yaml", pages(), is_compact=False)
    column_order.FILE.write_text(as_file(header_rows()), encoding="utf-8")
    forget_older_interfaces()
    sys.stdout.write(
        f"Add {commit} to tests/support/deployment/releases.py and docs/reference/releases.md, and run make docs.\n"
    )


if __name__ == "__main__":
    main()
