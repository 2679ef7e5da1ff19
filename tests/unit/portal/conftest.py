"""What the tests of the pages share."""

from typing import Any

import pytest

from tests.support.checks.openapi_checks import openapi_documents


@pytest.fixture(scope="module")
def documents() -> list[dict[str, Any]]:
    """The OpenAPI documents of all services."""
    return list(openapi_documents().values())
