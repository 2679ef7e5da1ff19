"""Parsing and validation of malformed and hostile request bodies."""

import gzip
import json
from datetime import UTC, date, datetime, timedelta, timezone

import pytest
from hypothesis import given
from hypothesis import strategies as st
from pydantic import ValidationError, create_model

from shared.http.strict import (
    Body,
    SubjectBody,
    UnreadableBody,
    parse_json,
)
from shared.kernel.actor import Issuer, Subject
from tests.support.strict_app import Application, Sector, post_application


def field(name: str, raw: str) -> bytes:
    """Return an otherwise valid request body in which the field ``name`` has the raw JSON value ``raw``."""
    others = "" if name == "name" else '"name": "新浪网", '
    return f'{{{others}"{name}": {raw}}}'.encode()


HALF_PAIR = rb"\ud800"

REFUSED_BODIES: list[tuple[str, bytes, int, dict[str, str]]] = [
    # characters that PostgreSQL cannot store
    ("raw NUL", b'{"name": "a\0b"}', 400, {"": "not_json"}),
    ("NUL in a name", rb'{"name": "a", "b\u0000": 1}', 422, {"": "character_out_of_range"}),
    ("surrogate in a name", b'{"' + HALF_PAIR + b'": 1}', 422, {"": "character_out_of_range"}),
    (
        "NUL in a nested value",
        rb'{"a": [{"b": ["", "\u0000"]}]}',
        422,
        {"/a/0/b/1": "character_out_of_range"},
    ),
    # depth and size
    ("100,000 levels", b"[" * 100_000, 400, {"": "too_deep"}),
    ("900 levels", b"[" * 900 + b"]" * 900, 400, {"": "too_deep"}),
    ("33 levels", b'{"a":' * 33 + b"1" + b"}" * 33, 400, {"": "too_deep"}),
    ("1,001 items", field("domains", str([1] * 1001)), 422, {"/domains": "too_many_items"}),
    ("1,001 names", json.dumps(dict.fromkeys(range(1001))).encode(), 422, {"": "too_many_items"}),
    # duplicate names
    ("duplicate name", b'{"name": "a", "name": "b"}', 400, {"": "duplicate_name"}),
    (
        "duplicate name in a nested object",
        b'{"a": [{"b": 1, "b": 1}]}',
        400,
        {"/a/0": "duplicate_name"},
    ),
    (
        "duplicate name, once escaped",
        rb'{"name": "a", "\u006eame": "b"}',
        400,
        {"": "duplicate_name"},
    ),
    # encodings
    ("invalid UTF-8", b'{"name": "\xff\xfe"}', 400, {"": "not_utf8"}),
    ("overlong UTF-8", b'{"name": "\xc0\x80"}', 400, {"": "not_utf8"}),
    ("surrogate in UTF-8", b'{"name": "\xed\xa0\x80"}', 400, {"": "not_utf8"}),
    ("GB18030", '{"name": "新浪网"}'.encode("gb18030"), 400, {"": "not_utf8"}),
    ("UTF-16", '{"name": "a"}'.encode("utf-16"), 400, {"": "not_utf8"}),
    ("UTF-16 without byte order mark", '{"name": "a"}'.encode("utf-16-le"), 400, {"": "not_json"}),
    ("UTF-32", '{"name": "a"}'.encode("utf-32-be"), 400, {"": "not_json"}),
    ("UTF-8 with byte order mark", b'\xef\xbb\xbf{"name": "a"}', 400, {"": "not_json"}),
    ("gzip bomb", gzip.compress(b"[" * 1_000_000), 400, {"": "not_utf8"}),
    # not a single object
    ("empty body", b"", 400, {"": "not_json"}),
    ("null", b"null", 422, {"": "model_attributes_type"}),
    ("array", b"[]", 422, {"": "model_attributes_type"}),
    ("string", b'"name"', 422, {"": "model_attributes_type"}),
    ("number", b"5", 422, {"": "model_attributes_type"}),
    ("incomplete object", b'{"name": "a"', 400, {"": "not_json"}),
    ("two objects", b'{"name": "a"}{}', 400, {"": "not_json"}),
    ("missing field", b"{}", 422, {"/name": "missing"}),
]


@pytest.mark.timeout(20)
@pytest.mark.parametrize(
    ("body", "status", "errors"),
    [row[1:] for row in REFUSED_BODIES],
    ids=[row[0] for row in REFUSED_BODIES],
)
async def test_invalid_body_is_rejected_with_the_error_location(
    body: bytes, status: int, errors: dict[str, str]
) -> None:
    answer = await post_application(body)
    assert (answer.status_code, answer.json()) == (status, errors)


REFUSED_FIELDS: dict[str, dict[str, list[str]]] = {
    "name": {
        # characters that cannot be stored, invisible characters
        "character_out_of_range": [
            r'"a\u0000b"', r'"\ud800"', '"\u202egro"', '"\u3164"', '"网\U000e0100络"', r'"a\nb"', r'"a\tb"', '"a\u2028b"', r'"\u001b[2J"', '"\x7f"',
        ],
        "too_many_marks": ['"e' + "\u0301" * 5 + '"', '"e' + "\u0301" * 150 + '"'],
        "string_type": ["5", "null", "[]", "true"],
        "string_too_short": ['""', '" \u3000 "'],
        "string_too_long": [f'"{"网" * 201}"'],
    },
    "reasons": {
        "character_out_of_range": [r'"\u001b[2J"', '"\u202e"', r'"a\u0007b"'],
        "string_too_long": [f'"{"网" * 20_001}"', f'"{"a" * 10_000_000}"'],
    },
    "employees": {
        # numbers
        "number_out_of_range": [
            "NaN", "Infinity", "-Infinity", "1e999", "-1e999",
            str(2**63), str(-(2**63) - 1), "1" + "0" * 5000, "-1" + "0" * 5000,
        ],
        "less_than": [str(2**31)],
        "greater_than_equal": [str(-(2**31) - 1)],
        "int_type": ["true", '"5"', "5.0", "1e3"],
    },
    "accepts_the_rules": {"bool_type": ["1", '"yes"', '"true"']},
    "sector": {"enum": ['"oil"', "0", "true"]},
    # timestamps and dates
    "signed_at": {
        "datetime_type": ['"2005-03-09T08:00:00"', '"2005-03-09 08:00Z"', "1e15", '"1110326400"'],
        "datetime_parsing": [
            '"0000-01-01T00:00:00Z"', '"2016-12-31T23:59:60Z"', '"2005-03-09T08:00:00+99:99"',
            '"2005-03-09T24:00:00Z"', '"2005-02-29T08:00:00Z"',
        ],
        "greater_than_equal": ['"0001-01-01T00:00:00+14:00"', '"1899-12-31T23:59:59Z"'],
        "less_than": ['"9999-12-31T23:59:59-14:00"', '"2201-01-01T00:00:00Z"'],
    },
    "founded_on": {
        "date_parsing": ['"2005-02-29"', '"0000-01-01"'],
        "date_type": ['"2005-W10-3"', '"20050309"', "20050309", '"２００５-03-09"'],
        "greater_than_equal": ['"0001-01-01"'],
        "less_than_equal": ['"9999-12-31"'],
    },
    "mail": {
        "string_pattern_mismatch": ['"a@b"', '"b.cn"', r'"a@b.cn\nBcc: c@d.cn"', '"a@新浪.cn"'],
        "string_too_long": [f'"a@{"b." * 130}cn"'],
    },
    "legal_representative/sub": {
        "character_out_of_range": ['{"sub": "a "}', '{"sub": "\u200ba"}'],
        "missing": ['{"issuer": "https://issuer.test"}'],
    },
    "legal_representative/issuer": {"string_pattern_mismatch": ['{"sub": "a", "issuer": "a b"}']},
    "domains": {"list_type": ["{}", '"a.cn"']},
    # unknown fields
    "role": {"extra_forbidden": ['"registrar"']},
    "status": {"extra_forbidden": ['"approved"']},
    "legal_representative/member_id": {"extra_forbidden": ['{"sub": "a", "member_id": "m"}']},
}  # fmt: skip


@pytest.mark.timeout(20)
@pytest.mark.parametrize("place", REFUSED_FIELDS)
async def test_invalid_value_is_rejected_with_its_field_path(place: str) -> None:
    name, _, _ = place.partition("/")
    for code, values in REFUSED_FIELDS[place].items():
        for raw in values:
            answer = await post_application(field(name, raw))
            result = (raw[:80], answer.status_code, answer.json())
            assert result == (raw[:80], 422, {f"/{place}": code})


@pytest.mark.parametrize(
    ("content_type", "headers"),
    [
        ("application/json; charset=utf-16", {}),
        ("application/json", {"Content-Encoding": "gzip"}),
        ("text/plain", {}),
        ("application/merge-patch+json", {}),
        ("application/json; charset=", {}),
    ],
)
async def test_content_headers_never_cause_a_server_error(
    content_type: str, headers: dict[str, str]
) -> None:
    for body in (b'{"name": "a"}', '{"name": "a"}'.encode("utf-16"), gzip.compress(b"{}")):
        assert (await post_application(body, content_type, **headers)).status_code < 500


@pytest.mark.parametrize(
    ("name", "sent", "read"),
    [
        ("name", "  e\u0301tat \u3000", "état"),
        ("name", "新浪网", "新浪网"),
        ("name", "新\u200b浪\ufeff\xa0网", "新浪 网"),
        ("name", "网" * 200, "网" * 200),
        ("name", "e" + "\u0323\u0301\u0302\u0300", "\u1eb9\u0301\u0302\u0300"),
        ("name", "😀", "😀"),
        ("name", "Αcme with a Greek letter", "Αcme with a Greek letter"),
        ("reasons", "one\r\n\ttwo\nthree\n", "one\n\ttwo\nthree"),
        ("founded_on", "2005-03-09", "2005-03-09"),
        ("signed_at", "2005-03-09T08:00:00+08:00", "2005-03-09T00:00:00Z"),
        ("signed_at", "2005-03-09T08:00:00.123456789Z", "2005-03-09T08:00:00.123456Z"),
        ("employees", 2**31 - 1, 2**31 - 1),
        ("employees", -(2**31), -(2**31)),
        ("accepts_the_rules", True, True),
        ("mail", "office@isc.org.cn", "office@isc.org.cn"),
        ("mail", " r&d＠isc.org.cn\u200b ", "r&d@isc.org.cn"),
        ("sector", "search", "search"),
        ("legal_representative", {"sub": "张三"}, {"sub": "张三"}),
        ("domains", ["a.cn"] * 1000, ["a.cn"] * 1000),
    ],
)
async def test_valid_values_are_normalised(name: str, sent: object, read: object) -> None:
    answer = await post_application(json.dumps({"name": "新浪网", name: sent}).encode())
    assert (answer.status_code, answer.json()[name]) == (201, read)


def test_the_error_pointer_ends_before_a_name_that_cannot_be_a_field() -> None:
    with pytest.raises(UnreadableBody) as error:
        parse_json(rb'{"fields": {"my secret": {"deep": "\u0000"}}}')
    assert error.value.pointer == "/fields"


def test_the_error_contains_no_part_of_the_body() -> None:
    for body in (b'{"password": "hunter2"', b'{"n": 1e999, "hunter2": 1}', b'"hunter2\xff"'):
        with pytest.raises(UnreadableBody) as error:
            parse_json(body)
        assert "hunter2" not in repr(error.value) + error.value.pointer
        assert error.value.__cause__ is None
        assert error.value.__suppress_context__


def test_brackets_in_strings_do_not_count_as_levels() -> None:
    text = '["' + '[{\\"' * 1000 + '"]'
    assert parse_json(text.encode()) == json.loads(text)


def test_32_levels_and_64_bit_integers_are_accepted() -> None:
    body = "[" * 31 + f"[{2**63 - 1}, {-(2**63)}]" + "]" * 31
    assert parse_json(body.encode()) == json.loads(body)


def test_the_maximum_number_of_items_can_be_lowered() -> None:
    assert parse_json(b"[1, 2]", max_items=2) == [1, 2]
    with pytest.raises(UnreadableBody, match="too_many_items"):
        parse_json(b"[1, 2, 3]", max_items=2)


@pytest.mark.timeout(20)
def test_bodies_that_are_slow_to_parse_are_rejected_quickly() -> None:
    digits, quotes, marks = "9" * 1_000_000, '"' + '\\"' * 500_000, "\u0301\u0316" * 170_000
    for body in (f"[{digits}]", quotes, "[" * 1_000_000):
        with pytest.raises(UnreadableBody):
            parse_json(body.encode())
    with pytest.raises(ValueError, match="name"):
        Application(name=marks)


_storable = st.text(st.characters(exclude_categories=["Cs"], exclude_characters="\0"), max_size=20)
_json = st.recursive(
    st.none()
    | st.booleans()
    | st.integers(-(2**63), 2**63 - 1)
    | st.floats(allow_nan=False, allow_infinity=False)
    | _storable,
    lambda inner: st.lists(inner, max_size=5) | st.dictionaries(_storable, inner, max_size=5),
    max_leaves=20,
)


@pytest.mark.slow
@given(_json)
def test_json_within_the_limits_is_parsed_without_changes(value: object) -> None:
    assert parse_json(json.dumps(value).encode()) == value
    assert parse_json(json.dumps(value, ensure_ascii=False, indent=1).encode()) == value


@given(st.binary() | st.text(alphabet='[]{}",:\\u0dE-+.ntf \n').map(str.encode))
def test_arbitrary_input_is_rejected_or_parsed_like_the_standard_library(body: bytes) -> None:
    try:
        value = parse_json(body)
    except UnreadableBody:
        return
    assert value == json.loads(body)


def test_the_same_rules_apply_to_a_body_created_in_python() -> None:
    moment = datetime(2005, 3, 9, 8, tzinfo=timezone(timedelta(hours=8)))
    made = Application(
        name=" a ", founded_on=date(2005, 3, 9), signed_at=moment, sector=Sector.MAIL
    )
    assert (made.name, made.sector) == ("a", Sector.MAIL)
    assert made.signed_at == moment
    assert made.signed_at.tzinfo is UTC
    with pytest.raises(ValueError, match="founded_on"):
        Application(name="a", founded_on=moment)


@pytest.mark.parametrize(
    ("kind", "sent"),
    [
        (int, "5"),
        (int, True),
        (bool, 1),
        (float, "1"),
        (str, 5),
        (date, "2005-03-09"),
        (Sector, "mail"),
    ],
)
def test_fields_with_plain_types_do_not_convert_values(kind: type, sent: object) -> None:
    plain = create_model("Plain", __base__=Body, field=(kind, ...))
    with pytest.raises(ValidationError):
        plain.model_validate({"field": sent})


def test_a_subject_without_issuer_gets_the_trusted_issuer() -> None:
    ours = Issuer("https://issuer.test")
    assert SubjectBody(sub="u1").within(ours) == Subject(ours.address, "u1")
    elsewhere = SubjectBody(sub="u1", issuer="https://other.test")
    assert elsewhere.within(ours) == Subject("https://other.test", "u1")
