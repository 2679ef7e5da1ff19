"""The error codes of the newest release stay, and its operations refuse nothing new without an upgrade step."""

from copy import deepcopy

from deploy.service_definitions import services
from shared.http.errors.problems import status_of
from tests.released.accepted import assert_accepted
from tests.released.errors import errors_by_operation, lost_errors, new_refusals
from tests.released.newest import released_document
from tests.support.checks.openapi_checks import openapi_documents


def test_released_operations_have_their_error_codes():
    found = []
    for service in services():
        released = released_document(service.name)
        today = {(str(status_of(error)), error.code) for error in service.all_errors()}
        found += new_refusals(released, openapi_documents()[service.name])
        found += lost_errors(released, today)

    assert_accepted("errors", found)


def test_an_existing_error_code_added_to_another_operation_is_detected():
    released = released_document("membership")
    today = deepcopy(released)
    today["paths"]["/v1/applications"]["post"]["responses"]["409"] = {
        "description": "- `name_taken`: Another unit has this name"
    }

    assert [*new_refusals(released, today)] == ["POST /v1/applications can answer 409 name_taken"]


def test_an_error_with_another_status_is_detected():
    released = released_document("membership")
    errors = set().union(*errors_by_operation(released).values())
    today = errors - {("404", "not_found")} | {("410", "not_found")}

    assert [*lost_errors(released, today)] == ["the error 404 not_found is gone"]
