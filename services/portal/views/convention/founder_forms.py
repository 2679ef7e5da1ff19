"""The two forms for the list of founding members: a pasted table, or one organization after another."""

import csv
import io
from collections.abc import Mapping, Sequence
from typing import Any

from wtforms.form import BaseForm

from services.portal.client.amendments.founding import AccountInput, FounderDetails, FounderInput
from services.portal.client.membership.imports import ListWarning
from services.portal.client.models import Text
from services.portal.web.fields import (
    CheckboxesField,
    HiddenField,
    Option,
    TextAreaField,
    TextField,
)
from services.portal.web.forms import FieldGroup, Form, RowsField
from services.portal.web.i18n import _, _l, localized
from services.portal.web.sectors import SectorsField
from shared.kernel.addresses import is_mail_address

COLUMNS = {
    "legal_name_zh": Text(zh="单位名称", en="Name"),
    "identifier": Text(zh="统一社会信用代码", en="Credit code"),
    "sectors": Text(zh="所属行业", en="Sector"),
    "legal_representative": Text(zh="法定代表人", en="Legal representative"),
    "contact_email": Text(zh="联系邮箱", en="E-mail"),
    "representative_email": Text(zh="法定代表人邮箱", en="E-mail of the legal representative"),
    "legal_name_en": Text(zh="英文名称", en="English name"),
}
"""The headings of the table. The API must recognize them, so they are not in the translation catalogue."""


class WarningsField(CheckboxesField):
    """The warnings about a list, each with a box to tick. The choices are known only after the list is checked."""

    def pre_validate(self, form: BaseForm) -> None:
        pass

    @property
    def only_asks(self) -> bool:
        return True

    def confirms(self, warnings: Sequence[ListWarning]) -> bool:
        """Show the warnings, and return whether all are ticked. A tick does not count for a row that has changed."""
        self.choices = {
            f"{warning.id} {warning.name} {warning.value}": Option(
                _subject(warning), localized(warning)
            )
            for warning in warnings
        }
        self.is_omitted = not warnings

        is_confirmed = all(map(self.is_selected, self.choices))
        if not is_confirmed:
            self.add_error(_("Correct the list, or tick each entry that is right as it is."))
        return is_confirmed


def _subject(warning: ListWarning) -> str:
    text = " · ".join(filter(None, (warning.name, warning.value)))
    return _("Row %(number)s: %(text)s", number=warning.line, text=text) if warning.line else text


class FounderListForm(Form):
    confirmed = WarningsField(_l("Check these entries"))


class TableForm(FounderListForm):
    table = TextAreaField(
        _l("List of founding members"),
        _l("Select the rows in a spreadsheet, including the header row, and paste them here."),
        rows=10,
        render_kw={"wrap": "off"},
    )

    def show_line_errors(self) -> None:
        """Add the line and the column to each error in the list."""
        if self.refusal and self.refusal.code == "list_not_acceptable":
            self.form_errors = []
            self.table.errors = [_line_error(error) for error in self.refusal.problem["errors"]]


def _line_error(error: Mapping[str, Any]) -> str:
    message = str(error["message"])
    line = error.get("line")
    column = localized(COLUMNS.get(error.get("column", ""), Text()))
    if line and column:
        return _(
            "Line %(line)s, column “%(column)s”: %(error)s", line=line, column=column, error=message
        )

    place = _("Line %(line)s", line=line) if line else column
    return _("%(field)s: %(error)s", field=place, error=message) if place else message


class FounderRow(FieldGroup):
    """The details of one founding member.

    The issuers of the accounts are kept, so that an organization that is not edited keeps its signature.
    """

    pointers = {
        "legal_representative_subject": "account",
        "entrusted_subject": "entrusted_account",
    }

    legal_name_zh = TextField(_l("Chinese name"))
    identifier = TextField(_l("Unified social credit code"))
    sectors = SectorsField(_l("Sectors"))
    legal_representative = TextField(_l("Legal representative"))
    account = TextField(
        _l("Legal representative’s account"),
        _l("This person signs for the organization. With sign-in by e-mail, enter their address."),
    )
    contact_email = TextField(_l("Contact e-mail"), input_type="email")
    legal_name_en = TextField(_l("English name"), required=False)
    entrusted_account = TextField(
        _l("Account of another person who may sign"),
        _l("Only if the legal representative has authorized them."),
        required=False,
    )
    issuer = HiddenField()
    entrusted_issuer = HiddenField()

    @property
    def founder(self) -> FounderInput:
        """The founding member as API input. ``entrusted`` may sign in place of its legal representative."""
        entrusted = AccountInput(
            sub=self.entrusted_account.value, issuer=self.entrusted_issuer.value or None
        )
        return FounderInput(
            legal_name_zh=self.legal_name_zh.value,
            legal_name_en=self.legal_name_en.value or None,
            identifier=self.identifier.value,
            sectors=self.sectors.value,
            legal_representative=self.legal_representative.value,
            legal_representative_subject=AccountInput(
                sub=self.account.value, issuer=self.issuer.value or None
            ),
            entrusted_subject=entrusted if entrusted.sub else None,
            contact_email=self.contact_email.value,
        )


class FoundersForm(FounderListForm):
    units = RowsField(
        FounderRow, _l("Founding member"), max_rows=200, add_label=_l("Add an organization")
    )


def row_of(founder: FounderDetails) -> dict[str, Any]:
    """Return the data of a ``FounderRow``."""
    legal = founder.legal_representative_subject
    entrusted = founder.entrusted_subject
    return founder.model_dump() | {
        "legal_name_en": _english_name(founder),
        "account": legal.sub,
        "issuer": legal.issuer,
        "entrusted_account": entrusted.sub if entrusted else "",
        "entrusted_issuer": entrusted.issuer if entrusted else "",
    }


def fits_table(founders: Sequence[FounderDetails]) -> bool:
    """Return whether the table can hold everybody who may sign."""
    return all(
        is_mail_address(founder.legal_representative_subject.sub) and not founder.entrusted_subject
        for founder in founders
    )


def table_of(founders: Sequence[FounderDetails], sectors: Mapping[str, str]) -> str:
    """Write the list as tab-separated text. A cell that would repeat another stays empty, so one edit is enough."""
    text = io.StringIO()
    writer = csv.writer(text, delimiter="\t", lineterminator="\n")
    columns = [name for name in COLUMNS if sectors or name != "sectors"]
    writer.writerow(localized(COLUMNS[name]) for name in columns)

    for founder in founders:
        account = founder.legal_representative_subject.sub
        cells = founder.model_dump() | {
            "sectors": "; ".join(sectors.get(key, key) for key in founder.sectors),
            "representative_email": "" if account == founder.contact_email else account,
            "legal_name_en": _english_name(founder),
        }
        writer.writerow(cells[name] for name in columns)
    return text.getvalue() if founders else ""


def _english_name(founder: FounderDetails) -> str:
    return "" if founder.legal_name_en == founder.legal_name_zh else founder.legal_name_en
