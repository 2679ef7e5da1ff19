"""What the API reference needs from the merged document: audiences, tags, descriptions and examples."""

from collections import Counter

import pytest
from jsonschema import Draft202012Validator

from services.notifications.endpoints.domain.endpoint import filters_matching
from shared.http.docs.audiences import (
    SIGNED_IN_AUDIENCES,
    ApiAudience,
    for_audience,
)
from shared.http.docs.descriptions import EVERY_SCHEMA, field_glossary, synonyms
from shared.http.docs.examples import recorded_examples
from shared.http.docs.json_schema import objects_in, ref_name, schemas_of
from shared.kernel.actor import TOKEN_ROLES
from tests.integration.http.case_authority import CASE_AUTHORITY
from tests.support.checks.openapi_checks import merged_document


def operations(document=None):
    paths = (document or merged_document())["paths"]
    return {one["operationId"]: one for item in paths.values() for one in item.values()}


@pytest.fixture(scope="module")
def views():
    return {audience: for_audience(merged_document(), audience) for audience in ApiAudience}


def test_each_operation_for_every_signed_in_caller_is_assigned_explicitly():
    open_to_all = {id for id, one in operations().items() if "every signed-in" in one["x-access"]}
    assert open_to_all == SIGNED_IN_AUDIENCES.keys()


def test_each_operation_is_in_a_view_and_each_view_has_the_public_ones(views):
    public = {id for id, one in operations().items() if one["x-access"] == "everyone"}
    assert operations(views["public"]).keys() == public
    assert all(public <= operations(view).keys() for view in views.values())
    assert {id for view in views.values() for id in operations(view)} == operations().keys()


def callers_of(operation_id):
    description = operations()[operation_id]["description"]
    return description.partition("**Who may call it:** ")[2].removesuffix(".")


def test_an_action_that_only_staff_can_take_is_not_offered_to_members(views):
    for_staff = {
        id
        for id, row in CASE_AUTHORITY.items()
        if all(who in TOKEN_ROLES for who, status in row.items() if status < 400)
    }
    for_staff.remove("review_line")  # a respondent can report on the lines that it can read

    assert [id for id in for_staff if "representative" in callers_of(id)] == []
    assert for_staff & operations(views["members"]).keys() == set()


def test_an_action_in_a_matter_names_every_caller_that_succeeds(views):
    for id, operation in operations().items():
        if "x-callers" not in operation:
            continue
        admitted = {who for who, status in CASE_AUTHORITY[id].items() if status < 400}
        for who in admitted:
            assert (f"`{who}`" if who in TOKEN_ROLES else "representative") in callers_of(id), id
            assert id in operations(views["staff" if who in TOKEN_ROLES else "members"])


@pytest.mark.parametrize(
    ("operation", "callers"),
    [
        (
            "decide_case",
            "the case's decider (a `case_officer`, or an external person appointed for the case)",
        ),
        ("open_violation_case", "an officer with the role `case_officer`"),
        ("answer_allegations", "a representative of the accused member with the scope cases"),
    ],
)
def test_an_action_in_a_matter_names_only_those_who_can_take_it(operation, callers):
    assert callers_of(operation) == callers


def test_an_optional_token_comes_first_because_postman_imports_only_the_first_alternative():
    alternatives = [operation["security"] for operation in operations().values()]
    optional = [security for security in alternatives if len(security) > 1]

    assert optional
    assert all(security == [{"token": []}, {}] for security in optional)


@pytest.mark.parametrize("type", ["cases.matter.updated.v1", "cases.matter.result_published.v1"])
def test_a_sanction_webhook_says_so_and_passes_the_example_filter(type):
    document = merged_document()
    (example,) = schemas_of(document)["RegisterEndpoint"]["examples"]

    assert "sanction notice" in document["webhooks"][type]["post"]["summary"].lower()
    assert set(example["event_types"]) & set(filters_matching(type))


def test_each_view_opens_with_its_own_introduction(views):
    openings = {view["info"]["description"].partition("\n\n")[0] for view in views.values()}
    assert len(openings) == len(views)


def test_a_dispute_s_operations_show_a_dispute():
    media = operations()["file_dispute"]["responses"]["201"]["content"]["application/json"]
    assert media["example"]["object"] == "dispute"


@pytest.mark.parametrize(
    ("operation", "audiences"),
    [
        ("cast_vote", "members"),
        ("sign_instrument", "members"),
        ("acknowledge_notice", "members systems"),
        ("register_endpoint", "members systems"),
        ("list_disputes", "members systems staff"),
        ("import_members", "staff"),
        ("retry_poison_message_of_cases", "operators"),
    ],
)
def test_an_operation_is_in_the_views_of_its_callers(views, operation, audiences):
    assert [name for name in views if operation in operations(views[name])] == audiences.split()


def test_a_view_has_exactly_the_components_and_tags_that_it_needs(views):
    for name, view in views.items():
        assert {ref_name(one) for one in objects_in(view)} - {""} == schemas_of(view).keys()
        tags = {tag for one in operations(view).values() for tag in one["tags"]}
        assert {tag["name"] for tag in view["tags"]} == tags
        assert bool(view["webhooks"]) == (name in ("members", "systems"))
    assert len(schemas_of(views["systems"])) < len(schemas_of(merged_document())) / 2


def test_each_tag_has_its_own_display_name_a_description_and_a_group():
    tags, groups = merged_document()["tags"], merged_document()["x-tagGroups"]
    assert [tag["name"] for tag in tags] == [name for group in groups for name in group["tags"]]
    assert len({tag["x-displayName"] for tag in tags if tag["description"]}) == len(tags)


def test_summaries_are_unique_and_each_operation_says_who_may_call_it():
    assert Counter(one["summary"] for one in operations().values()).most_common(1)[0][1] == 1
    assert all("**Who may call it:** " in one["description"] for one in operations().values())
    assert callers_of("cast_vote") == "a representative with the scope vote"


def test_no_description_has_a_comment_that_generators_would_copy_into_code():
    assert [id for id, one in operations().items() if "<!--" in one["description"]] == []


def test_each_response_with_a_body_has_a_valid_example():
    document, missing = merged_document(), []
    validator = Draft202012Validator(document)
    for id, operation in operations().items():
        for status, response in operation["responses"].items():
            for media in response.get("content", {}).values():
                schema = schemas_of(document).get(ref_name(media["schema"]), media["schema"])
                if "example" in media:
                    validator.evolve(schema=schema).validate(media["example"])
                elif "examples" not in media and "examples" not in schema:
                    missing.append(f"{id} {status}")
    assert missing == []


def test_an_error_example_has_the_status_of_its_response():
    examples = merged_document()["components"]["examples"]
    for operation in operations().values():
        for status, response in operation["responses"].items():
            for code in (
                response.get("content", {}).get("application/problem+json", {}).get("examples", ())
            ):
                assert status in ("default", str(examples[code]["value"]["status"]))


def test_the_glossary_and_the_examples_name_only_what_exists():
    schemas = schemas_of(merged_document())
    fields = {name: set(schema.get("properties", ())) for name, schema in schemas.items()}
    fields[EVERY_SCHEMA] = set().union(*fields.values())
    glossary = field_glossary().items()
    assert [
        (name, field) for name, own in glossary for field in own if field not in fields[name]
    ] == []
    assert {key.split()[0] for key in recorded_examples()} <= schemas.keys() | operations().keys()
    summaries = "\n".join(one["summary"] for one in operations().values())
    assert [phrase for phrase, _ in synonyms() if phrase not in summaries] == []


def test_free_form_fields_keep_their_types_and_list_their_values():
    schemas = schemas_of(merged_document())
    status, entry = schemas["MatterOut"]["properties"]["status"], schemas["EntryOut"]["properties"]
    assert (status["type"], entry["action"]["type"], entry["details"]["type"]) == (
        "string",
        "string",
        "object",
    )
    assert {"mediation", "hearing", "closed"} <= set(status["x-extensible-enum"])
    assert "offer" in entry["action"]["x-extensible-enum"]
    assert ref_name(entry["details"]["x-details"]["dispute"]["offer"]) == "OfferDetails"
