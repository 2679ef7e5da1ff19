"""Every validation error points to the invalid field, or is listed here with the reason why it cannot."""

import ast
from pathlib import Path

from deploy.declared import services
from shared.http.route import ServiceRoute
from shared.http.validation import fields_of
from shared.kernel.errors import Invalid

IN_THE_DRAFT = "It is about the stored draft. The request has no such field."
WITHOUT_PLACE = {
    "AcknowledgeByTooEarly": IN_THE_DRAFT,
    "MisprintInMeaning": IN_THE_DRAFT,
    "MisprintInNumber": IN_THE_DRAFT,
    "MisprintTooLarge": IN_THE_DRAFT,
    "NotAMisprint": IN_THE_DRAFT,
    "MemberListUnreadable": "The file is read after the answer. The rows of the import say it.",
    "ReadmissionDayMissing": "It refuses an event.",
}

ROOT = Path(__file__).parents[2]
KINDS = {
    kind.__name__: kind
    for service in services()
    for kind in service.all_refusals()
    if issubclass(kind, Invalid) and kind is not Invalid
}


def raised_without_place() -> set[str]:
    """Return the names of all classes that are raised or instantiated anywhere without ``pointers`` or ``errors``."""
    found = set()
    for file in (*ROOT.glob("services/**/*.py"), *ROOT.glob("shared/**/*.py")):
        for node in ast.walk(ast.parse(file.read_text("utf-8"))):
            if isinstance(node, ast.Raise) and isinstance(node.exc, ast.Name):
                found.add(node.exc.id)
            elif isinstance(node, ast.Call) and isinstance(node.func, ast.Name):
                named = {keyword.arg for keyword in node.keywords}
                if not node.args and named.isdisjoint({"pointers", "errors"}):
                    found.add(node.func.id)
    return found


def test_each_refusal_of_a_value_has_a_place_or_a_reason_to_have_none() -> None:
    without = {name for name in raised_without_place() & set(KINDS) if not KINDS[name].places}
    assert without == set(WITHOUT_PLACE)


def test_each_place_is_in_a_request_that_can_be_refused_so() -> None:
    unused = {(kind, place) for kind in KINDS.values() for place in kind.places}
    for route in (route for s in services() for router in s.routers for route in router.routes):
        assert isinstance(route, ServiceRoute)
        body = route.body_field and route.body_field.field_info.annotation
        places = [f"/{field}" for field in fields_of(body)]
        places += [f"?{field.alias}" for field in route.dependant.query_params]
        unused -= {(kind, place) for kind in route.errors for place in places}
    assert not unused
