"""Every validation error points to the invalid field, or is listed here with the reason why it cannot."""

import ast

from deploy.service_definitions import services
from shared.http.errors.validation import fields_of
from shared.http.route import ServiceRoute
from shared.kernel.errors import Invalid
from tests.architecture.source_code import containing, nodes_of, sources

IN_THE_DRAFT = "It is about the stored draft. The request has no such field."
ERRORS_WITHOUT_FIELD = {
    "AcknowledgeByTooEarly": IN_THE_DRAFT,
    "MisprintInMeaning": IN_THE_DRAFT,
    "MisprintInNumber": IN_THE_DRAFT,
    "MisprintTooLarge": IN_THE_DRAFT,
    "NotAMisprint": IN_THE_DRAFT,
    "MemberListUnreadable": "The file is read after the answer. The rows of the import say it.",
    "TextFileUnreadable": "The whole body is the file.",
    "ReadmissionDayMissing": "It refuses an event.",
}

VALIDATION_ERRORS = {
    kind.__name__: kind
    for service in services()
    for kind in service.all_errors()
    if issubclass(kind, Invalid) and kind is not Invalid
}


def raised_without_field() -> set[str]:
    """Return the names of all classes that are raised or instantiated anywhere without ``pointers`` or ``errors``."""
    found = set()
    for file in containing("|".join(VALIDATION_ERRORS), sources("services", "shared")):
        for node in nodes_of(file):
            if isinstance(node, ast.Raise) and isinstance(node.exc, ast.Name):
                found.add(node.exc.id)
            elif isinstance(node, ast.Call) and isinstance(node.func, ast.Name):
                named = {keyword.arg for keyword in node.keywords}
                if not node.args and named.isdisjoint({"pointers", "errors"}):
                    found.add(node.func.id)
    return found


def test_every_validation_error_names_a_field_or_is_exempt() -> None:
    without = {
        name
        for name in raised_without_field() & set(VALIDATION_ERRORS)
        if not VALIDATION_ERRORS[name].places
    }
    assert without == set(ERRORS_WITHOUT_FIELD)


def test_fields_named_by_an_error_exist_in_a_route_that_raises_it() -> None:
    unused = {(kind, place) for kind in VALIDATION_ERRORS.values() for place in kind.places}
    for route in (
        route for s in services() for router in s.api().routers for route in router.routes
    ):
        assert isinstance(route, ServiceRoute)
        body = route.body_field and route.body_field.field_info.annotation
        places = [f"/{field}" for field in fields_of(body)]
        places += [f"?{field.alias}" for field in route.dependant.query_params]
        unused -= {(kind, place) for kind in route.errors for place in places}
    assert not unused
