"""The workbook of personal data. Its columns are a file format."""

from collections.abc import Sequence

from services.portal.client.personal_data import PersonalDataRecord
from services.portal.views.joining.files import heading
from services.portal.views.personal_data.places import PlaceEntry, distinct, entry_of
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, localized
from shared.http.responses.spreadsheet import as_workbook

PLACE_COLUMNS = ("place", "member", "data", "retention")


def places_workbook(places: Sequence[PersonalDataRecord], outcome: str, formats: Formats) -> bytes:
    """Build a workbook with a row for each place. ``outcome`` is the text for data that is not retained."""
    rows = [_place_row(entry_of(place, formats), outcome) for place in distinct(places)]
    note = [_("Deleted data stays in earlier backups until they expire, usually after a month.")]
    table = [heading(column) for column in PLACE_COLUMNS], [*rows, note]
    return as_workbook({heading("place"): table}, wide=len(PLACE_COLUMNS), width=60)


def _place_row(entry: PlaceEntry, outcome: str) -> list[str]:
    values = (_("%(label)s: %(value)s", label=label, value=text) for label, text in entry.values)
    return [
        str(entry.title),
        localized(entry.member),
        "; ".join(values),
        entry.retention or outcome,
    ]
