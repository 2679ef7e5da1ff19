"""Every write operation is exercised by the browser tests, or is listed with the reason why not."""

from services.portal.schema import Calls

from tests.e2e.pages.operations import CLICKED, OTHERWISE
from tests.support.openapi_checks import openapi_documents


def test_every_write_operation_is_covered_by_browser_tests_or_exempt() -> None:
    calls = Calls(list(openapi_documents().values()))
    operations = [one for _, one in calls.operations if "/operations/" not in one.template]
    assert {one.call for one in operations} >= CLICKED
    not_clicked = {one.template for one in operations if one.call not in CLICKED}
    assert not_clicked == OTHERWISE.keys(), (
        "click it in tests/e2e/pages and add it to clicked.txt there, or give a reason in OTHERWISE"
    )
