"""Logging of exceptions."""

import pytest

from shared import logs
from tests.support.stderr_logging import log_to_stderr


def logged(error: Exception, capsys: pytest.CaptureFixture[str]) -> str:
    with log_to_stderr():
        try:
            raise error
        except type(error):
            logs.get_logger("test").exception("timer_failed")
    return capsys.readouterr().err


def test_an_outage_is_logged_in_one_line(capsys: pytest.CaptureFixture[str]) -> None:
    outage = logged(ConnectionRefusedError("no database"), capsys)

    assert len(outage.splitlines()) == 1
    assert "fault=ConnectionRefusedError" in outage


def test_a_defect_is_logged_with_its_traceback(capsys: pytest.CaptureFixture[str]) -> None:
    defect = logged(KeyError("defect"), capsys)

    assert "Traceback" in defect
