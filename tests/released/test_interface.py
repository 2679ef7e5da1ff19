"""The API, commands, settings and events differ from those of the newest release only by accepted changes."""

import hashlib
import re
import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from typer.testing import CliRunner

from deploy.cli import app
from shared import VERSION
from shared.contracts.asyncapi import EVENTS_EXCHANGE
from shared.contracts.base import Envelope
from tests.architecture.source_code import SERVICES
from tests.contract.freeze import SCHEMAS
from tests.released.accepted import assert_accepted
from tests.released.documents import breaks
from tests.released.names import names_in
from tests.released.newest import recorded, released_document
from tests.released.schemas import Comparison
from tests.released.surface import surface, surface_breaks
from tests.support.checks.openapi_checks import merged_document, openapi_documents

_LOST_ERROR = re.compile(r'\w+ /\S+: response 4\d\d( is gone|\.code is never "\w+")')
"""Matches the removal of a declared 4xx error.

That breaks no client. An error that is really returned cannot be dropped unnoticed, because every test validates its
responses against the declarations.
"""

_NEW_IMAGE_TAG = re.compile(
    rf"docker-compose\.yml: GONGYUE_VERSION: the default was \S+ and is {re.escape(VERSION)}"
)
"""The images are named after the version of the checkout."""


def test_clients_of_the_released_api_work() -> None:
    found = [
        sentence
        for service in SERVICES
        for sentence in breaks(released_document(service), openapi_documents()[service])
        if not _LOST_ERROR.fullmatch(sentence)
    ]
    assert_accepted("api", found)


def test_released_commands_settings_and_variables_work() -> None:
    found = surface_breaks(recorded("interface.yaml")["takes"], surface())
    assert_accepted("commands", (line for line in found if not _NEW_IMAGE_TAG.fullmatch(line)))


@pytest.mark.parametrize(
    ("command", "file"),
    [
        ("keys no/authority.pem", "no/authority.pem"),
        ("open reports.json", "authority.pem"),
        ("open reports.json --key own.pem", "own.pem"),
        ("answer reports.json ovs_1 answer.txt", "reports.json"),
        ("receipt receipt.json 00", "receipt.json"),
    ],
)
def test_oversight_cli_has_the_released_commands(
    command: str, file: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """A missing-file error proves that the command exists, because an unknown command would fail earlier."""
    monkeypatch.chdir(tmp_path)
    answer = CliRunner().invoke(app, ["oversight", *command.split()])
    assert f"No such file or directory: '{file}'" in answer.output


def event_breaks(folder: Path) -> Iterator[str]:
    """Yield a message for each released event whose frozen schema in ``folder`` was deleted or edited."""
    for type_, digest in recorded("interface.yaml")["events"].items():
        file = folder / f"{type_}.json"
        if not file.exists():
            yield f"the event {type_} is gone"
        elif not hashlib.sha256(file.read_bytes()).hexdigest().startswith(digest):
            yield f"the frozen schema of the event {type_} was edited"


def test_released_events_have_their_schemas_envelope_and_exchange() -> None:
    """``tests/contract`` compares the frozen schemas with the code."""
    released = recorded("interface.yaml")
    old, new = released["envelope"], Envelope.model_json_schema(mode="serialization")

    found = [*event_breaks(SCHEMAS), *Comparison(old, new, gets=True).breaks(old, new, "envelope")]
    if released["exchange"] != EVENTS_EXCHANGE:
        found.append(f"the exchange {released['exchange']} is gone")

    assert_accepted("events", found)


def test_a_deleted_or_edited_schema_of_an_event_is_found(tmp_path: Path) -> None:
    deleted, edited, *_ = recorded("interface.yaml")["events"]
    shutil.copytree(SCHEMAS, tmp_path, dirs_exist_ok=True)
    (tmp_path / f"{deleted}.json").unlink()
    (tmp_path / f"{edited}.json").write_text("{}")
    (tmp_path / "cases.matter.updated.v2.json").write_text("{}")
    assert set(event_breaks(tmp_path)) - set(event_breaks(SCHEMAS)) == {
        f"the event {deleted} is gone",
        f"the frozen schema of the event {edited} was edited",
    }


def test_generated_clients_keep_their_names() -> None:
    lost = set(names_in(recorded("openapi.json"))) - set(names_in(merged_document()))
    assert_accepted("names", (f"only in the release: {name}" for name in lost))
