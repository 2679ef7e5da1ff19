"""Reads a form from a page, and builds the request that a browser would send."""

from collections.abc import Mapping
from typing import Any

import httpx
from lxml import html

File = tuple[str, bytes]
Fields = Mapping[str, str | bool | File | list[str] | list[File]]
"""Values by field name. A file is its name and content. True ticks a check box."""


class HtmlForm:
    """The first POST form in a page's ``<main>``. ``values`` holds what it would send unchanged, by field name."""

    def __init__(self, page: httpx.Response) -> None:
        form = html.fromstring(page.text).xpath("//main//form[@method='post']")[0]
        self.action = (form.get("action") or page.request.url.raw_path.decode()).partition("#")[0]
        self.names = set(form.xpath(".//@name"))
        self.invalid = set(form.xpath(".//*[contains(@class, 'field invalid')]//@name"))
        self.values: dict[str, list[str]] = {}
        for name, value in form.form_values():
            self.values.setdefault(name, []).append(value or "")

    def request(self, fields: Fields) -> dict[str, Any]:
        """Return the arguments for httpx, with these fields changed. The form must have each of them."""
        assert fields.keys() <= self.names, f"the form has only {sorted(self.names)}"
        values, files = dict(self.values), []
        for name, value in fields.items():
            given = value if isinstance(value, list) else [value]
            if given and isinstance(given[0], tuple):
                files += [(name, file) for file in given]
            else:
                values[name] = ["true" if one is True else one for one in given if one is not False]
        return {"url": self.action, "data": values, "files": files or None}
