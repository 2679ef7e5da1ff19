"""The papers with which an organization joins: the application (申请书) and the instrument of accession (加入书)."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date

from services.portal.client.lookups import Convention
from services.portal.client.membership.applications import Application
from services.portal.client.models import Text
from services.portal.documents.model import Document
from services.portal.documents.office import (
    IssuingOffice,
    enclosures,
    salutation,
    text_paragraphs,
    title_of,
)
from services.portal.web.i18n import _, localized, pgettext
from shared.kernel.letter_text import DocumentBlock, DocumentLink, Paragraph, Table


@dataclass(frozen=True)
class Accession:
    """An application with the version of the convention that its paper refers to."""

    office: IssuingOffice
    application: Application
    convention: Convention
    sectors: Mapping[str, Text]

    def request(self, attachments: Sequence[DocumentLink]) -> Document:
        """Return the application for membership as a paper to sign."""
        application = self.application
        opening = _(
            "Our organization applies to join the %(convention)s. Its details are:",
            convention=self._convention_name(),
        )

        body: list[DocumentBlock] = [
            salutation(self.office.name),
            Paragraph(opening),
            self._details_table(),
        ]
        body += text_paragraphs(application.remark)
        if application.accepts_rules:
            body.append(
                Paragraph(_("We accept the rules of the convention, and will comply with them."))
            )
        body.append(Paragraph(_("We confirm that these details are true.")))

        title = _("Application for membership of the convention")
        return replace(
            self._document_to_sign(title, application.created_at, body),
            enclosures=enclosures(attachments),
        )

    def instrument(self) -> Document:
        """Return the instrument of accession, with the date of signature if it has been signed."""
        name = localized(self.application.particulars.name)
        signed_at = self.application.signed_at
        declaration = _(
            "%(name)s has read the %(convention)s, accedes to it of its own free will, and undertakes to comply "
            "with it.",
            name=name,
            convention=self._convention_name(),
        )

        # The seal must be on the same page as the authorization, so the instrument says no more than it has to.
        rows = [
            (_("Unified social credit code"), self.application.identifier),
            (_("Legal representative"), self.application.particulars.legal_representative),
        ]
        body: list[DocumentBlock] = [salutation(self.office.name), Paragraph(declaration)]
        if authorization := self._authorization_rows():
            body.append(Paragraph(_("We authorize the person below to act for us.")))
        body.append(Table([*rows, *authorization]))

        if signed_at:
            paper = self.application.paper
            signed_on = paper.signed_on if paper and paper.signed_on else signed_at
            body.append(
                Paragraph(
                    _("This instrument was signed on %(date)s.", date=self.office.day(signed_on))
                )
            )
        else:
            body.append(
                Paragraph(
                    _(
                        "Membership begins once the application has been approved and the association has recorded "
                        "the signature."
                    )
                )
            )

        return self._document_to_sign(
            _("Instrument of accession"), signed_at or self.application.updated_at, body
        )

    def _authorization_rows(self) -> list[tuple[str, str]]:
        """Return the table rows of the applicant's mandate. If none was applied for, the signer can fill them in."""
        application = self.application
        # The clerk is an applicant other than the legal representative, whom the paper authorizes.
        clerk = self.application.clerk
        if application.signed_at and not clerk:
            return []

        scope_labels = {
            "all": pgettext("permission", "All"),
            "circulars": pgettext("permission", "Circulars and replies"),
            "vote": pgettext("permission", "Proposals and voting"),
            "cases": pgettext("permission", "Cases and disputes"),
        }
        permissions = " ".join(f"□{label}" for label in scope_labels.values())
        if clerk:
            permissions = _(", ").join(scope_labels.get(scope, scope) for scope in clerk.scopes)

        return [
            (_("Authorized person"), clerk.name if clerk else ""),
            (_("Sign-in account"), application.applicant.sub),
            (_("Permissions"), permissions),
        ]

    def _convention_name(self) -> str:
        title = title_of(self.convention)
        version = self.convention.version.version
        if self.convention.is_summary:
            return title
        return _("%(title)s (version %(number)s)", title=title, number=version)

    def _details_table(self) -> Table:
        """Return a table of the applicant's details, without the empty ones."""
        details = self.application.particulars
        sectors = (localized(self.sectors[key]) for key in details.sectors if key in self.sectors)
        rows = [
            (_("Name of the organization"), details.legal_name_zh),
            (
                _("English name"),
                details.legal_name_en if details.legal_name_en != details.legal_name_zh else "",
            ),
            (_("Unified social credit code"), self.application.identifier),
            (_("Sectors"), _(", ").join(sectors)),
            (_("Corporate group"), details.group),
            (_("Legal representative"), details.legal_representative),
            (_("Contact e-mail"), details.contact_email),
            (_("Contact phone"), details.contact_phone),
        ]
        return Table([(label, value) for label, value in rows if value])

    def _document_to_sign(self, title: str, day: date, body: Sequence[DocumentBlock]) -> Document:
        lines = [
            _("%(party)s (stamp):", party=pgettext("signer", "Organization")),
            _("Signature of the legal or authorized representative:")
            if self.application.entrusted
            else _("Signature of the legal representative:"),
            _("Date:"),
        ]
        return replace(self.office.document(title, day, body), signers=[lines])
