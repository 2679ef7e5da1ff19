"""The letters to the respondent in a case: the notice of investigation (调查通知书) and the decisions (决定书).

Each belongs to a docket entry, and shows the case as it was then. It uses only the kinds of entry that the respondent
can read, so an officer's copy can be handed over as it is.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import date

from services.portal.client.lookups import Convention, MemberName
from services.portal.client.violation_cases import Allegation, CaseEntry, Finding, Standing
from services.portal.documents.model import Block, Document, Link, Paragraph
from services.portal.documents.office import (
    Office,
    enclosures,
    salutation,
    sections,
    sub_numbered,
    title_of,
    written,
)
from services.portal.web.citations import Charge
from services.portal.web.i18n import _, _l, localized, pgettext

TITLES = {
    "service": _l("Notice of investigation"),
    "decision": _l("Decision on the case"),
    "reconsideration": _l("Decision on reconsideration"),
}
"""The actions that issue a letter, with its title."""


@dataclass(frozen=True)
class CaseLetter:
    """What a letter is made from. ``docket`` ends with the letter's own entry, and ``site`` is the portal's address."""

    office: Office
    convention: Convention | None
    reference: str
    respondent: MemberName
    docket: Sequence[CaseEntry]
    charges: Sequence[Charge]
    standing: Standing
    site: str

    @property
    def entry(self) -> CaseEntry:
        return self.docket[-1]

    def document(self) -> Document:
        entry = self.entry
        body = self._investigation() if entry.action == "service" else self._decision()
        number = entry.details.document_number or _("Case %(reference)s", reference=self.reference)
        files = [
            Link(f.title, f"/files/documents/{f.id}") for f in entry.documents if not f.erased_at
        ]
        letter = self.office.letter(str(TITLES[entry.action]), entry.entered_at, body, number)
        return replace(letter, enclosures=enclosures(files))

    def _last(self, *actions: str) -> CaseEntry | None:
        return next((one for one in reversed(self.docket[:-1]) if one.action in actions), None)

    # The notice of investigation

    def _investigation(self) -> Iterator[Block]:
        yield salutation(localized(self.respondent.name))
        yield Paragraph(
            _(
                "The association is investigating whether your organization has breached the %(convention)s "
                "(case %(reference)s). No decision has been made.",
                convention=title_of(self.convention),
                reference=self.reference,
            )
        )
        if earlier := self._last("service"):
            day = self.office.day(earlier.entered_at)
            yield Paragraph(_("This notice replaces the one issued on %(date)s.", date=day))
        yield from sections(
            (pgettext("document", "Allegations"), list(self._facts())),
            (pgettext("document", "Provisions concerned"), self._provisions()),
            (pgettext("document", "Your response"), [*written(self.entry.text), *self._deadline()]),
            (pgettext("document", "Your rights"), list(self._rights())),
        )

    def _deadline(self) -> Iterator[Paragraph]:
        if due_on := self.standing.due_on:
            yield Paragraph(
                _(
                    "Please submit your response and evidence by %(date)s. To do so, sign in at %(site)s and open "
                    "the case. If you do not respond, the investigation continues.",
                    date=self.office.day(due_on),
                    site=self.site,
                )
            )
        yield from self.office.contact_details()

    @staticmethod
    def _rights() -> Iterator[Paragraph]:
        yield Paragraph(
            _(
                "You have the right to be heard. You can respond to the allegations, submit evidence, and comment on "
                "the findings before a decision is made."
            )
        )
        yield Paragraph(
            _("You can ask for more time, and object to an officer who has a conflict of interest.")
        )

    # The parts that all letters have

    def _facts(self) -> Iterator[Paragraph]:
        for number, charge in enumerate(self.charges, start=1):
            article = localized(charge.provision.citation.label)
            line = _(
                "Period: %(period)s. Provision: %(article)s.",
                period=self._period(charge.allegation),
                article=article,
            )
            yield Paragraph(sub_numbered(number, line) if len(self.charges) > 1 else line)
            yield from written(charge.allegation.facts)
            if finding := charge.finding:
                yield Paragraph(_verdict(finding, article))
                # An annulment clears the member, but the findings keep the reasons that were set aside.
                is_annulled = any(one.details.outcome == "annulled" for one in self.docket)
                yield from written(finding.reasons if finding.breach or not is_annulled else "")

    def _period(self, allegation: Allegation) -> str:
        first, last = self.office.day(allegation.from_on), self.office.day(allegation.to_on)
        return first if first == last else _("%(first)s to %(last)s", first=first, last=last)

    def _provisions(self) -> list[Paragraph]:
        cited = {
            (c.provision.citation.id, c.provision.citation.version): c.provision
            for c in self.charges
        }
        quoted = (
            self.office.quotation(one.citation, is_amended=one.is_amended) for one in cited.values()
        )
        return [paragraph for quotation in quoted for paragraph in quotation]

    # The decisions

    def _decision(self) -> Iterator[Block]:
        review = self._review_request()
        ruling = _("Appeal decision") if review else pgettext("document", "Decision")
        yield Paragraph(_("Respondent: %(name)s", name=localized(self.respondent.name)))
        yield Paragraph(_("Unified social credit code: %(code)s", code=self.respondent.identifier))
        yield from self._background(review)
        yield from sections(
            (pgettext("document", "Facts and findings"), list(self._facts())),
            (pgettext("document", "The respondent’s statement"), self._statements(review)),
            (pgettext("document", "Reasons"), written(self.entry.text)),
            (pgettext("document", "Provisions applied"), self._provisions()),
            (ruling, list(self._ruling())),
            (pgettext("document", "Appeal"), [self._appeal()]),
        )

    def _review_request(self) -> CaseEntry | None:
        """Return the appeal or the reopening that began this review."""
        ruling = self._last("decision", "discontinuance", "reconsideration")
        later = self.docket[self.docket.index(ruling) :] if ruling else []
        return next((one for one in later if one.action == "reconsideration-request"), None)

    def _background(self, review: CaseEntry | None) -> Iterator[Paragraph]:
        service, ruling = (
            self._last("service"),
            self._last("decision", "discontinuance", "reconsideration"),
        )
        yield Paragraph(
            _(
                "The association has investigated whether the respondent breached the %(convention)s "
                "(case %(reference)s). The allegations were served on %(date)s.",
                convention=title_of(self.convention),
                reference=self.reference,
                date=self.office.day((service or self.entry).entered_at),
            )
        )
        if review and ruling:
            decided, day = self.office.day(ruling.entered_at), self.office.day(review.entered_at)
            if number := ruling.details.document_number:
                line = _(
                    "The case was decided on %(date)s (%(number)s).", date=decided, number=number
                )
            else:
                line = _("The case was decided on %(date)s.", date=decided)
            yield Paragraph(line)
            if review.details.reopens:
                yield Paragraph(
                    _("The association reopened it on %(date)s, for these reasons:", date=day)
                )
                yield from written(review.text)
            else:
                yield Paragraph(_("The respondent appealed on %(date)s.", date=day))

    def _statements(self, review: CaseEntry | None) -> list[Paragraph]:
        """Quote all that the respondent has submitted, or in a review all since it began."""
        paragraphs = []
        for one in self.docket[self.docket.index(review) if review else 0 :]:
            if one.member_id and one.action in ("response", "reconsideration-request"):
                day = self.office.day(one.entered_at)
                paragraphs += written(
                    _("On %(date)s, the respondent stated: “%(text)s”", date=day, text=one.text)
                )
        return paragraphs or [Paragraph(_("The respondent submitted no statement."))]

    def _ruling(self) -> Iterator[Paragraph]:
        details, measure = self.entry.details, self.standing.measure
        outcomes = {
            "confirmed": _("The earlier decision is upheld."),
            "replaced": _("The earlier decision is changed."),
            "annulled": _("The earlier decision is set aside."),
        }
        if details.outcome in outcomes:
            yield Paragraph(outcomes[details.outcome])
        yield Paragraph(self._measure(measure, details.effective_on))
        if details.readmitted_from:
            day = self.office.day(details.readmitted_from)
            yield Paragraph(_("The organization is readmitted from %(date)s.", date=day))
        elif details.cancellation:
            yield Paragraph(
                _("The cancellation is lifted, and the membership counts as uninterrupted.")
            )

    def _measure(self, measure: str | None, effective_on: date | None) -> str:
        if measure == "circular":
            return _("The respondent is reprimanded in an internal circular to all members.")
        if measure == "cancellation" and effective_on:
            day = self.office.day(effective_on)
            return _(
                "The respondent’s membership is cancelled with effect from %(date)s.", date=day
            )
        if measure == "cancellation":
            return _("The respondent’s membership is cancelled.")
        if any(one.breach and one.verified for one in self.standing.findings):
            return _("The respondent breached the convention. No sanction is imposed.")
        return _("No breach of the convention was found. No sanction is imposed.")

    def _appeal(self) -> Paragraph:
        if self.standing.due_on is None:
            return Paragraph(_("There is no further appeal against this decision."))
        return Paragraph(
            _(
                "The respondent can appeal against this decision until %(date)s. To do so, sign in at %(site)s, open "
                "the case and choose “Appeal against the decision”. An officer who has had no part in the case "
                "decides the appeal. An appeal does not suspend the decision, except for a cancellation of membership "
                "that has not yet taken effect.",
                date=self.office.day(self.standing.due_on),
                site=self.site,
            )
        )


def _verdict(finding: Finding, article: str) -> str:
    return {
        "harmful": _(
            "The association finds a breach of %(article)s, with adverse effects.", article=article
        ),
        "harmless": _(
            "The association finds a breach of %(article)s, without adverse effects.",
            article=article,
        ),
        "unproven": _(
            "The association finds that a breach of %(article)s has not been proven.",
            article=article,
        ),
        "no_breach": _("The association finds no breach of %(article)s.", article=article),
    }[finding.verdict]
