"""The released addresses of pages and downloads still lead somewhere, and exports keep their columns."""

import csv
import io
import re

from services.portal.views.downloads.cells import SheetWriter
from services.portal.views.downloads.columns import SHEETS
from services.portal.web import manual
from tests.released.accepted import assert_accepted
from tests.released.columns import moved_columns
from tests.released.newest import recorded
from tests.support.pages.portal_routes import address_of
from tests.support.postgres import ZONE


def has_route(path):
    """A route counts only if it has no placeholder where ``path`` has a word: ``/members/{id}`` matches anything."""
    if path in manual.chapters("en"):
        return True
    route = address_of(re.sub(r"{\w+}", "PLACEHOLDER", path))
    return bool(route and "GET" in route.methods and route.path.count("{") <= path.count("{"))


def lost_addresses(paths):
    return [f"{path} is gone" for path in paths if not has_route(path)]


def headings_of(path, language):
    if path not in SHEETS:
        return []
    written = SheetWriter(path, language, ZONE, {}).write(SHEETS[path].fields.split(), [], "csv")
    (first_row,) = csv.reader(io.StringIO(written.decode("utf-8-sig")))
    return first_row


def test_each_page_and_download_has_a_route():
    released = recorded("pages.yaml")
    assert_accepted("pages", lost_addresses(released["pages"] + released["downloads"]))


def test_a_removed_page_is_detected_also_if_a_placeholder_matches_it():
    paths = ["/members", "/members/former", "/wishes"]
    assert lost_addresses(paths) == ["/members/former is gone", "/wishes is gone"]


def test_each_export_keeps_its_headings_in_their_order():
    found = [
        difference
        for path, languages in recorded("pages.yaml")["sheets"].items()
        for language, headings in languages.items()
        for difference in moved_columns(
            f"{path} ({language})", headings.split("|"), headings_of(path, language)
        )
    ]
    assert_accepted("exports", found)
