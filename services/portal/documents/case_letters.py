"""The letters to the respondent in a case: the notices (调查通知书, 调查结论告知书) and the decisions (决定书).

Each belongs to a docket entry, and shows the case as it was then. It uses only the kinds of entry that the respondent
can read, so an officer's copy can be handed over as it is.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from itertools import takewhile

from services.portal.client.cases.postings import Posting
from services.portal.client.cases.violation_cases import (
    Allegation,
    CaseEntry,
    Finding,
    MergedStatement,
    Standing,
)
from services.portal.client.lookups import Convention, Party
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
from services.portal.documents.postal_service import extension_note, posting_record
from services.portal.web.citations import Applied, Charge
from services.portal.web.i18n import _, _l, localized, pgettext
from shared.kernel.ids import short_id

TITLES = {
    "service": _l("Notice of investigation"),
    "findings": _l("Notice of findings"),
    "decision": _l("Decision on the case"),
    "reconsideration": _l("Decision on reconsideration"),
}
"""The actions that issue a letter, with its title."""

POSTAL_TITLES = TITLES | {
    "reconsideration-request": _l("Notice of reopening"),
    "reminder": _l("Notice of a letter entered in error"),
}
"""A member that is reached by post also gets a letter if its case is reopened, or a recorded letter is marked."""


@dataclass(frozen=True)
class CaseLetter:
    """What a letter is made from.

    Attributes:
        respondent: The organization whose conduct the case is about.
        successor: The member that responds for it, if it had been merged into one at the time.
        names: The names of all organizations that have responded, by id.
        docket: The entries up to and including the letter's own.
        later: The entries after it.
        basis: The provision that allows sanctions, if the convention has one.
        postings: The papers that go by post, by the number of their entry.
        address: The lines of the postal address, if this letter goes by post.
        merged_statements: The statements from merged cases that a decision quotes.
    """

    office: Office
    convention: Convention | None
    reference: str
    respondent: Party
    successor: Party | None
    names: Mapping[str, str]
    docket: Sequence[CaseEntry]
    later: Sequence[CaseEntry]
    charges: Sequence[Charge]
    standing: Standing
    basis: Applied | None
    postings: Mapping[int, Posting]
    address: Sequence[str]
    merged_statements: Sequence[MergedStatement]

    @property
    def entry(self) -> CaseEntry:
        return self.docket[-1]

    @property
    def _addressee(self) -> str:
        return localized((self.successor or self.respondent).name)

    @property
    def _goes_by_post(self) -> bool:
        return self.entry.number in self.postings

    def document(self) -> Document:
        entry = self.entry
        notices = {
            "service": self._investigation,
            "findings": self._findings,
            "reconsideration-request": self._reopening,
            "reminder": self._error_mark,
        }
        body = notices.get(entry.action, self._decision)()
        number = entry.details.document_number or _("Case %(reference)s", reference=self.reference)
        files = [
            Link(f.title, f"/files/documents/{f.id}") for f in entry.documents if not f.erased_at
        ]
        letter = self.office.letter(
            str(POSTAL_TITLES[entry.action]), entry.entered_at, body, number
        )
        return replace(
            letter,
            enclosures=enclosures(files),
            remark=self._remark(),
            address=[*self.address, self._addressee] if self.address else (),
            note=extension_note(self.office, entry, self.later) if self._goes_by_post else "",
        )

    def _remark(self) -> str:
        """Mark a letter that no longer applies."""
        actions = {one.action for one in self.later}
        if self.entry.details.reopens or self.entry.details.letter_in_error:
            return ""
        if self.entry.action not in ("service", "findings"):
            is_changed = any(one.details.outcome in ("replaced", "annulled") for one in self.later)
            return _("Changed or set aside by a later decision") if is_changed else ""
        if actions & {"service", self.entry.action}:
            return _("Replaced by a later notice")
        if "joining" in actions:
            return _("This case has been merged into another")
        return _("This case has been discontinued") if "discontinuance" in actions else ""

    def _succession(self) -> Iterator[Paragraph]:
        if self.successor:
            yield Paragraph(
                _(
                    "The case concerns the conduct of %(name)s, which has been merged into %(successor)s and is "
                    "represented by it.",
                    name=localized(self.respondent.name),
                    successor=localized(self.successor.name),
                )
            )

    def _last(self, *actions: str) -> CaseEntry | None:
        return next((one for one in reversed(self.docket[:-1]) if one.action in actions), None)

    # The notice of investigation

    def _investigation(self) -> Iterator[Block]:
        yield salutation(self._addressee)
        yield from self._succession()
        yield Paragraph(
            _(
                "The association is investigating whether %(name)s has breached the %(convention)s "
                "(case %(reference)s). No decision has been made.",
                name=localized(self.respondent.name)
                if self.successor
                else pgettext("in a sentence", "your organization"),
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
        due_on = self.standing.due_on
        if due_on and self._goes_by_post:
            yield Paragraph(
                _(
                    "Please send us your statement and evidence in writing. Your letter must arrive by %(date)s. If "
                    "you do not respond, the case continues.",
                    date=self.office.day(due_on),
                )
            )
        elif due_on and self.entry.action == "findings":
            yield self.office.with_site(
                _(
                    "You can comment on these findings until %(date)s. To do so, sign in at %(site)s and open the "
                    "case. If you do not respond, the case continues.",
                    date=self.office.day(due_on),
                    site=self.office.site,
                )
            )
        elif due_on:
            yield self.office.with_site(
                _(
                    "Please submit your response and evidence by %(date)s. To do so, sign in at %(site)s and open "
                    "the case. If you do not respond, the investigation continues.",
                    date=self.office.day(due_on),
                    site=self.office.site,
                )
            )
        yield from self._by_post()

    def _by_post(self) -> Iterator[Paragraph]:
        if (
            self.standing.due_on
            and self.office.association.office_address
            and not self._goes_by_post
        ):
            yield Paragraph(_("You can also write to us. Your letter must arrive by that date."))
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

    # The notices of findings, of a reopening and of a letter entered in error

    def _findings(self) -> Iterator[Block]:
        yield salutation(self._addressee)
        yield from self._succession()
        yield Paragraph(
            _(
                "The investigation in case %(reference)s under the %(convention)s has led to the findings below. No "
                "decision has been made. A different officer will decide the case.",
                convention=title_of(self.convention),
                reference=self.reference,
            )
        )

        proposals = {
            "circular": _(
                "The investigator proposes a reprimand in an internal circular to all members."
            ),
            "cancellation": _("The investigator proposes to cancel the membership."),
        }
        proposal = proposals.get(
            self.entry.details.intended or "", _("The investigator proposes no sanction.")
        )
        yield from sections(
            (pgettext("document", "Facts and findings"), list(self._facts())),
            (_("Summary of the investigation"), written(self.entry.text)),
            (pgettext("document", "Provisions concerned"), self._provisions()),
            (_("Proposed sanction"), [Paragraph(proposal)]),
            (pgettext("document", "Your comments"), list(self._deadline())),
        )

    def _reopening(self) -> Iterator[Block]:
        yield salutation(self._addressee)
        yield from self._succession()
        yield Paragraph(
            _(
                "The association has reopened case %(reference)s. The decision stands until an officer who has had no "
                "part in the case reviews it. The outcome can be milder or harsher.",
                reference=self.reference,
            )
        )
        yield from sections(
            (pgettext("document", "Reasons for reopening"), written(self.entry.text)),
            (pgettext("document", "Facts and findings"), list(self._facts())),
            (pgettext("document", "Your comments"), list(self._deadline())),
        )

    def _error_mark(self) -> Iterator[Block]:
        yield salutation(self._addressee)
        yield Paragraph(
            _(
                "The letter received on %(date)s was entered in error, and no longer counts as the member’s statement.",
                date=self.office.day(
                    self.entry.details.letter_received_on or self.entry.entered_at
                ),
            )
        )
        yield Paragraph(_("If your organization did send it, contact the association at once."))

        review = self._review_request()
        if review and review.number == self.entry.details.letter_in_error:
            yield Paragraph(_("The review goes on, and the member can add its own grounds."))
        yield from self.office.contact_details()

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
                yield from written("" if self._is_set_aside(finding) else finding.reasons)

    def _is_set_aside(self, finding: Finding) -> bool:
        """An annulment clears the member, but a finding keeps its old reasons until it is rewritten."""
        for entry in reversed(self.docket):
            if any(one.allegation == finding.allegation for one in entry.details.findings):
                return False
            if entry.details.outcome == "annulled":
                return True
        return False

    def _period(self, allegation: Allegation) -> str:
        first = self.office.day(allegation.from_on)
        last = self.office.day(allegation.to_on)
        return first if first == last else _("%(first)s to %(last)s", first=first, last=last)

    def _provisions(self) -> list[Paragraph]:
        applied = [charge.provision for charge in self.charges]
        applied += [self.basis] if self.basis and self.standing.measure else []
        cited = {(one.citation.id, one.citation.version): one for one in applied}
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
        yield from self._succession()
        yield from self._background(review)
        yield from sections(
            (pgettext("document", "Facts and findings"), list(self._facts())),
            (pgettext("document", "The respondent’s statement"), self._statements()),
            (pgettext("document", "Reasons"), written(self.entry.text)),
            (pgettext("document", "Provisions applied"), self._provisions()),
            (ruling, list(self._ruling())),
            (pgettext("document", "Appeal"), list(self._appeal())),
        )

    def _review_request(self) -> CaseEntry | None:
        """Return the appeal or the reopening that began this review."""
        ruling = self._last("decision", "discontinuance", "reconsideration")
        later = self.docket[self.docket.index(ruling) :] if ruling else []
        return next((one for one in later if one.action == "reconsideration-request"), None)

    def _postings(self) -> Iterator[Paragraph]:
        for paper in self.docket[:-1]:
            if posting := self.postings.get(paper.number):
                title = str(POSTAL_TITLES[paper.action])
                yield posting_record(self.office, title, paper, posting, self.entry)

    def _introduction(self) -> Paragraph:
        service = self._last("service") or self.entry
        if service.number in self.postings:
            return Paragraph(
                _(
                    "The association has investigated whether the respondent breached the %(convention)s "
                    "(case %(reference)s).",
                    convention=title_of(self.convention),
                    reference=self.reference,
                )
            )
        return Paragraph(
            _(
                "The association has investigated whether the respondent breached the %(convention)s "
                "(case %(reference)s). The allegations were served on %(date)s.",
                convention=title_of(self.convention),
                reference=self.reference,
                date=self.office.day(service.entered_at),
            )
        )

    def _background(self, review: CaseEntry | None) -> Iterator[Paragraph]:
        yield self._introduction()
        yield from self._postings()

        ruling = self._last("decision", "discontinuance", "reconsideration")
        if review and ruling:
            decided = self.office.day(ruling.entered_at)
            day = self.office.day(review.entered_at)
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
            elif review.details.marked_at:
                yield Paragraph(
                    _(
                        "The review began on %(date)s, when a letter was recorded as an appeal.",
                        date=day,
                    )
                )
            else:
                day = self.office.day(review.details.received_on or review.entered_at)
                yield Paragraph(_("The respondent appealed on %(date)s.", date=day))

    def _statements(self) -> list[Paragraph]:
        """Quote all that the respondent has submitted, and mention the hearings."""
        paragraphs = []
        for one in self.docket:
            day = self.office.day(one.entered_at)
            is_statement = one.member_id and one.action in ("response", "reconsideration-request")
            if is_statement or one.details.marked_at:
                paragraphs += written(self._quotation(one))
            elif one.action == "session":
                paragraphs.append(
                    Paragraph(
                        _("The minutes of a hearing or interview were filed on %(date)s.", date=day)
                    )
                )
        paragraphs += self._merged_quotations()
        return paragraphs or [
            Paragraph(_("The respondent submitted no written statement in this case."))
        ]

    def _merged_quotations(self) -> Iterator[Paragraph]:
        for case_id in self.entry.details.merged_cases:
            yield Paragraph(
                _(
                    "The following was submitted in case %(reference)s, which has been merged into this case:",
                    reference=short_id(case_id).removeprefix("#"),
                )
            )
            for statement in self.merged_statements:
                if statement.case_id == case_id:
                    yield from written(self._quotation(statement.entry))

    def _error_notice(self, letter: CaseEntry, marked_at: datetime) -> str:
        """Replace the quotation of a marked letter. Only a decision made after the mark can say that it was set aside."""
        days = {
            "received": self.office.day(letter.details.received_on or letter.entered_at),
            "date": self.office.day(marked_at),
        }
        if marked_at > self.entry.entered_at:
            return _(
                "The letter received on %(received)s was marked as entered in error on %(date)s, after this decision. "
                "Its quotation has been removed.",
                **days,
            )
        return _(
            "A letter received on %(received)s was marked as entered in error on %(date)s, and was set aside.",
            **days,
        )

    def _quotation(self, entry: CaseEntry) -> str:
        if entry.details.marked_at:
            return self._error_notice(entry, entry.details.marked_at)

        name = pgettext("in a sentence", "the respondent")
        if self.successor and entry.member_id:
            name = self.names.get(entry.member_id) or name

        day = self.office.day(entry.details.received_on or entry.entered_at)
        values = {"date": day, "name": name, "text": entry.text}
        if entry.details.is_in_time:
            return _(
                "In a letter received on %(date)s, within the deadline, %(name)s stated: “%(text)s”",
                **values,
            )
        if entry.details.received_on:
            return _("In a letter received on %(date)s, %(name)s stated: “%(text)s”", **values)
        return _("On %(date)s, %(name)s stated: “%(text)s”", **values)

    @property
    def _is_moot(self) -> bool:
        """Whether the membership had ended before it could be cancelled. The register reports that after a ruling."""
        following = takewhile(lambda one: one.action != "reconsideration", self.later)
        effects = [one for one in (*self.docket, *following) if one.action == "effect"]
        return bool(effects) and effects[-1].details.outcome == "moot"

    def _ruling(self) -> Iterator[Paragraph]:
        details = self.entry.details
        outcomes = {
            "confirmed": _("The earlier decision is upheld."),
            "replaced": _("The earlier decision is changed."),
            "annulled": _("The earlier decision is set aside."),
        }
        if details.outcome in outcomes:
            yield Paragraph(outcomes[details.outcome])
        yield Paragraph(self._measure())
        if self._is_moot:
            if self.standing.measure == "cancellation":
                yield Paragraph(
                    _("The cancellation has no effect, because the membership had already ended.")
                )
        elif details.readmitted_from:
            day = self.office.day(details.readmitted_from)
            yield Paragraph(_("The organization is readmitted from %(date)s.", date=day))
        elif details.cancellation:
            yield Paragraph(
                _("The cancellation is lifted, and the membership counts as uninterrupted.")
            )

    def _measure(self) -> str:
        measure = self.standing.measure
        effective_on = self.standing.effective_on
        if measure == "circular":
            return _("The respondent is reprimanded in an internal circular to all members.")
        is_ahead = effective_on and effective_on >= self.office.formats.local_date(
            self.entry.entered_at
        )
        if effective_on and is_ahead:
            day = self.office.day(effective_on)
            return _(
                "The respondent’s membership is cancelled with effect from %(date)s.", date=day
            )
        if measure == "cancellation":
            return _("The respondent’s membership is cancelled.")
        if any(one.breach and one.verified for one in self.standing.findings):
            return _("The respondent breached the convention. No sanction is imposed.")
        return _("No breach of the convention was found. No sanction is imposed.")

    def _appeal(self) -> Iterator[Paragraph]:
        if self.standing.due_on is None:
            yield Paragraph(_("There is no further appeal against this decision."))
            return
        if self._goes_by_post:
            yield Paragraph(
                _(
                    "The respondent can appeal against this decision in writing. Its letter must arrive by %(date)s. "
                    "An officer who has had no part in the case decides the appeal.",
                    date=self.office.day(self.standing.due_on),
                )
            )
        else:
            yield self.office.with_site(
                _(
                    "The respondent can appeal against this decision until %(date)s. To do so, sign in at %(site)s, open "
                    "the case and choose “Appeal against the decision”. An officer who has had no part in the case "
                    "decides the appeal.",
                    date=self.office.day(self.standing.due_on),
                    site=self.office.site,
                )
            )
        yield from self._by_post()
        if self.standing.measure == "cancellation":
            yield Paragraph(
                _(
                    "If the cancellation has not yet taken effect, it is put on hold during an appeal."
                )
            )
        elif self.standing.measure:
            yield Paragraph(_("An appeal does not suspend this decision."))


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
