"""The commands that act on a trial which ``gongyue up`` has started."""

import pytest
from typer.testing import CliRunner

from deploy.cli import app


@pytest.mark.parametrize("command", ["token", "clock advance --days 1"])
def test_a_folder_without_a_trial_is_refused_and_left_empty(tmp_path, command):
    result = CliRunner().invoke(app, [*command.split(), "--data", str(tmp_path)])

    assert result.exit_code == 1
    assert f"There is no trial in {tmp_path}" in result.output
    assert list(tmp_path.iterdir()) == []
