"""The ``type`` URL of every error leads to its documentation page."""

import json
import re
from collections.abc import Iterator
from importlib import import_module

import httpx
from starlette.requests import Request

from deploy.service_definitions import services
from deploy.whole.host import ServiceDispatcher
from shared.http.errors.problems import problem
from shared.kernel.errors import Refusal
from shared.messaging.memory import MemoryBus
from shared.service.app import create_app
from tests.architecture.source_code import SOURCE_PACKAGES, module_name, sources

SUBCLASS = re.compile(r"^class (\w+)\(", re.MULTILINE)


def errors_in_source() -> Iterator[type[Refusal]]:
    """Yield all error classes, found in the source files so that the test does not depend on how services discover
    them.
    """
    for file in sources(*SOURCE_PACKAGES):
        for name in SUBCLASS.findall(file.read_text(encoding="utf-8")):
            defined = getattr(import_module(module_name(file)), name)
            if isinstance(defined, type) and Refusal in defined.__mro__[1:]:
                yield defined


def instance_of(error: type[Refusal]) -> Refusal:
    """Create an instance of ``error`` without calling its constructor, whose arguments differ from class to class."""
    instance = error.__new__(error)
    Refusal.__init__(instance)
    instance.retry_after = 1
    return instance


async def test_the_type_url_of_every_error_shows_that_error() -> None:
    apps = [create_app(service, MemoryBus()) for service in services()]
    request = Request({"type": "http", "app": apps[0], "headers": [], "path": "/"})
    errors, missing = list(errors_in_source()), []
    async with httpx.AsyncClient(transport=httpx.ASGITransport(ServiceDispatcher(apps))) as client:
        for error in errors:
            url = json.loads(problem(request, instance_of(error)).body)["type"]
            page = await client.get(url)
            if page.status_code != 200 or error.title.zh not in page.text:
                missing.append(url)
    assert {"not_found", "day_unknown", "clock_not_advanced"} <= {error.code for error in errors}
    assert missing == []
