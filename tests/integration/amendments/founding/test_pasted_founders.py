"""The list of founders as pasted rows, which needs sign-in by e-mail."""

import pytest

from services.amendments.service import amendments
from tests.support.amendments.convention import convention_import_body
from tests.support.amendments.convention_changes import IMPORTS
from tests.support.data import read_data_file
from tests.support.suite import SUITE

pytestmark = pytest.mark.slow


@pytest.fixture
def service(service):
    return amendments(service.settings, SUITE.model_copy(update={"subject_claim": "email"}))


async def test_two_founders_with_one_name_are_saved_with_warnings(empty):
    await empty.secretary.post(IMPORTS, convention_import_body(awaits_founding=True), expect=201)
    table = read_data_file("spreadsheets/founders.tsv").decode()
    named = await empty.secretary.post("/v1/founding", {"table": table}, expect=201)
    assert [(one["kind"], one["line"]) for one in named["warnings"]] == [
        ("namesake", 2),
        ("namesake", 3),
    ]
