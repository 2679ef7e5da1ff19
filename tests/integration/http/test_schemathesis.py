"""Schemathesis tests: the response to any generated request conforms to the OpenAPI document.

``make check`` tries a sample of the operations, and ``make soak`` all of them.
"""

import asyncio
import re
from collections.abc import Iterator
from typing import Any

import httpx
import pytest
from hypothesis import HealthCheck, Phase, given, reject, settings
from hypothesis import strategies as st
from hypothesis.errors import Unsatisfiable
from schemathesis import Case, GenerationMode
from schemathesis.checks import CHECKS, load_all_checks
from schemathesis.errors import FailureGroup

from shared.kernel.text import clean_text, normal_form
from tests.integration.http.api_documents import documents_of, operation_id_of
from tests.support.postgres import TestPostgres
from tests.support.requests.registry import REQUESTS, SAMPLE, Operation
from tests.support.requests.world import Request, Who, World, populated_world

pytestmark = pytest.mark.slow

CALLERS = [Who.PUBLIC, Who.REGISTRAR, Who.SECRETARY, Who.FULL]
EXCLUDED_CHECKS = {
    "positive_data_acceptance": "a request that fits the schema may still break a rule",
    "missing_required_header": "the other HTTP tests cover required headers",
    "unsupported_method": "sends additional requests; the other HTTP tests cover this",
    "ignored_auth": "sends additional requests; test_permissions covers this",
    "object_level_authorization": "test_permissions covers this",
    "ensure_resource_availability": "test_permissions covers this",
    "use_after_free": "each request uses a new resource; other tests cover deletion",
}
EXCLUDED_CHECKS_BY_OPERATION = {
    "import_members": {"negative_data_rejection": "any text is valid CSV according to the schema"}
}
UNIX_TIME = re.compile(r"[-+]?[\d.]+(e[-+]?\d+)?")
"""Matches a Unix timestamp.

``changed_since`` accepts one although its schema does not say so. That behavior is released, so it must keep working.
"""


class RunningServices:
    """A synchronous wrapper around the running services. The event loop runs only during a request."""

    def __init__(self, runner: asyncio.Runner, world: World) -> None:
        self.runner = runner
        self.world = world
        self.documents = documents_of(world)

    def send(self, case: Case[Any], who: Who, own: str) -> httpx.Response:
        """Send a generated request as one of the callers."""
        sent = case.as_transport_kwargs(base_url=str(self.world.http.base_url))
        del sent["cookies"]
        sent["content"] = sent.pop("data", None)
        sent["headers"].update(self.world.headers(who, own))
        return self.runner.run(self.world.http.request(**sent))

    def make(self, operation: Operation) -> Request:
        """Build a valid request for an operation."""
        return self.runner.run(self._made(operation))

    async def _made(self, operation: Operation) -> Request:
        return await REQUESTS[operation](self.world)


@pytest.fixture(scope="module")
def running(postgres: TestPostgres) -> Iterator[RunningServices]:
    """The running services and their event loop."""
    with asyncio.Runner() as runner:
        opened = populated_world(postgres)
        yield RunningServices(runner, runner.run(opened.__aenter__()))
        runner.run(opened.__aexit__(None, None, None))


@pytest.mark.parametrize(
    ("operation", "examples"),
    [
        *(pytest.param(one, 2, id=f"2-{'.'.join(one)}") for one in SAMPLE),
        *(
            pytest.param(one, 100, id=f"100-{'.'.join(one)}", marks=pytest.mark.soak)
            for one in REQUESTS
        ),
    ],
)
def test_any_request_gets_a_documented_response(
    running: RunningServices, operation: Operation, examples: int
) -> None:
    """Sends valid and invalid requests, to an existing resource and to a missing one."""
    service, name = operation
    described = running.documents[service].find_operation_by_id(operation_id_of(service, name))
    good = running.make(operation)
    path = parameters(described.path, good.path)
    for mode in GenerationMode:
        nowhere = described.as_strategy(mode)
        there = described.as_strategy(mode, path_parameters=path, headers={"If-Match": "*"})

        @settings(
            max_examples=examples,
            phases=[Phase.generate],
            suppress_health_check=list(HealthCheck),
        )
        @given(st.one_of(there, nowhere), st.sampled_from([good.by] * len(CALLERS) + CALLERS))
        def check_response(case: Case[Any], who: Who) -> None:
            try:
                answer = running.send(case, who, good.own)
            except httpx.InvalidURL as error:
                if "too long" not in str(error):
                    raise
                reject()  # httpx does not send a URL of more than 64 kB
            # A 413 means that the body was not read.
            if answer.status_code != httpx.codes.REQUEST_ENTITY_TOO_LARGE:
                validate(case, answer, checks_to_exclude(name, answer.request.url))

        try:
            check_response()
        # No request is invalid if the operation takes no input or accepts any bytes.
        except Unsatisfiable:
            assert mode is GenerationMode.NEGATIVE
            parameters_of_path = [p for p in described.iter_parameters() if p.location != "header"]
            bodies = [b for b in described.body if b.media_type != "application/octet-stream"]
            assert not [*bodies, *parameters_of_path]


def validate(case: Case[Any], answer: httpx.Response, excluded: list[Any]) -> None:
    """Check a response. Length limits apply to cleaned text, so a longer text that cleaning shortens may be accepted."""
    try:
        case.validate_response(answer, excluded_checks=excluded)
    except FailureGroup as group:
        messages = [failure.message for failure in group.exceptions]
        is_too_long = all("in body - violates `maxLength`" in message for message in messages)
        if not (is_too_long and is_shortened_by_cleaning(case.body)):
            raise


def is_shortened_by_cleaning(value: Any) -> bool:
    if isinstance(value, str):
        return len(normal_form("NFC", clean_text(value)).replace("\r\n", "\n").strip()) < len(value)
    parts = value.values() if isinstance(value, dict) else value if isinstance(value, list) else ()
    return any(map(is_shortened_by_cleaning, parts))


def parameters(template: str, path: str) -> dict[str, str]:
    """Extract the path parameters of ``template`` from ``path``. The last value can contain slashes."""
    pattern = re.sub(r"\{(\w+)\}", r"(?P<\1>.+?)", template)
    matched = re.fullmatch(pattern, path.partition("?")[0])
    assert matched is not None
    return matched.groupdict()


def checks_to_exclude(operation: str, url: httpx.URL) -> list[Any]:
    """Return the built-in Schemathesis checks that do not apply to this request."""
    load_all_checks()
    names = {*EXCLUDED_CHECKS, *EXCLUDED_CHECKS_BY_OPERATION.get(operation, {})}
    if any(UNIX_TIME.fullmatch(value) for value in url.params.get_list("changed_since")):
        names.add("negative_data_rejection")
    return [check for check in CHECKS.get_all() if check.__name__ in names]
