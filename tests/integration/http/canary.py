"""Checks that the content of a rejected request is not echoed in the response or the log."""

import httpx
import pytest

from shared.http.errors.problems import MEDIA_TYPE

CANARY = "kanarienvogel"


def assert_problem(answer: httpx.Response, status: int, log: pytest.LogCaptureFixture) -> None:
    """Assert that the response is a problem document with ``status``, and that ``CANARY`` is in neither it nor the
    log.
    """
    assert answer.status_code == status, answer.text
    assert answer.headers["content-type"] == MEDIA_TYPE
    assert answer.json()["status"] == status
    assert CANARY not in answer.text
    assert CANARY not in str(answer.headers)
    assert "gongyue.access" in log.text, "the request is missing in the access log"
    assert CANARY not in log.text
