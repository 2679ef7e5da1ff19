"""Backward compatibility of the API, commands, settings and events with each released commit."""

import hashlib
import json
import re
import shutil
from collections.abc import Iterable, Iterator
from pathlib import Path

import pytest
from typer.testing import CliRunner

from deploy.cli import app
from deploy.service_definitions import services
from shared import VERSION
from shared.contracts.asyncapi import EVENTS_EXCHANGE
from shared.contracts.base import Envelope
from shared.http.errors.problems import status_of
from shared.kernel.addresses import EMAIL_REGEX
from shared.service.declaration import Service
from tests.contract.freeze import SCHEMAS
from tests.released.documents import breaks
from tests.released.names import MERGED, names_in
from tests.released.schemas import Comparison
from tests.released.surface import FOLDER, RELEASES, surface, surface_breaks
from tests.support.checks.openapi_checks import (
    LISTED_ERROR_CODE,
    merged_document,
    openapi_documents,
)
from tests.support.deployment.releases import NEWEST

KNOWN = {
    "docker-compose.yml: GONGYUE_PORT: the default was 8000 and is 127.0.0.1:8000": "Plain HTTP was"
    " open to the network. A proxy on another machine needs GONGYUE_PORT=8000.",
    "settings: GONGYUE_TOKEN_SECONDS: the default was 5400 and is 5700": "Accepts more: tokens of Entra ID live for up to 95"
    " minutes.",
    "settings: MEMBERSHIP_APPLICATIONS_IN_PROGRESS: the default was 20 and is 50": "Accepts more: some firms apply for dozens of"
    " units.",
    "POST /v1/applications/{application_id}/refusal: request.ground does not accept string": "Only the two listed grounds"
    " were ever accepted.",
    "GET /v1/convention: query parameter lang: the default was zh and is None": "By default, exports are in the binding language,"
    " which was always Chinese.",
    "POST /v1/convention/imports: request.headings does not accept object": "The patterns accept more forms.",
}
"""Allowed differences, each with its reason: a bug fix, or a change that accepts more input."""

_NUMBER = r"[1-9]\d{0,2}(?:-[1-9]\d?)?"
ACCEPTS_MORE = f"pattern was ^(ch|art|anx)_{_NUMBER}$|^(art|anx)_{_NUMBER}_{_NUMBER}$ and is ^(ch|art|anx)_{_NUMBER}(?:_{_NUMBER})?$"
"""Ids of sections, such as ``ch_1_2``, are accepted too."""

_RELEASED_ADDRESS = "contact_email: pattern was ^[A-Za-z0-9_][A-Za-z0-9_%+'-]*("
"""Addresses such as ``r&d@unit.example`` are accepted too."""

_MORE_ANSWERS = "|ambiguous_date(:[0-9]{1,10})?=(day_first|month_first|include|leave_out)"
"""An import also accepts the answers to this question."""

_LOST_ERROR = re.compile(r'\w+ /\S+: response 4\d\d( is gone|\.code is never "\w+")')
"""Matches the removal of a declared 4xx error.

The releases declared many errors that an operation never returned. An error that is really returned cannot be dropped
unnoticed, because every test validates its responses against the declarations.
"""

_NEW_IMAGE_TAG = re.compile(
    rf"docker-compose\.yml: GONGYUE_VERSION: the default was \S+ and is {re.escape(VERSION)}"
)
"""The images are named after the version of the checkout."""

NEVER_SENT_HEADERS = {
    "POST /v1/convention/imports: response 201.header ETag is gone",
    "POST /v1/convention/translations: response 201.header ETag is gone",
    "POST /v1/convention/translations: response 201.header Location is gone",
    "POST /v1/days-off: response 200.header ETag is gone",
    "POST /v1/documents: response 201.header ETag is gone",
    "POST /v1/documents: response 201.header Location is gone",
    "POST /v1/founding: response 201.header ETag is gone",
    "POST /v1/founding: response 201.header Location is gone",
    "POST /v1/founding/publication: response 200.header ETag is gone",
    "POST /v1/founding/signatures: response 200.header ETag is gone",
    "POST /v1/inbox/{notice_id}/acknowledgement: response 200.header ETag is gone",
    "POST /v1/inbox/{notice_id}/read: response 200.header ETag is gone",
    "POST /v1/interpretations: response 201.header ETag is gone",
    "PUT /v1/inbox/{notice_id}/reply: response 200.header ETag is gone",
    "PUT /v1/proposals/{proposal_id}/vote: response 200.header ETag is gone",
}


def is_known(sentence: str) -> bool:
    """Check whether a reported difference is allowed."""
    if _LOST_ERROR.fullmatch(sentence) or sentence in NEVER_SENT_HEADERS:
        return True
    if _NEW_IMAGE_TAG.fullmatch(sentence):
        return True
    was, _, now = sentence.partition(": pattern was ")[2].partition(" and is ")
    if was and now.replace(_MORE_ANSWERS, "") == was:
        return True
    accepts_more = sentence.endswith(ACCEPTS_MORE) or (
        _RELEASED_ADDRESS in sentence and sentence.endswith(f" and is ^{EMAIL_REGEX}$")
    )
    return sentence in KNOWN or accepts_more


each_release = pytest.mark.parametrize("commit", RELEASES)


def assert_compatible(found: Iterable[str]) -> None:
    """Fail if ``found`` contains a difference that is not allowed."""
    left = [sentence for sentence in found if not is_known(sentence)]
    assert not left, "\n".join(
        [
            "This would break what relies on the release:",
            *left,
            "Keep the old beside the new, and mark it deprecated. If this corrects a mistake, enter it in KNOWN with the reason.",
        ]
    )


@pytest.mark.parametrize("service", services(), ids=lambda service: service.name)
@pytest.mark.parametrize(
    "commit",
    [pytest.param(one, marks=() if one == NEWEST else pytest.mark.slow) for one in RELEASES],
)
def test_clients_of_the_released_api_work(commit: str, service: Service) -> None:
    today = openapi_documents()[service.name]
    file = FOLDER / commit / f"openapi-{service.name}.json"
    assert_compatible(breaks(json.loads(file.read_text(encoding="utf-8")), today))


@pytest.mark.parametrize("service", services(), ids=lambda service: service.name)
def test_released_error_codes_exist_with_their_status(service: Service) -> None:
    today = {(str(status_of(error)), error.code) for error in service.all_errors()}
    for commit in RELEASES:
        document = json.loads((FOLDER / commit / f"openapi-{service.name}.json").read_bytes())
        released = {
            (status, code)
            for operations in document["paths"].values()
            for operation in operations.values()
            for status, response in operation["responses"].items()
            for code in LISTED_ERROR_CODE.findall(response["description"])
        }
        assert released
        assert released - today == set()


@each_release
def test_released_commands_settings_and_variables_work(commit: str) -> None:
    assert_compatible(surface_breaks(RELEASES[commit]["takes"], surface()))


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


def event_breaks(commit: str, folder: Path) -> Iterator[str]:
    """Yield a message for each released event whose frozen schema in ``folder`` was deleted or edited."""
    for type_, digest in RELEASES[commit]["events"].items():
        file = folder / f"{type_}.json"
        if not file.exists():
            yield f"the event {type_} is gone"
        elif not hashlib.sha256(file.read_bytes()).hexdigest().startswith(digest):
            yield f"the frozen schema of the event {type_} was edited"


@each_release
def test_released_events_have_their_frozen_schemas(commit: str) -> None:
    """``tests/contract`` compares the schemas with the code."""
    assert_compatible(event_breaks(commit, SCHEMAS))


@each_release
def test_a_deleted_or_edited_schema_of_an_event_is_found(commit: str, tmp_path: Path) -> None:
    deleted, edited, *_ = RELEASES[commit]["events"]
    shutil.copytree(SCHEMAS, tmp_path, dirs_exist_ok=True)
    (tmp_path / f"{deleted}.json").unlink()
    (tmp_path / f"{edited}.json").write_text("{}")
    (tmp_path / "cases.matter.updated.v2.json").write_text("{}")
    assert [*event_breaks(commit, tmp_path)] == [
        f"the event {deleted} is gone",
        f"the frozen schema of the event {edited} was edited",
    ]


@each_release
def test_event_envelope_and_exchange_are_backward_compatible(commit: str) -> None:
    released, today = RELEASES[commit]["envelope"], Envelope.model_json_schema(mode="serialization")
    assert_compatible(Comparison(released, today, gets=True).breaks(released, today, "envelope"))
    assert RELEASES[commit]["exchange"] == EVENTS_EXCHANGE


@pytest.mark.parametrize("commit", MERGED)
def test_generated_clients_keep_their_names(commit: str) -> None:
    released = json.loads(MERGED[commit].read_bytes())
    assert sorted(set(names_in(released)) - set(names_in(merged_document()))) == []
