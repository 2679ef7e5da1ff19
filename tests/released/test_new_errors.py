"""A released operation gets no new 4xx code, unless ``new_errors.yaml`` says why old clients are safe from it."""

import json
from collections import defaultdict
from copy import deepcopy

import yaml

from tests.released.surface import FOLDER, RELEASES
from tests.support.checks.openapi_checks import LISTED_ERROR_CODE, openapi_documents

EXPLAINED = defaultdict(set)
"""The operations for which each code has a reason."""
for entry in yaml.safe_load((FOLDER / "new_errors.yaml").read_bytes())["reasons"]:
    assert entry["reason"]
    for code, operations in entry["codes"].items():
        EXPLAINED[code].update([operations] if operations == "all" else operations)


def codes_in(document):
    """Return the 4xx error codes of each operation, keyed by operation id."""
    return {
        operation["operationId"]: {
            code
            for status, response in operation["responses"].items()
            if status.startswith("4")
            for code in LISTED_ERROR_CODE.findall(response["description"])
        }
        for operations in document["paths"].values()
        for operation in operations.values()
    }


def new_codes(documents):
    """Map each error code to the operations that have gained it since a release."""
    found = defaultdict(set)
    for service, document in documents.items():
        today = codes_in(document)
        for commit in RELEASES:
            released = json.loads((FOLDER / commit / f"openapi-{service}.json").read_bytes())
            for operation, codes in codes_in(released).items():
                for code in today[operation] - codes:
                    found[code].add(operation)
    return found


def unexplained(documents):
    return sorted(
        f"{operation}: {code}"
        for code, operations in new_codes(documents).items()
        if "all" not in EXPLAINED.get(code, ())
        for operation in operations.difference(EXPLAINED.get(code, ()))
    )


def test_each_new_error_of_a_released_operation_has_a_reason():
    assert unexplained(openapi_documents()) == []
    assert EXPLAINED.keys() == new_codes(openapi_documents()).keys(), "delete what is unused"


def test_existing_error_code_added_to_another_operation_is_detected():
    document = deepcopy(openapi_documents()["membership"])
    document["paths"]["/v1/applications"]["post"]["responses"]["409"] = {
        "description": "- `name_taken`: Another unit has this name"
    }
    assert unexplained({"membership": document}) == ["submit_application: name_taken"]
