"""Describes the places where personal data is stored, for a page and for a workbook."""

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime

from services.portal.client.models import Text
from services.portal.client.personal_data import PersonalDataRecord
from services.portal.views.personal_data.activity import value_label
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, _l, _lp, localized

COUNTED = ("act", "matter")
"""The kinds of place for which a page shows only a number, because there can be thousands."""

INSTANTS = ("at", "valid_from", "valid_until", "read_at", "acknowledged_at")

PLACES = {
    "account": _l("The account in the register, in votes, in cases and in the audit log"),
    "act": _l("Actions taken with this account"),
    "application": _l("Personal data in an application"),
    "backup": _l("Backups"),
    "contact": _l("An organization’s contact details"),
    "elsewhere": _l("Actions in cases and ballots, and messages received"),
    "founding": _l("The list of founding members"),
    "free_text": _l(
        "Free text and files in cases, questions, replies, reasons and the office’s own columns "
        "(not searched or deleted, although they may name the person)"
    ),
    "invitation": _l("The name or e-mail address in an invitation"),
    "legal_representative": _l("A legal representative’s name in the register"),
    "letter": _l("E-mails from the association, if any"),
    "mandate": _l("A representative’s name"),
    "matter": _l("Participation in cases and disputes"),
    "officer": _l("The staff record, including its copy in the sign-in service"),
    "sender": _l("The name and address of a complainant who wrote or phoned (not searched)"),
    "unread_message": _l("Internal messages that could not be processed (not searched)"),
    "webhook": _l("The account that set the address of a webhook or group chat"),
}
FIELDS = {
    "account": _lp("personal data", "Account"),
    "acknowledged_at": _lp("personal data", "Receipt confirmed"),
    "action": _lp("personal data", "Action"),
    "at": _lp("personal data", "Time"),
    "capacity": _lp("personal data", "Role"),
    "contact_email": _lp("personal data", "Contact e-mail"),
    "contact_person": _lp("personal data", "Contact person"),
    "contact_phone": _lp("personal data", "Contact phone"),
    "documents": _lp("personal data", "Documents"),
    "email": _lp("personal data", "E-mail"),
    "id": _lp("personal data", "Reference"),
    "legal_representative": _lp("personal data", "Legal representative"),
    "name": _lp("personal data", "Name"),
    "operation": _lp("personal data", "Action"),
    "read_at": _lp("personal data", "Read"),
    "reason": _l("Reason"),
    "remark": _lp("personal data", "Note"),
    "role": _lp("personal data", "Role"),
    "sha256": _lp("personal data", "File checksum"),
    "title": _lp("personal data", "Subject"),
    "valid_from": _lp("personal data", "Valid from"),
    "valid_until": _lp("personal data", "Valid until"),
}


@dataclass(frozen=True)
class PlaceEntry:
    """The description of a place that holds personal data.

    ``retention`` is empty if the data can be deleted. ``count`` is set for counted places.
    """

    title: str
    member: Text
    values: list[tuple[str, str]]
    retention: str
    count: int = 0


def place_entries(places: Sequence[PersonalDataRecord], formats: Formats) -> list[PlaceEntry]:
    """Describe ``places`` for the macro ``place_list``. The data that can be deleted comes first."""
    # A place is a record that holds personal data, and ``place.place`` is its kind. Some kinds are only counted.
    listed = [place for place in distinct(places) if place.place not in COUNTED]
    entries = [
        entry_of(place, formats)
        for place in sorted(listed, key=lambda place: bool(place.kept_because))
    ]

    counts = Counter(place.place for place in places)
    last_of_kind = {place.place: place for place in places if place.place in COUNTED}
    for kind, place in last_of_kind.items():
        entries.append(
            PlaceEntry(
                title=PLACES[kind],
                member=Text(),
                values=[],
                retention=_retention(place, formats),
                count=counts[kind],
            )
        )
    return entries


def entry_of(place: PersonalDataRecord, formats: Formats) -> PlaceEntry:
    values = [
        (
            FIELDS.get(name, name),
            formats.moment(datetime.fromisoformat(text))
            if name in INSTANTS
            else value_label(name, text),
        )
        for name, text in place.data.items()
    ]
    title = PLACES.get(place.place, place.place)
    if place.fields and not values:
        fields = _(", ").join(str(FIELDS.get(name, name)) for name in place.fields)
        title = _("%(label)s: %(value)s", label=title, value=fields)
    return PlaceEntry(title, place.name, values, _retention(place, formats))


def distinct(places: Sequence[PersonalDataRecord]) -> list[PersonalDataRecord]:
    """Leave out the places without data whose description would repeat that of another."""
    seen = {_description(place) for place in places if place.data}
    distinct_places = []
    for place in places:
        if place.data or _description(place) not in seen:
            seen.add(_description(place))
            distinct_places.append(place)
    return distinct_places


def _description(place: PersonalDataRecord) -> tuple[object, ...]:
    return place.place, place.legal_name_zh, place.kept_because, place.kept_until, *place.fields


def _retention(place: PersonalDataRecord, formats: Formats) -> str:
    """Explain why and until when the data is retained. The text is empty if it can be deleted."""
    if not place.kept_because:
        return ""

    reason = localized(Text.model_validate(place.explanation or {}))
    if place.kept_until:
        until = formats.day(place.kept_until)
        return _("Retained until %(date)s. %(reason)s", date=until, reason=reason)
    return reason or _("Retained")
