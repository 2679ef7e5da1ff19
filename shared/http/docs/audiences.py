"""The audiences of the API reference, and the parts of the merged OpenAPI document that concern each."""

from collections.abc import Callable
from enum import StrEnum

from shared.http.access import Access, Callers
from shared.http.dependencies import READ_METHODS
from shared.http.docs.descriptions import introduction
from shared.http.docs.json_schema import Schema, objects_in, referenced_schemas
from shared.http.docs.tags import tag_fields
from shared.kernel.actor import Role, Scope


class Audience(StrEnum):
    """A group of callers that has its own view of the API. Each view includes the public operations."""

    PUBLIC = "public"
    MEMBERS = "members"
    SYSTEMS = "systems"
    STAFF = "staff"
    OPERATORS = "operators"


TITLES = {
    Audience.PUBLIC: "The public",
    Audience.MEMBERS: "Members and applicants",
    Audience.SYSTEMS: "Members' systems",
    Audience.STAFF: "Staff and the authority",
    Audience.OPERATORS: "Operators",
}
RECEIVE_WEBHOOKS = (Audience.MEMBERS, Audience.SYSTEMS)

_OF_SIGNED_IN = {
    "members systems staff operators": "read_me",
    "members systems": "list_mandates",
    "members staff operators": """
        read_caller report_sign_in request_deletion list_deletion_requests read_deletion_request close_deletion_request
        read_membership_personal_data read_cases_personal_data read_amendments_personal_data
        read_notifications_personal_data""",
    "members staff": """
        submit_application list_applications read_application resubmit_application name_successor file_mandate
        retract_application add_application_document list_application_documents download_application_document
        submit_paper list_officer_names""",
    "members": "claim_membership sign_instrument sign_convention",
    "staff operators": "report_officer_code read_own_office",
    "staff": "disclaim_mandates",
}
SIGNED_IN_AUDIENCES = {
    operation: set(map(Audience, audiences.split()))
    for audiences, operations in _OF_SIGNED_IN.items()
    for operation in operations.split()
}
"""The audiences of the operations that every signed-in caller may call, which their access rule cannot tell."""


def audiences_of(
    rule: Access, method: str, operation_id: str, callers: Callers | None
) -> list[str]:
    """Return the audiences of an operation, for ``x-audiences``."""
    if rule.public:
        found = {*Audience}
    elif callers and callers.are_staff:
        found = {Audience.STAFF}
    elif rule.signed_in:
        found = SIGNED_IN_AUDIENCES.get(operation_id, {*Audience} - {Audience.PUBLIC})
    else:
        found = {Audience.OPERATORS if r is Role.OPERATOR else Audience.STAFF for r in rule.roles}
        if rule.scope is not None or rule.persons:
            found.add(Audience.MEMBERS)
        if Scope.CIRCULARS in (rule.scope, *rule.partly) or (
            rule.systems and method in READ_METHODS
        ):
            found.add(Audience.SYSTEMS)
    return [audience.value for audience in Audience if audience in found]


def for_audience(document: Schema, audience: Audience) -> Schema:
    """Return the part of the merged document that concerns ``audience``, with its own introduction."""
    description = f"{introduction(audience)}\n{document['info']['description']}"
    return part_of(
        document | {"info": document["info"] | {"description": description}},
        TITLES[audience],
        lambda operation: audience in operation.get("x-audiences", Audience),
        has_webhooks=audience in RECEIVE_WEBHOOKS,
    )


def part_of(
    document: Schema, title: str, wanted: Callable[[Schema], bool], *, has_webhooks: bool
) -> Schema:
    """Return a valid document with the ``wanted`` operations, and only the tags and components that they need."""
    items = {
        path: {method: operation for method, operation in item.items() if wanted(operation)}
        for path, item in document["paths"].items()
    }
    paths = {path: item for path, item in items.items() if item}
    components = document["components"]
    examples = {
        name for one in objects_in(paths) if "schema" in one for name in one.get("examples", ())
    }
    used = {"schemas": referenced_schemas(paths, components["schemas"]), "examples": examples}
    kept = {kind: {name: components[kind][name] for name in sorted(used[kind])} for kind in used}
    return document | {
        "info": document["info"] | {"title": f"{document['info']['title']}: {title}"},
        **tag_fields(paths),
        "paths": paths,
        "webhooks": document["webhooks"] if has_webhooks else {},
        "components": components | kept,
    }
