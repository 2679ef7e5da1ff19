"""The actions on an application, and their forms."""

from collections.abc import Mapping
from typing import Any, ClassVar

from wtforms.form import BaseForm
from wtforms.validators import ValidationError

from services.portal.client.membership.applications import (
    AccountInput,
    Application,
    ApplicationInput,
    ClerkInput,
    ParticularsInput,
)
from services.portal.views.members.representatives import KINDS, SCOPES
from services.portal.web.fields import (
    CheckboxesField,
    CheckboxField,
    DateField,
    Option,
    RadioField,
    TextAreaField,
    TextField,
)
from services.portal.web.file_fields import FileField
from services.portal.web.forms import ActionTexts, Form
from services.portal.web.i18n import _, _l, _lp
from services.portal.web.sectors import SectorsField
from shared.kernel.addresses import is_mail_address

NEW = ActionTexts(
    _l("Apply to join"),
    _l("A registrar will review the application. You can withdraw it at any time before signing."),
    _l("Your application has been submitted. You can follow it here and on your home page."),
    button=_l("Submit the application"),
)
DOCUMENTS = ActionTexts(
    _l("Add documents"),
    _l("The registrars and the people named in the application can open them."),
    _l("The documents have been added."),
    button=_l("Upload"),
)
DELETE_DOCUMENT = ActionTexts(
    _l("Delete a document"),
    _l("The document is deleted for good. A registrar may already have opened it."),
    _l("The document has been deleted."),
    button=_l("Delete"),
)
ACTIONS = {
    "approval": ActionTexts(
        _l("Approve the application"),
        _l(
            "You confirm that the organization works in this industry and accepts the convention. It becomes a "
            "member when it signs the instrument of accession. An approval cannot be undone, but until then you can "
            "close the application as approved by mistake. The applicant is notified."
        ),
        _l("The application has been approved. The organization can now sign."),
    ),
    "resubmission": ActionTexts(
        _l("Complete and resubmit"),
        _l("What you enter here replaces the earlier details. A registrar will review it again."),
        _l("Your application has been resubmitted for review."),
        button=_l("Resubmit"),
    ),
    "instrument": ActionTexts(
        _l("Sign the instrument of accession"),
        _l("When you sign, the organization becomes a member and appears in the public register."),
        _l("Signed. The organization is now a member of the convention."),
        button=_l("Sign and join"),
    ),
    "paper-submission": ActionTexts(
        _l("Sign on paper"),
        _l(
            "The organization becomes a member when a registrar has checked and recorded the paper."
        ),
        _l("The registrars have been notified. You will get an e-mail when they have recorded it."),
        button=_l("Send to the association"),
    ),
    "paper-signature": ActionTexts(
        _l("Record the signed paper"),
        _l(
            "The organization becomes a member on the day this takes effect, whatever the date on the paper. With"
            " two-person approval, a second registrar must confirm it first. The applicant is notified, and does "
            "not become the legal representative. This cannot be undone."
        ),
        _l("Recorded. The organization is now a member of the convention."),
        button=_l("Record as signed"),
    ),
    "paper-return": ActionTexts(
        _l("Ask for another copy"),
        _l(
            "Use this if the paper lacks a signature or seal, or has not arrived. The applicant can read your "
            "reasons, and gets a new deadline. This cannot be undone."
        ),
        _l("The applicant has been asked for another copy."),
    ),
    "returning": ActionTexts(
        _l("Return for completion"),
        _l(
            "The applicant sees your list, adds what is missing, and resubmits the application. This cannot be "
            "undone."
        ),
        _l("The application has been returned to the applicant."),
    ),
    "refusal": ActionTexts(
        _l("Refuse the application"),
        _l(
            "The convention allows only these two grounds. The applicant can read your reasons. Changing a refusal "
            "later takes two registrars."
        ),
        _l("The application has been refused."),
    ),
    "mandate": ActionTexts(
        _l("Authorize somebody else to sign"),
        _l(
            "This person can sign the instrument of accession, and nothing else. The legal representative in the "
            "application still gets all permissions. If that person has changed, use “Change the legal "
            "representative” instead."
        ),
        _l(
            "The authorization has been recorded. This person can sign once the application is approved."
        ),
        button=_l("Save"),
    ),
    "succession": ActionTexts(
        _l("Change the legal representative"),
        _l(
            "The previous legal representative can then neither sign nor act for the organization. An approved "
            "application is reviewed again."
        ),
        _l("The legal representative has been changed. A registrar will review the application."),
        button=_l("Save"),
    ),
    "correction": ActionTexts(
        _l("Correct the reasons for refusal"),
        _l(
            "A second registrar must approve this. The application stays refused, the earlier reasons stay in its "
            "history, and the applicant is notified."
        ),
        _l("The reasons have been corrected."),
        button=_l("Submit for approval"),
    ),
    "reopening": ActionTexts(
        _l("Revoke the refusal"),
        _l(
            "A second registrar must approve this. The application is then reviewed again. The applicant is notified "
            "and can read your reasons."
        ),
        _l("The refusal has been revoked. The application is under review again."),
        button=_l("Submit for approval"),
    ),
    "closing": ActionTexts(
        _l("Close the application"),
        _l(
            "Use this if the applicant is not authorized to act for the organization, or if the application was "
            "approved by mistake. It is not a refusal: the organization can still apply. The applicant can read your "
            "reasons. This cannot be undone."
        ),
        _l("The application has been closed."),
    ),
    "retraction": ActionTexts(
        _l("Withdraw the application"),
        _l("This cannot be undone, but you can apply again."),
        _l("Your application has been withdrawn."),
    ),
}

GROUNDS = {
    "not_a_practitioner": _l("The organization does not work in this industry"),
    "rules_not_accepted": _l("The organization does not accept the convention"),
}

CLERK_SCOPES = {"all": Option(_lp("permission", "All"), KINDS["all"].hint), **SCOPES}
"""The permissions that an applicant can get on paper, labelled as on the printed instrument."""


class AccountField(TextField):
    """The account of a person who is to sign."""

    def __init__(self, **options: Any) -> None:
        hint = _l("The user name or e-mail address with which they sign in here. Ask them for it.")
        super().__init__(_l("This person’s account"), hint, **options)

    def require_email(self) -> None:
        """Ask for an e-mail address, because no other account could ever sign in."""
        self.label.text = _("This person’s e-mail address")
        self.description = _("They sign in with a code sent to this address, and then sign.")
        self.input_type = "email"
        self.validators = [_validate_email]


class DocumentsField(FileField):
    def __init__(self, label: str = "", hint: str = "", **options: Any) -> None:
        hint = hint or _l("For example, the business licence.")
        label = label or _lp("application", "Documents")
        super().__init__(label, hint, multiple=True, **options)


def _validate_email(_form: BaseForm, field: TextField) -> None:
    if not is_mail_address(field.value):
        raise ValidationError(_("Enter an e-mail address such as name@company.cn."))


class ApplicationForm(Form):
    pointers: ClassVar[Mapping[str, str]] = {
        "legal_representative_subject": "account",
        "clerk": "clerk_name",
    }

    legal_name_zh = TextField(_l("Name of the organization"), _l("As on its business licence."))
    identifier = TextField(
        _l("Unified social credit code"), _l("The 18 characters on the business licence.")
    )
    sectors = SectorsField(_l("Sectors"), _l("Choose all that apply."))
    legal_name_en = TextField(_l("English name"), required=False)
    group = TextField(_l("Corporate group"), _l("If it belongs to one."), required=False)
    legal_representative = TextField(
        _l("Name of the legal representative"),
        _l("As on the business licence. This person signs the instrument of accession."),
    )
    # There is no default, because the API would make a lawyer or an employee the legal representative.
    is_legal_representative = RadioField(
        _l("Are you the legal representative?"),
        choices={
            "true": _l("Yes, I am"),
            "paper": Option(
                _l("No, they will sign on paper"),
                _l(
                    "After the approval, you print the instrument and upload or post it. They need no account."
                ),
            ),
            "false": Option(
                _l("No, they will sign online"),
                _l("They then act for the organization, and can invite you."),
            ),
        },
    )
    clerk_name = TextField(_l("Your name"), when=("is_legal_representative", "paper"))
    clerk_scopes = CheckboxesField(
        _l("What will you do here for the organization?"),
        _l(
            "The printed instrument states this, so that the legal representative’s signature covers it."
        ),
        choices=CLERK_SCOPES,
        when=("is_legal_representative", "paper"),
    )
    account = AccountField(when=("is_legal_representative", "false"))
    contact_email = TextField(
        _l("Contact e-mail"), _l("The association sends its messages here."), input_type="email"
    )
    contact_phone = TextField(_l("Contact phone"), input_type="tel", required=False)
    documents = DocumentsField(required=False)
    remark = TextAreaField(_l("Note to the registrar"), required=False, rows=3)
    accepts_rules = CheckboxField(_l("The organization accepts the convention"), required=True)

    def details(self, earlier: Application | None = None) -> ApplicationInput:
        """Return the application as the API takes it.

        If the legal representative's account is the same as in ``earlier``, it keeps its issuer.
        """
        earlier_account = earlier.legal_representative_subject if earlier else None
        issuer = (
            earlier_account.issuer
            if earlier_account and earlier_account.sub == self.account.value
            else None
        )
        account = AccountInput(sub=self.account.value, issuer=issuer)

        clerk = ClerkInput(name=self.clerk_name.value, scopes=self.clerk_scopes.value)
        return ApplicationInput(
            particulars=ParticularsInput(
                legal_name_zh=self.legal_name_zh.value,
                legal_name_en=self.legal_name_en.value or None,
                sectors=self.sectors.value,
                legal_representative=self.legal_representative.value,
                contact_email=self.contact_email.value,
                contact_phone=self.contact_phone.value or None,
                group=self.group.value or None,
            ),
            legal_representative_subject=account if account.sub else None,
            clerk=clerk if clerk.name else None,
            accepts_rules=self.accepts_rules.value,
            remark=self.remark.value or None,
        )


def initial_values(application: Application, visitor: str) -> dict[str, Any]:
    """Return the form's initial values from an earlier or returned application. ``visitor`` is the applicant's account."""
    account = application.legal_representative_subject.sub
    if account == "":
        is_legal_representative = "paper"
    elif account == visitor:
        is_legal_representative = "true"
    else:
        is_legal_representative = "false"

    particulars = application.particulars
    has_english_name = particulars.legal_name_en != particulars.legal_name_zh
    clerk = application.clerk
    return dict(particulars) | {
        "legal_name_en": particulars.legal_name_en if has_english_name else "",
        "is_legal_representative": is_legal_representative,
        "clerk_name": clerk.name if clerk else "",
        "clerk_scopes": clerk.scopes if clerk else [],
        "account": "" if account == visitor else account,
        "remark": application.remark,
        "accepts_rules": application.accepts_rules,
    }


class DocumentChoiceForm(Form):
    document = RadioField(_l("Which document was added by mistake?"))


class DocumentsForm(Form):
    documents = DocumentsField(required=True)


class SuccessionForm(Form):
    pointers: ClassVar[Mapping[str, str]] = {"subject": "account"}

    legal_representative = TextField(_l("Name of the new legal representative"))
    account = AccountField(required=False)


class SignatoryForm(Form):
    pointers: ClassVar[Mapping[str, str]] = {"subject": "account"}

    name = TextField(_l("Name of the person who signs"))
    account = AccountField()
    valid_from = DateField(
        _l("First day of the authorization"), _l("Leave blank to start today."), required=False
    )
    valid_until = DateField(
        _l("Last day of the authorization"), _l("Leave blank for no end date."), required=False
    )


class ReturningForm(Form):
    missing = TextAreaField(_l("What is missing or wrong?"), _l("One item on each line."), rows=4)


class ApplicationApprovalForm(Form):
    name_confirmed = CheckboxField(_l("These are two different organizations with the same name"))


class RefusalForm(Form):
    ground = RadioField(_l("Ground for refusal"), choices=GROUNDS)
    reasons = TextAreaField(_l("Reasons"), rows=4)


class ReasonsForm(Form):
    reasons = TextAreaField(_l("Reasons"), rows=4)


class ApplicationClosingForm(Form):
    ground = RadioField(
        _l("Why the application is being closed"),
        choices={
            "mistake": Option(
                _l("It was approved by mistake"),
                _l("The applicant can apply again, with the form already filled in."),
            ),
            "not_authorised": _l("The applicant is not authorized to act for the organization"),
        },
    )
    reasons = TextAreaField(_l("Reasons"), rows=4)
