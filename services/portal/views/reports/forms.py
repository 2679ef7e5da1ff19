"""The actions on a complaint about a member, and their forms."""

from collections.abc import Mapping

from services.portal.client.cases.reports import ComplainantInput, NewIncident, StatementAction
from services.portal.client.cases.violation_cases import Statement
from services.portal.views.cases.opening import files_field
from services.portal.views.disclosures import DisclosureForm
from services.portal.views.matters import StatementStep
from services.portal.web.fields import (
    CheckboxField,
    DateField,
    RadioField,
    SelectField,
    TextAreaField,
    TextField,
)
from services.portal.web.file_fields import UploadsField
from services.portal.web.forms import ActionTexts, FieldGroup, Form, RowsField
from services.portal.web.i18n import _l, _lp
from services.portal.web.member_field import MemberField

NO_CITATION = "–"
"""A placeholder for the broken rule, which the API requires in words.

Here a complainant chooses a provision, or leaves that to the officer.
"""

READ_BY_REPORTERS = _l(
    "A member or the authority that complained can read this. A private person cannot, and is told only the outcome."
)

NEW = ActionTexts(
    _l("Complain about a member"),
    _l("The association decides whether to investigate. The member is not told who you are."),
    _l("Your complaint has been sent. Questions and the outcome will appear on this page."),
    button=_l("Send the complaint"),
)
RECORD = ActionTexts(
    _l("Record a complaint"),
    _l(
        "Use this for a complaint that came by letter or telephone, or for an anonymous tip. The member is "
        "not told who complained. The text cannot be edited later; a mistaken complaint can be declined."
    ),
    _l("The complaint has been recorded."),
)
"""The words of ``NEW`` for a case officer."""

STATEMENTS: Mapping[StatementAction, StatementStep] = {
    "refusal": StatementStep(
        ActionTexts(
            _l("Decline to investigate"),
            _l(
                "No case is opened. A member or the authority can object once, and another case officer then decides "
                "again. The complainant can read your decision, and you cannot undo it."
            ),
            _l("Your decision not to investigate has been recorded."),
        ),
        _l("Why will it not be investigated?"),
        _l("The complainant can read this, even if they are a private person."),
    ),
    "question": StatementStep(
        ActionTexts(
            _l("Ask the complainant"),
            _l(
                "Only the complainant and the association can read the question and its answer. It cannot be edited "
                "later."
            ),
            _l("Your question has been recorded for the complainant."),
            button=_l("Send"),
        ),
        _lp("complaint", "Your question"),
    ),
    "response": StatementStep(
        ActionTexts(
            _l("Add to the complaint"),
            _l(
                "The member that you complained about cannot read this. You can add more at any time."
            ),
            _l("Your addition has been sent to the association."),
            button=_l("Send"),
        ),
        _l("Your answer or further information"),
    ),
    "objection": StatementStep(
        ActionTexts(
            _l("Object to the decision"),
            _l("Another case officer will look at your complaint again. You can object only once."),
            _l("Your objection has been sent. Another case officer will look at your complaint."),
        ),
        _l("Why do you object?"),
    ),
    "withdrawal": StatementStep(
        ActionTexts(
            _l("Withdraw the complaint"),
            _l(
                "The association can still investigate, but you will not be told the outcome. This cannot be undone."
            ),
            _l("Your complaint has been withdrawn."),
        ),
        _l("Why are you withdrawing it?"),
    ),
}
RECORD_REPLY = StatementStep(
    ActionTexts(
        _l("Record the complainant’s reply"),
        _l(
            "Use this for what the complainant has added by letter or telephone. It cannot be edited later."
        ),
        _l("The reply has been recorded."),
        button=_l("Save"),
    ),
    _l("What did the complainant say?"),
)
"""The words of ``response`` for a case officer."""

OPENING = ActionTexts(
    _l("Open a case"),
    _l(
        "State the facts in your own words, so that they do not reveal the complainant. The member does not see "
        "the case until the investigator serves the allegations. A colleague can discontinue a case that was "
        "opened by mistake."
    ),
    _l("The case has been opened."),
)
JOINING = ActionTexts(
    _l("Add to an existing case"),
    _l(
        "Use this if a case about the same facts exists. The complainant does not learn which case it is. A "
        "member or the authority can object once. You cannot undo this."
    ),
    _l("The complaint has been added to the case."),
)
SENDER = ActionTexts(
    _l("Correct the name or address"),
    _l("All letters get the new name and address. Print again any that were returned."),
    _l("The name and address have been corrected."),
    button=_l("Save"),
)


def steps_for(*, is_officer: bool) -> dict[StatementAction, StatementStep]:
    steps = dict(STATEMENTS)
    if is_officer:
        steps["response"] = RECORD_REPLY
    return steps


class IncidentRow(FieldGroup):
    facts = TextAreaField(_l("What did the member do?"), rows=6)
    from_on = DateField(_l("Date on which it happened or began"))
    to_on = DateField(
        _l("Date on which it ended"),
        _l("Leave blank for a single day. If it continues, enter today’s date."),
        required=False,
    )
    provision = SelectField(
        _l("Which provision did it break?"),
        _l("If you are not sure, leave this to the association."),
        required=False,
    )

    @property
    def incident(self) -> NewIncident:
        return NewIncident(
            facts=self.facts.value,
            from_on=self.from_on.value,
            to_on=self.to_on.optional or self.from_on.value,
            citation=NO_CITATION,
            provision=self.provision.value or None,
        )


class ReportForm(Form):
    respondent = MemberField(
        _l("Which member is it about?"),
        _l("Part of the name is enough. You will be asked to confirm the member."),
    )
    is_self_report = CheckboxField(
        _l("My organization is reporting itself"),
        _l("Its other representatives will be able to read this complaint."),
    )
    allegations = RowsField(
        IncidentRow, _l("Incident"), max_rows=50, add_label=_l("Add another incident")
    )
    text = TextAreaField(
        _l("What should the association do?"),
        _l("The member does not read this. The association cannot order a refund or damages."),
        rows=3,
    )
    documents = UploadsField(
        _l("Evidence"),
        _l(
            "For example, screenshots or contracts. The association may pass a file on to the member. Its properties "
            "can name its author or where it was made, so remove those first."
        ),
    )
    by_post = CheckboxField(
        _l("The complainant gave an address, and is answered by letter"),
        _l("The acknowledgement, questions and the outcome become letters for you to print."),
    )
    sender_name = TextField(
        _l("Complainant’s name"),
        _l("Only case officers see the name and address. Do not put them in any other field."),
        when=("by_post", True),
    )
    sender_postal_address = TextAreaField(_l("Postal address"), rows=2, when=("by_post", True))

    @property
    def incidents(self) -> list[NewIncident]:
        return [row.incident for row in self.allegations.rows]

    @property
    def request(self) -> Statement:
        return Statement(text=self.text.value, documents=self.documents.attachments)

    @property
    def sender(self) -> ComplainantInput | None:
        name = self.sender_name.value
        address = self.sender_postal_address.value
        return ComplainantInput(name=name, postal_address=address) if self.by_post.value else None


class JoiningForm(DisclosureForm):
    merges = False
    case_id = RadioField(_l("Which case?"))
    text = TextAreaField(
        _l("Why does it belong to that case?"),
        READ_BY_REPORTERS,
        rows=3,
    )
    documents = files_field()

    @property
    def reasons(self) -> Statement:
        return self.statement_of(self.text.value, self.documents.attachments)


class SenderForm(Form):
    name = TextField(_l("Complainant’s name"))
    postal_address = TextAreaField(_l("Postal address"), rows=3)
