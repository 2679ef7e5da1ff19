"""The help of each command describes only what the command accepts."""

import pytest
from typer.main import get_command
from typer.testing import CliRunner

from deploy import cli
from deploy.small import cli as server_cli


def words_of_commands(command):
    """Yield the words that select ``command`` itself, and each command below it."""
    yield ()
    for word, below in getattr(command, "commands", {}).items():
        yield from ((word, *words) for words in words_of_commands(below))


@pytest.mark.parametrize("app", [cli.app, server_cli.app], ids=["gongyue", "gongyue-server"])
def test_no_flag_is_shown_with_a_value(app):
    commands = list(words_of_commands(get_command(app)))

    helps = {words: CliRunner().invoke(app, [*words, "--help"]).output for words in commands}

    assert [words for words, text in helps.items() if "usage" not in text.lower()] == []
    assert [words for words, text in helps.items() if "<bool>" in text] == []


def test_an_option_is_shown_with_the_type_of_its_value():
    assert "<int>" in CliRunner().invoke(cli.app, ["up", "--help"]).output
