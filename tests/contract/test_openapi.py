"""The rules that ``/openapi.json`` keeps, so that generated clients compile and still work with the next release."""

import re
from collections import Counter

import httpx
import pytest
from jsonschema import Draft202012Validator  # type: ignore[import-untyped]

from deploy.declared import services
from shared.http.docs.joined import joined
from shared.http.docs.json_schema import NULL, SCHEMAS, Schema, name_in, objects_in, used_by
from shared.messaging.memory import MemoryBus
from shared.service import Part, create_app
from tests.support.documented import check_documented, openapi_documents

Documents = dict[str, Schema]

RENAMED = {"DeadlineOut", "OfficerOut", "ReceiptOut", "StepOut", "WordingOut"}
"""Names that two services use for different things. One more would rename a class of generated clients."""

RESERVED = {
    *("Class", "Date", "Error", "Exception", "File", "Level", "List", "Locale", "Logger", "Map"),
    *("Object", "Objects", "Optional", "Override", "Pair", "Set", "String", "System", "Type"),
    *("Client", "Configuration", "Request", "Response"),
}
"""Classes that the generated code imports or defines itself."""

READS_WITH_A_CONFLICT = {
    "download_circular_document": ["content_blocked"],
    "download_document": ["document_erased"],
    "list_addressees": ["roster_not_ready"],
    "list_replies": ["roster_not_ready"],
    "preview_circular": ["not_allowed_now"],
    "read_original": ["content_blocked"],
    "read_oversight_keys": ["no_authority_key"],
}


@pytest.fixture(scope="module")
def documents() -> Documents:
    return openapi_documents()


@pytest.fixture(scope="module")
def document(documents: Documents) -> Schema:
    return joined(documents, "Gongyue")


def operations_of(*documents: Schema) -> list[Schema]:
    return [one for d in documents for path in d["paths"].values() for one in path.values()]


def codes_of(response: Schema) -> list[str]:
    return re.findall(r"^- `(\w+)`", response["description"], re.MULTILINE)


def test_it_has_each_operation_once(documents: Documents, document: Schema) -> None:
    ids = Counter(one["operationId"] for one in operations_of(document))
    assert ids == Counter({one["operationId"] for one in operations_of(*documents.values())})
    assert document["webhooks"].keys() == documents["notifications"]["webhooks"].keys()


def test_no_further_name_means_two_things(documents: Documents, document: Schema) -> None:
    own = {name for one in documents.values() for name in one["components"]["schemas"]}
    new = document["components"]["schemas"].keys() - own
    assert {re.sub("^[A-Z][a-z]+", "", name) for name in new} == RENAMED


def test_a_name_is_unique_also_if_only_its_parts_differ() -> None:
    def service(path: str, type_: str) -> Schema:
        content = {"application/json": {"schema": {"$ref": f"{SCHEMAS}Page"}}}
        read = {"responses": {"200": {"description": "", "content": content}}}
        schemas = {"Page": {"items": {"$ref": f"{SCHEMAS}Item"}}, "Item": {"type": type_}}
        return {"info": {}, "paths": {path: {"get": read}}, "components": {"schemas": schemas}}

    both = joined({"one": service("/a", "string"), "two": service("/b", "integer")}, "")
    schemas = both["components"]["schemas"]
    assert used_by(both["paths"]["/b"], schemas) == {"TwoPage", "TwoItem"}
    assert schemas["TwoItem"] == {"type": "integer"}


def test_limits_fit_32_bits(document: Schema) -> None:
    """Go does not compile a comparison of an ``int32`` with a greater number."""
    words = ("minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum")
    limits = {one[word] for one in objects_in(document) for word in words if word in one}
    assert (min(limits), max(limits)) == (-(2**31), 2**31 - 1)


def test_no_choice_has_two_forms_of_one_type(document: Schema) -> None:
    """Java cannot tell two lists apart, and Go would have two fields of one name."""
    for one in objects_in(document):
        forms = [form for form in one.get("anyOf", one.get("oneOf", ())) if form != NULL]
        kinds = [name_in(form) or form.get("type") for form in forms]
        assert len(set(kinds)) == len(kinds), one


def test_no_class_gets_a_reserved_name(document: Schema) -> None:
    """Generators name classes after schemas and titles, and Go's constants after the values of named enums."""
    schemas = document["components"]["schemas"]
    assert not RESERVED & schemas.keys()
    assert [one["title"] for one in objects_in(document) if "title" in one] == ["Gongyue"]
    assert not [name for name, schema in schemas.items() if "enum" in schema]


def test_responses_and_webhooks_allow_new_fields_and_values(document: Schema) -> None:
    schemas = document["components"]["schemas"]
    responses = [one["responses"] for one in operations_of(document)]
    named = [schemas[name] for name in used_by(responses, schemas)]
    got = objects_in([{"responses": one} for one in responses] + named + [document["webhooks"]])
    assert not [one for one in got if "enum" in one or one.get("additionalProperties") is False]
    assert "draft" in schemas["CircularOut"]["properties"]["status"]["x-extensible-enum"]


def test_requests_refuse_unknown_fields_and_values(document: Schema) -> None:
    vote = document["components"]["schemas"]["CastVote"]
    assert vote["additionalProperties"] is False
    assert set(vote["properties"]["choice"]["enum"]) == {"for", "against", "abstain"}


def test_a_response_in_json_has_no_other_type(document: Schema) -> None:
    """Otherwise each list would be "JSON or text" in TypeScript."""
    contents = [
        r.get("content", {}) for o in operations_of(document) for r in o["responses"].values()
    ]
    assert {len(one) for one in contents if "application/json" in one} == {1}
    assert "text/csv" in document["paths"]["/v1/members"]["get"]["responses"]["200"]["description"]


def test_examples_fit_their_schemas(documents: Documents, document: Schema) -> None:
    faults = [
        f"{name}: {fault.json_path}: {fault.message}"
        for one in (document, *documents.values())
        for name, schema in one["components"]["schemas"].items()
        for example in schema.get("examples", ())
        for fault in Draft202012Validator(one).evolve(schema=schema).iter_errors(example)
    ]
    assert faults == []


def test_a_read_lists_only_conflicts_that_it_can_have(document: Schema) -> None:
    reads = [path["get"] for path in document["paths"].values() if "get" in path]
    listed = {
        o["operationId"]: codes_of(o["responses"]["409"]) for o in reads if "409" in o["responses"]
    }
    assert listed == READS_WITH_A_CONFLICT


@pytest.mark.parametrize(
    ("code", "operations"),
    [
        ("voting_closed", {"cast_vote"}),
        ("capacity_not_needed", {"assign_case_officer", "take_mediation"}),
        ("no_office", {"appoint_officer", "change_officer", "agree_in_membership"}),
    ],
)
def test_a_rule_is_listed_only_where_it_is_asked(
    document: Schema, code: str, operations: set[str]
) -> None:
    listing = {
        one["operationId"]
        for one in operations_of(document)
        if any(code in codes_of(response) for response in one["responses"].values())
    }
    assert listing == operations


async def test_tests_notice_an_error_that_only_a_release_listed() -> None:
    (membership,) = (service for service in services() if service.name == "membership")
    check = check_documented([create_app(membership, MemoryBus(), parts={Part.API})])
    answer = httpx.Response(
        409,
        headers={"content-type": "application/problem+json"},
        json={"status": 409, "code": "subject_has_mandate"},
        request=httpx.Request("GET", "http://suite.test/v1/members"),
    )
    with pytest.raises(AssertionError, match="subject_has_mandate"):
        await check(answer)
