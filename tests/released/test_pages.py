"""The released addresses of pages, forms and downloads still lead somewhere, and exports keep their columns."""

import csv
import io
import re

import pytest
import yaml

from services.portal.views.downloads.cells import SheetWriter
from services.portal.views.downloads.columns import SHEETS
from services.portal.web import manual
from services.portal.web.released_addresses import form_path
from tests.released.surface import FOLDER
from tests.support.pages.portal_routes import address_of
from tests.support.postgres import ZONE

RELEASED = [
    yaml.safe_load(path.read_text(encoding="utf-8")) for path in sorted(FOLDER.glob("*/pages.yaml"))
]


def recorded(kind):
    return sorted({one for release in RELEASED for one in release[kind]})


def has_route(path):
    """A route counts only if it has no placeholder where ``path`` has a word: ``/members/{id}`` matches anything."""
    if path in manual.chapters("en"):
        return True
    route = address_of(re.sub(r"{\w+}", "PLACEHOLDER", path))
    return bool(route and "GET" in route.methods and route.path.count("{") <= path.count("{"))


def test_each_page_and_download_has_a_route():
    assert [path for path in recorded("pages") + recorded("downloads") if not has_route(path)] == []


def test_each_form_address_leads_to_a_form():
    def target(address):
        page, _, do = address.replace("{id}", "ID").partition("?do=")
        return "/" + form_path(page[1:], do).replace("ID", "{id}")

    assert [one for one in recorded("forms") if not has_route(target(one))] == []


@pytest.mark.parametrize("language", ["zh", "en"])
def test_each_export_keeps_its_headings_in_their_order(language):
    """A new column can only follow them."""
    for release in RELEASED:
        for path, headings in release["sheets"].items():
            writer = SheetWriter(path, language, ZONE, {})
            written = writer.write(SHEETS[path].fields.split(), [], "csv").decode("utf-8-sig")
            (first_row,) = csv.reader(io.StringIO(written))

            released = headings[language].split("|")
            assert first_row[: len(released)] == released, path
