"""The announcement (公告) with which an amendment is promulgated."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date, datetime
from itertools import pairwise

from services.portal.client.amendments.convention import DatedVersion
from services.portal.client.amendments.proposals import Proposal
from services.portal.client.amendments.redlines import ProvisionRedline
from services.portal.client.lookups import Convention, Rulebook
from services.portal.client.models import Text
from services.portal.documents.model import Annotations, Document
from services.portal.documents.notes import Note, annotate
from services.portal.documents.office import (
    IssuingOffice,
    closing_formula,
    quoted,
    sections,
    sub_numbered,
    text_paragraphs,
    title_of,
)
from services.portal.web.citations import full_labels
from services.portal.web.formats import Formats
from services.portal.web.i18n import _, localized, pgettext
from services.portal.web.rules import describe_rule, rule_name
from shared.kernel.letter_text import DocumentBlock, Paragraph


@dataclass(frozen=True)
class Promulgation:
    """The announcement of an adopted amendment, with the data that it is made from.

    ``convention`` is the version that the amendment created, and ``changes`` compares it with the one before.
    """

    office: IssuingOffice
    proposal: Proposal
    convention: Convention
    changes: Sequence[ProvisionRedline]
    promulgated_at: datetime
    in_force_on: date
    earlier_rules: Rulebook

    def document(self) -> Document:
        """Build the announcement: what changes, how it was adopted, and when it takes effect."""
        convention = title_of(self.convention)
        office = self.office
        opening = _(
            "The amendment %(title)s to the %(convention)s has been adopted, and is hereby published.",
            title=quoted(localized(self.proposal.title)),
            convention=convention,
        )

        version = self.convention.version.version
        effect = [
            Paragraph(
                _("The amendment takes effect on %(date)s.", date=office.day(self.in_force_on))
            ),
            Paragraph(
                _("The amended text is version %(version)s of the convention.", version=version)
            ),
        ]

        body: list[DocumentBlock] = [Paragraph(opening)]
        body += sections(
            (pgettext("document", "Changes"), list(self._changes())),
            (pgettext("document", "Adoption"), [Paragraph(self._adoption())]),
            (pgettext("document", "Effective date"), effect),
        )
        body += closing_formula("特此公告。")

        title = _("Announcement of an amendment to the %(convention)s", convention=convention)
        number = self.proposal.document_number or ""
        return replace(
            office.official(title, self.promulgated_at, body, number),
            letterhead=pgettext("letterhead of an announcement", "%(name)s", name=office.name),
            imprint=None,
        )

    def _changes(self) -> Iterator[Paragraph]:
        """Describe each changed provision and rule. The parts of a repealed provision are not listed separately."""
        labels = full_labels(self.convention.provisions)
        texts = {provision.id: provision.texts for provision in self.convention.provisions}
        parents = {provision.id: provision.parent for provision in self.convention.provisions}
        repealed = {change.id for change in self.changes if change.difference == "repealed"}
        lines = [
            _describe_change(
                change, labels.get(change.id, change.label), texts.get(change.id, Text())
            )
            for change in self.changes
            if parents.get(change.id) not in repealed
        ]

        # A proposal must restate every rule of an article that it amends, even if the value stays.
        old_values = {
            rule.key: describe_rule(rule.key, rule.value) for rule in self.earlier_rules.entries
        }
        new_values = {
            rule.key: describe_rule(rule.key, rule.value) for rule in self.proposal.rule_changes
        }
        lines += [
            _("The rule “%(name)s” is set to: %(value)s.", name=rule_name(key), value=value)
            for key, value in new_values.items()
            if value != old_values.get(key)
        ]

        for number, line in enumerate(lines, start=1):
            yield from text_paragraphs(sub_numbered(number, line) if len(lines) > 1 else line)

    def _adoption(self) -> str:
        """State how the amendment was adopted: by ballot, by a meeting, or as the correction of a misprint."""
        tally = self.proposal.tally
        if tally and self.proposal.has_ballot and self.proposal.closes_at:
            return _(
                "Voting ended on %(date)s. Of the %(units)s members entitled to vote, %(consenting)s voted for the "
                "amendment, %(against)s voted against it and %(abstaining)s abstained. It needed %(needed)s votes in "
                "favour.",
                date=self.office.formats.last_day(self.proposal.closes_at),
                **tally.model_dump(),
            )

        without_ballot = self.proposal.without_ballot
        if without_ballot and without_ballot.meeting:
            meeting = without_ballot.meeting
            return _(
                "A meeting adopted the amendment on %(date)s. Of the %(units)s members, %(consenting)s voted for it, "
                "%(against)s voted against it and %(abstaining)s abstained.",
                date=self.office.day(meeting.held_on),
                **meeting.model_dump(),
            )

        return _(
            "The amendment corrects a misprint, and was adopted without a ballot. Objections from members: %(count)s.",
            count=without_ballot.objections if without_ballot else 0,
        )


def promulgation_annotations(formats: Formats, versions: Sequence[DatedVersion]) -> Annotations:
    """Note each later publication of an amendment. ``versions`` are those that were published for it, oldest first."""
    notes = [
        Note(
            later.promulgated_at,
            _(
                "Another amendment takes effect sooner. So this amendment is part of version %(later)s of the "
                "convention, and version %(earlier)s never takes effect.",
                later=later.version,
                earlier=earlier.version,
            ),
        )
        for earlier, later in pairwise(versions)
    ]
    return annotate(formats, notes)


def _describe_change(change: ProvisionRedline, label: Text, text: Text) -> str:
    """Describe the change of one provision. A translation that lacks the change is not quoted."""
    article = localized(label)
    new_text = localized(Text(zh=text.zh) if change.is_translation_older else text)
    if change.difference == "repealed":
        return _("%(article)s is repealed.", article=article)
    if change.difference == "inserted":
        return _("%(article)s is added: “%(text)s”", article=article, text=new_text)
    return _("%(article)s is amended to read: “%(text)s”", article=article, text=new_text)
