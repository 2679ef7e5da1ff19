"""A blank date never chooses the harsher or the irreversible outcome.

Each optional date of a request is listed here with the meaning of a blank. Before you add one, ask what happens to
somebody who forgets it. If they can lose a right, make the safe value the default, or require the field.
"""

from collections.abc import Iterator

from shared.http.docs.json_schema import Schema, ref_name, schemas_of
from tests.support.checks.openapi_checks import merged_document

SERVICES = ("membership", "cases", "amendments", "notifications")

AFTER_OBJECTIONS = "the first day after the time to object"
AFTER_APPEAL = "the day after the time to appeal. At once needs today's date"
NO_END = "the mandate lasts until it is removed"
ON_PUBLICATION = "the day of publication, as the voters are told"
RULEBOOK_OR_ORIGINAL = "the rulebook's period. A correction keeps the deadline of the original"
NO_PRECONDITION = "no precondition, as without If-Match: the reply replaces the earlier one"

BLANK_IN_WRITES = {
    # membership
    "change_particulars valid_from": "today. Earlier days keep the old details",
    "correct_entry member_since": "the date stays as it is",
    "withdraw effective_on": "the receipt of the member's own notice, plus any notice period (Art. 28)",
    "record_withdrawal effective_on": f"{AFTER_OBJECTIONS} and any notice period",
    "merge_member effective_on": AFTER_OBJECTIONS,
    "dissolve_member effective_on": AFTER_OBJECTIONS,
    "dissolve_member dissolved_on": "the day on which the membership ends",
    "appoint_representative valid_from": "now",
    "appoint_representative valid_until": NO_END,
    "invite_representative valid_until": NO_END,
    "file_mandate valid_until": NO_END,
    "submit_application entrusted.valid_until": NO_END,
    "import_members ?acceded_on": "a new member without a date is rejected, unless it is said to join today",
    "check_unknown_rows acceded_on": "the import asks about a new member without a date",
    "continue_import acceded_on": "the earlier import's",
    # cases
    "decide_case effective_on": AFTER_APPEAL,
    "reconsider_case effective_on": AFTER_APPEAL,
    "reconsider_case readmitted_from": "a readmission is refused",
    "review_term postpone_to": "the date stays as it is",
    "review_line postpone_to": "the date stays as it is",
    "open_inspection due_on": "the rulebook's period",
    # amendments
    "import_text in_force_on": "valid_on. Without both, a signed text is refused",
    "import_text valid_on": "in_force_on. Without both, a signed text is refused",
    "issue_interpretation effective_on": "today, or after the notice that its rules need. Never earlier",
    "draft_proposal in_force_on": ON_PUBLICATION,
    "change_proposal_draft in_force_on": ON_PUBLICATION,
    "rebase_changes written_at": "now. Nothing is stored",
    "submit_proposal in_force_on": ON_PUBLICATION,
    "promulgate_proposal in_force_on": "the day that the members voted for, or else the earliest possible one",
    # notifications
    "draft_circular acknowledge_by": "the rulebook's period",
    "edit_circular acknowledge_by": RULEBOOK_OR_ORIGINAL,
    "reply_to_notice seen_answered_at": NO_PRECONDITION,
    "enter_reply seen_answered_at": NO_PRECONDITION,
}

BLANK_IN_READS = {
    "list_members ?as_of": "today",
    "read_register ?as_of": "today",
    "read_convention ?on": "today",
    "read_article ?on": "today",
    "read_association ?at": "now",
    "preview_circular ?on": "today",
    **{
        f"list_{matters} ?changed_since": "all of them"
        for matters in ("disputes", "reports", "violation_cases", "inspections", "assessments")
    },
    **{f"read_{service}_agenda ?after": "from now" for service in SERVICES},
    **{f"read_{service}_calendar ?after": "from now" for service in SERVICES},
    **{f"read_{service}_figures ?from_day": "a period of 365 days" for service in SERVICES},
    **{f"read_{service}_figures ?to_day": "today" for service in SERVICES},
}


def forms_of(schema: Schema, schemas: Schema) -> Iterator[Schema]:
    """Yield a schema, its alternatives and its items, with references resolved."""
    schema = schemas.get(ref_name(schema), schema)
    yield schema

    parts = [part for key in ("anyOf", "oneOf", "allOf") for part in schema.get(key, ())]
    for part in (*parts, schema.get("items"), schema.get("additionalProperties")):
        if isinstance(part, dict):
            yield from forms_of(part, schemas)


def is_date(schema: Schema, schemas: Schema) -> bool:
    return any(form.get("format") in ("date", "date-time") for form in forms_of(schema, schemas))


def optional_dates_in(body: Schema, schemas: Schema) -> Iterator[str]:
    """Yield the dotted name of each date that can be left out of a request body, at any depth."""
    for form in forms_of(body, schemas):
        for name, field in form.get("properties", {}).items():
            if is_date(field, schemas) and name not in form.get("required", ()):
                yield name
            yield from (f"{name}.{inner}" for inner in optional_dates_in(field, schemas))


def optional_dates_of(operation: Schema, schemas: Schema) -> Iterator[str]:
    for parameter in operation.get("parameters", ()):
        if not parameter.get("required") and is_date(parameter["schema"], schemas):
            yield f"?{parameter['name']}"
    for media in operation.get("requestBody", {}).get("content", {}).values():
        yield from optional_dates_in(media.get("schema", {}), schemas)


def test_every_optional_date_has_a_stated_meaning_when_it_is_blank() -> None:
    document = merged_document()
    operations = [operation for path in document["paths"].values() for operation in path.values()]

    found = {
        f"{operation['operationId']} {name}"
        for operation in operations
        for name in optional_dates_of(operation, schemas_of(document))
    }

    assert found == {*BLANK_IN_WRITES, *BLANK_IN_READS}
