"""``.env.example`` lists all settings with their descriptions and defaults."""

import re
import shlex

import pytest

from tests.architecture.generate_docs import REQUIRED_SETTINGS, settings_classes
from tests.architecture.source_code import ROOT


def example() -> dict[str, str]:
    """The variables in the file, also those that are commented out, parsed as a shell would."""
    text = (ROOT / ".env.example").read_text(encoding="utf-8")
    text = re.sub(r"^#(?=[A-Z_]+=)", "", text, flags=re.MULTILINE)
    names_and_values = (word.partition("=") for word in shlex.split(text, comments=True))
    return {name: value for name, _, value in names_and_values}


def test_every_setting_has_a_description() -> None:
    unexplained = [
        f"{settings.__name__}.{name}"
        for settings in settings_classes()
        for name, field in settings.model_fields.items()
        if not field.description
    ]
    assert unexplained == []


def test_the_example_contains_the_defaults(monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in example().items():
        if name not in REQUIRED_SETTINGS:
            monkeypatch.setenv(name, value)
    for settings in settings_classes():
        assert settings().model_dump() == settings.model_construct().model_dump()


def test_the_example_lists_exactly_the_existing_settings() -> None:
    read = {
        f"{settings.model_config['env_prefix']}{name}".upper()
        for settings in settings_classes()
        for name in settings.model_fields
    }
    assert example().keys() == read
