"""A bulletin of membership changes (成员变动公告), or its correction (Art. 28)."""

from collections.abc import Iterator, Sequence

from services.portal.client.membership.bulletins import IssuedBulletin, Movement
from services.portal.client.models import Text
from services.portal.documents.model import Annotations, Document
from services.portal.documents.notes import Note, annotate
from services.portal.documents.office import (
    IssuingOffice,
    closing_formula,
    sections,
    text_paragraphs,
)
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, localized, pgettext
from shared.kernel.letter_text import DocumentBlock, Paragraph, Table


def bulletin_document(office: IssuingOffice, bulletin: IssuedBulletin) -> Document:
    title = _("Announcement of membership changes")
    if bulletin.erratum_of:
        title = _("Correction of membership changes No. %(number)s", number=bulletin.erratum_of)

    number = _("No. %(number)s", number=bulletin.number)
    return office.official(title, bulletin.published_at, _body(office, bulletin), number)


def bulletin_annotations(formats: Formats, errata: Sequence[IssuedBulletin]) -> Annotations:
    """Quote the errata to a bulletin."""
    notes = [
        Note(
            erratum.published_at,
            _(
                "Correction No. %(number)s: %(text)s",
                number=erratum.number,
                text=localized(erratum.correction or Text()),
            ),
        )
        for erratum in errata
    ]

    numbers = _(", ").join(str(erratum.number) for erratum in errata)
    remark = _("Corrected in No. %(number)s", number=numbers) if errata else ""
    return annotate(formats, notes, remark=remark)


def _body(office: IssuingOffice, bulletin: IssuedBulletin) -> Iterator[DocumentBlock]:
    """Yield the introduction, a table for each kind of change, and the number of members."""
    first_day = office.day(bulletin.from_day)
    last_day = office.day(bulletin.to_day)
    if bulletin.correction:
        yield from text_paragraphs(bulletin.correction)
    elif bulletin.movements:
        yield Paragraph(
            _(
                "The membership changed as follows from %(first)s to %(last)s.",
                first=first_day,
                last=last_day,
            )
        )
    else:
        yield Paragraph(
            _(
                "No member joined, left or changed its name from %(first)s to %(last)s.",
                first=first_day,
                last=last_day,
            )
        )

    yield from sections(
        (pgettext("bulletin", "Joined"), _table(office, bulletin, "joined")),
        (pgettext("bulletin", "Left"), _table(office, bulletin, "ceased")),
        (pgettext("bulletin", "Renamed"), _table(office, bulletin, "renamed")),
        (pgettext("bulletin", "Names corrected"), _table(office, bulletin, "corrected")),
    )

    if any(movement.is_late for movement in bulletin.movements):
        yield Paragraph(_("Changes with an earlier date were recorded in this period."))
    count = bulletin.members_count
    yield Paragraph(_("Number of members on %(date)s: %(count)s.", date=last_day, count=count))
    yield from closing_formula("特此公告。")


def _table(office: IssuingOffice, bulletin: IssuedBulletin, section: str) -> list[Table]:
    """Return the table of one section's changes, or an empty list if it has none."""
    movements = [movement for movement in bulletin.movements if movement.section == section]
    rows = [
        (str(number), _name_of(movement), office.day(movement.on))
        for number, movement in enumerate(movements, start=1)
    ]
    headings = (
        pgettext("row", "No."),
        pgettext("register", "Organization"),
        pgettext("report", "Day"),
    )
    return [Table(rows, headings, is_list=True)] if rows else []


def _name_of(movement: Movement) -> str:
    """Return the member's name, with any former name on a second line."""
    name = localized(movement.name)
    former = movement.former_name
    if not (former.zh or former.en):
        return name
    if movement.is_name_correction:
        return f"{name}\n{_('Previously recorded as %(name)s', name=localized(former))}"
    return f"{name}\n{_('Formerly %(name)s', name=localized(former))}"
