"""Request bodies with invalid, hostile or oversized content."""

import gzip
import json
import logging
from collections.abc import Mapping
from typing import Any

import httpx
import pytest

from deploy.demo.caller import if_match, path_of
from shared.http.errors.problems import MEDIA_TYPE
from tests.integration.http.canary import CANARY, assert_problem
from tests.support.requests.world import Who, World, a_circular, a_mandate

pytestmark = [pytest.mark.slow, pytest.mark.asyncio(loop_scope="session")]

JSON = "application/json"
UNUSED_ID = "0" * 32
PLACEHOLDER = '"@"'


def application_with_name(world: World, name: bytes | str, **changes: Any) -> bytes:
    """Build a membership application as JSON, with ``name`` as the raw JSON value of its Chinese legal name."""
    application = world.an_application(**changes)
    application["particulars"]["legal_name_zh"] = "@"
    text = name.encode() if isinstance(name, str) else name
    return json.dumps(application).encode().replace(PLACEHOLDER.encode(), text)


async def submit(
    world: World, body: bytes, content_type: str = JSON, **headers: str
) -> httpx.Response:
    sent = {"Content-Type": content_type, **headers} if content_type else headers
    return await world.as_(Who.APPLICANT).request(
        "POST", "/v1/applications", content=body, headers=sent
    )


NAMES: Mapping[str, tuple[bytes | str, int]] = {
    "NUL character": (rf'"{CANARY}\u0000"', 422),
    "lone surrogate": (rf'"{CANARY}\ud800"', 422),
    "NaN": ("NaN", 422),
    "-Infinity": ("-Infinity", 422),
    "1e999": ("1e999", 422),
    "integer above 32 bits": ("2147483648", 422),
    "integer above 64 bits": ("9223372036854775808", 422),
    "integer with 5,000 digits": ("1" + "0" * 5000, 422),
    "nested NUL character": (rf'{{"a": [{{"b": "{CANARY}\u0000"}}]}}', 422),
    "100,000 nested lists": ("[" * 100_000 + "]" * 100_000, 413),
    "900 nested lists": (
        "[" * 900 + "]" * 900,
        400,
    ),  # rejected before parsing, like any deep nesting
    "duplicate key": (f'{{"{CANARY}": 1, "{CANARY}": 2}}', 400),
    "invalid UTF-8": (b'"' + CANARY.encode() + b'\xff"', 400),
    "overlong UTF-8": (b'"\xc0\xaf"', 400),
    "number instead of text": ("5", 422),
    "list instead of text": (f'["{CANARY}"]', 422),
    "text of 50 KB": ('"' + CANARY * 4_000 + '"', 422),
    "text of 900 KB": ('"' + CANARY * 70_000 + '"', 413),
    "1,001 items": (json.dumps([CANARY] * 1001), 422),
    "bidi override": (f'"{CANARY}\u202etxt"', 422),
    "tag character": (f'"{CANARY}\U000e0041"', 422),
    "150 combining marks": ('"' + CANARY + "\u0301" * 150 + '"', 422),
    "formula": (f'"=HYPERLINK({CANARY})"', 422),
    "full-width formula": (f'"＝{CANARY}"', 422),
    "invalid JSON": (f"'{CANARY}'", 400),
    "JSON with a comment": (f'"{CANARY}" /* {CANARY} */', 400),
    "only spaces": ('"   "', 422),
}


@pytest.mark.parametrize("name", NAMES)
async def test_invalid_value_is_refused(
    world: World, log: pytest.LogCaptureFixture, name: str
) -> None:
    value, status = NAMES[name]
    assert_problem(await submit(world, application_with_name(world, value)), status, log)


async def test_valid_value_is_accepted(world: World) -> None:
    """Control: shows that the errors in the other tests are caused by the invalid value."""
    answer = await submit(world, application_with_name(world, '"北京示例网络科技有限公司"'))
    assert answer.status_code == 201
    assert answer.json()["particulars"]["legal_name_zh"] == "北京示例网络科技有限公司"


async def test_echoed_request_content_is_detected(log: pytest.LogCaptureFixture) -> None:
    """Negative control: ``assert_problem`` must detect a response or log line that echoes the request."""
    log.set_level(logging.INFO, "gongyue.access")
    for text, line in ((CANARY, "request"), ("nothing", CANARY)):
        logging.getLogger("gongyue.access").info(line)
        answer = httpx.Response(422, json={"status": 422, "detail": text})
        answer.headers["content-type"] = MEDIA_TYPE
        with pytest.raises(AssertionError):
            assert_problem(answer, 422, log)


BODIES: Mapping[str, tuple[bytes, int]] = {
    "empty body": (b"", 422),
    "only blanks": (b"  ", 400),
    "null": (b"null", 422),
    "list": (b"[]", 422),
    "string": (b'"kanarienvogel"', 422),
    "empty object": (b"{}", 422),
    "truncated JSON": (b'{"kanarienvogel": ', 400),
    "duplicate top-level key": (b'{"accepts_rules": true, "accepts_rules": false}', 400),
}


@pytest.mark.parametrize("name", BODIES)
async def test_body_that_is_not_an_application_is_refused(
    world: World, log: pytest.LogCaptureFixture, name: str
) -> None:
    body, status = BODIES[name]
    assert_problem(await submit(world, body), status, log)


@pytest.mark.parametrize("field", ["role", "status", "unit_id", "version", f"{CANARY} <b>", "成员"])
async def test_unknown_field_is_refused(
    world: World, log: pytest.LogCaptureFixture, field: str
) -> None:
    """The error points to the field only if its name has the form of a real field name."""
    body = world.an_application(**{field: CANARY})
    assert_problem(await submit(world, json.dumps(body).encode()), 422, log)


@pytest.mark.parametrize("value", ['"true"', "1", "0", "null", '"1"', "1.0", "[]"])
async def test_boolean_field_accepts_only_json_booleans(
    world: World, log: pytest.LogCaptureFixture, value: str
) -> None:
    body = application_with_name(world, '"示例公司"').replace(
        b'"accepts_rules": true', f'"accepts_rules": {value}'.encode()
    )
    assert_problem(await submit(world, body), 422, log)


@pytest.mark.parametrize("encoding", ["utf-16", "utf-16-le", "utf-32"])
async def test_body_in_another_encoding_is_refused(
    world: World, log: pytest.LogCaptureFixture, encoding: str
) -> None:
    body = application_with_name(world, f'"{CANARY}"').decode().encode(encoding)
    assert_problem(await submit(world, body), 400, log)


@pytest.mark.parametrize(
    "media_type",
    [
        "",
        "text/plain",
        "application/merge-patch+json",
        "application/x-www-form-urlencoded",
        "application/json; charset=utf-16",
        "application/json; charset=latin-1",
        "application/json; charset=utf-8; charset=utf-16",
        "application/json, text/plain",
        CANARY,
    ],
)
async def test_wrong_media_type_is_refused(
    world: World, log: pytest.LogCaptureFixture, media_type: str
) -> None:
    answer = await submit(world, application_with_name(world, '"示例公司"'), media_type)
    assert_problem(answer, 415, log)


@pytest.mark.parametrize("encoding", ["gzip", "br", "identity", "deflate, gzip"])
async def test_body_with_a_content_encoding_is_refused(
    world: World, log: pytest.LogCaptureFixture, encoding: str
) -> None:
    bomb = gzip.compress(b" " * 50_000_000)
    answer = await submit(world, bomb, **{"Content-Encoding": encoding})
    assert_problem(answer, 415, log)


async def test_body_of_ten_megabytes_is_refused(
    world: World, log: pytest.LogCaptureFixture
) -> None:
    body = application_with_name(world, '"' + "x" * 10_000_000 + '"')
    assert_problem(await submit(world, body), 413, log)


TIMESTAMPS = [
    "2199-12-31T00:00:00",
    "2199-12-31",
    "0000-01-01T00:00:00Z",
    "9999-12-31T23:59:59Z",
    "2199-12-31T23:59:60Z",
    "2199-02-30T00:00:00Z",
    "2199-12-31T00:00:00+99:99",
    "2199-12-31T00:00:00+24:00",
    "2199-12-31 00:00:00Z",
    "2199-12-31T00:00:00.1234567890Z",
    "２１９９-12-31T00:00:00Z",
    f"2199-12-31T00:00:00Z{CANARY}",
    "",
    1e15,
    4102444800,
    True,
    None,
]


@pytest.mark.parametrize("timestamp", TIMESTAMPS)
async def test_invalid_timestamp_is_refused(
    world: World, log: pytest.LogCaptureFixture, timestamp: Any
) -> None:
    made = await world.circular()
    answer = await world.as_(Who.SECRETARY).request(
        "POST", f"{path_of(made)}/scheduling", {"issue_at": timestamp}, headers=if_match(made)
    )
    assert_problem(answer, 422, log)


@pytest.mark.parametrize("day", ["2026-13-01", "0000-01-01", "2026-1-1", 0, 1e15, "1784505600"])
async def test_invalid_date_is_refused(
    world: World, log: pytest.LogCaptureFixture, day: Any
) -> None:
    path = f"/v1/members/{world.own}/withdrawal"
    answer = await world.as_(Who.FULL).request("POST", path, {"effective_on": day})
    assert_problem(answer, 422, log)


@pytest.mark.parametrize(
    ("method", "path", "body"),
    [
        ("POST", "/representatives", a_mandate(CANARY, kind="king")),
        ("POST", "/representatives", a_mandate(CANARY, scopes=["all", CANARY])),
        ("POST", "/representatives", a_mandate(CANARY, scopes=[])),
        ("POST", "/representatives", a_mandate(CANARY + "\u0085")),
        ("PATCH", "", {"sectors": [CANARY]}),
        ("PATCH", "", {"contact_email": f"{CANARY}@localhost"}),
        ("PATCH", "", {"contact_phone": CANARY}),
        ("PATCH", "", {"legal_name_en": "x" + CANARY * 16}),
    ],
)
async def test_value_with_a_wrong_format_is_refused(
    world: World, log: pytest.LogCaptureFixture, method: str, path: str, body: dict[str, Any]
) -> None:
    answer = await world.as_(Who.FULL).request(
        method, f"/v1/members/{world.own}{path}", body, headers={"If-Match": "*"}
    )
    assert_problem(answer, 422, log)


@pytest.mark.parametrize(
    "audience",
    [
        {"kind": CANARY},
        {"kind": "sector"},
        {"kind": "sector", "sector": CANARY},
        {"kind": "members", "members": []},
        {"kind": "members", "members": [CANARY]},
        {"kind": "members", "members": [f"mem_{UNUSED_ID}"] * 2},
        {"kind": "all", "members": [CANARY]},
        CANARY,
    ],
)
async def test_invalid_audience_is_refused(
    world: World, log: pytest.LogCaptureFixture, audience: Any
) -> None:
    body = a_circular(audience=audience)
    answer = await world.as_(Who.SECRETARY).request("POST", "/v1/circulars", body)
    assert_problem(answer, 422, log)


@pytest.mark.parametrize(
    ("audience", "pointer"),
    [
        ({"kind": "members"}, "/audience/members"),
        ({"kind": "members", "members": ["mem_1"]}, "/audience/members/0"),
        ({"kind": "sector", "sector": 7}, "/audience/sector"),
        ({"kind": "friends"}, "/audience"),
    ],
)
async def test_error_pointer_matches_the_path_of_the_submitted_field(
    world: World, audience: dict[str, Any], pointer: str
) -> None:
    body = a_circular(audience=audience)
    answer = await world.as_(Who.SECRETARY).post("/v1/circulars", body, expect=422)
    assert [error["pointer"] for error in answer["errors"]] == [pointer]
