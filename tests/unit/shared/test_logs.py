"""Logging of exceptions."""

import pytest

from shared import logs
from tests.support.stderr_logging import log_to_stderr


def test_an_outage_is_logged_in_one_line_and_a_defect_with_its_traceback(
    capsys: pytest.CaptureFixture[str],
) -> None:
    log = logs.get_logger("test")

    with log_to_stderr():
        for error in (ConnectionRefusedError("no database"), KeyError("defect")):
            try:
                raise error
            except OSError:
                log.exception("timer_failed")
                outage = capsys.readouterr().err
            except KeyError:
                log.exception("timer_failed")
                defect = capsys.readouterr().err

    assert len(outage.splitlines()) == 1
    assert "fault=ConnectionRefusedError" in outage
    assert "Traceback" in defect
