"""Read the API example of a README, and compare it with real output."""

import json
import re
from dataclasses import dataclass
from typing import Any

from tests.architecture.source_code import ROOT
from tests.support.deployment.documented_commands import SHELL_BLOCK

JSON_BLOCK = re.compile(r"^```json\n(.*?)^```$", re.MULTILINE | re.DOTALL)
VARYING = {
    "<id>": re.compile(r"(?<=_)[0-9a-f]{32}"),
    "<time>": re.compile(r"\d{4}-\d\d-\d\dT[\d:.]+Z"),
    "<port>": re.compile(r"(?<=127\.0\.0\.1:)\d+"),
}


@dataclass(frozen=True)
class ApiExample:
    request: str
    response: dict[str, Any]
    webhook: dict[str, Any]


def api_example_in(readme: str) -> ApiExample:
    text = (ROOT / readme).read_text(encoding="utf-8")
    (request,) = (block for block in SHELL_BLOCK.findall(text) if "curl" in block)
    response, webhook = JSON_BLOCK.findall(text)
    return ApiExample(request=request, response=json.loads(response), webhook=json.loads(webhook))


def assert_is_excerpt(shown: dict[str, Any], real: dict[str, Any]) -> None:
    """Check that every field shown has its real value, apart from ids, times and ports."""
    assert shown
    for name, value in shown.items():
        if isinstance(value, dict):
            assert_is_excerpt(value, real[name])
        else:
            assert _masked(value) == _masked(real[name]), f"{name} is {real[name]!r}"


def _masked(value: object) -> str:
    text = json.dumps(value)
    for placeholder, pattern in VARYING.items():
        text = pattern.sub(placeholder, text)
    return text
