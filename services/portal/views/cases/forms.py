"""The forms of a violation case. Each adds an entry with a text to the docket."""

from hashlib import sha256
from typing import ClassVar

from services.portal.client.cases.violation_cases import (
    NewFinding,
    NewRedaction,
    ResultText,
    Statement,
)
from services.portal.views.cases.labels import MEASURES, VERDICTS
from services.portal.views.cases.opening import allegations_field, files_field
from services.portal.views.disclosures import DisclosureForm
from services.portal.views.documents.numbers import case_number_field, result_number_field
from services.portal.web.fields import (
    CheckboxField,
    DateField,
    HiddenField,
    Option,
    RadioField,
    SelectField,
    TextAreaField,
    TextField,
)
from services.portal.web.file_fields import UploadsField
from services.portal.web.forms import FieldGroup, Form, RowsField
from services.portal.web.i18n import _l, _lp

DATED_LINES = _l(
    "A line that starts with a date, such as “2027-05-06 submit a report”, is tracked as a commitment with reminders."
)
READ_BY_ALL = _l(
    "All members will read this in the published result. State the facts in the third person, without addressing "
    "the member."
)
REASONS = _lp("case", "Reasons")
SANCTIONS = {
    "circular": Option(
        MEASURES["circular"], _l("The member is reprimanded in a notice to all members.")
    ),
    "cancellation": Option(MEASURES["cancellation"]),
    "none": Option(MEASURES["none"]),
}


def fingerprint(*values: object) -> str:
    """Hash the values with which a form was shown, so that the view can tell whether they were changed.

    Comparing them with the case instead would make a double click send two different requests.
    """
    words = " ".join(str(value or "") for value in values).split()
    return sha256(" ".join(words).encode()).hexdigest()[:16]


class EntryForm(DisclosureForm):
    """The base of the forms that add a text and files to the docket.

    Each subclass declares both fields, because their position differs.
    """

    merges = False
    text: TextAreaField
    documents: UploadsField

    @property
    def statement(self) -> Statement:
        return self.statement_of(self.text.value, self.documents.attachments)


class StatementForm(EntryForm):
    text = TextAreaField(REASONS)
    documents = files_field()


def _complete_field() -> CheckboxField:
    return CheckboxField(
        _l("We have nothing to add"), _l("The case can then continue before your deadline.")
    )


class ResponseForm(EntryForm):
    text = TextAreaField(_l("Your response"), DATED_LINES, rows=8)
    documents = files_field()
    complete = _complete_field()


class AppealForm(EntryForm):
    text = TextAreaField(
        _l("Grounds of appeal"), _l("Say what you think is wrong, and why."), rows=8
    )
    documents = files_field()
    complete = _complete_field()


class CaseAssignmentForm(Form):
    merges = False
    capacity = RadioField(_l("Your role in this case"))
    takeover_reason = TextField(
        _l("Reason for replacing a colleague"),
        _l(
            "The member can read it if the allegations have been served, so leave out private matters such as an illness."
        ),
        required=False,
    )
    no_conflict = CheckboxField(_l("I have no conflict of interest in this case"), required=True)


class ServiceForm(EntryForm):
    text = TextAreaField(
        _l("Message to the member"), _l("Say what it should explain or submit."), rows=4
    )
    documents = files_field()
    document_number = case_number_field()
    allegations = allegations_field()
    shown = HiddenField()


class FindingRow(FieldGroup):
    """The finding on one allegation. The template shows the allegation above it."""

    allegation = HiddenField()
    shown = HiddenField()
    verdict = RadioField(
        _lp("case", "Finding"),
        _l("A sanction requires a proven breach with adverse effects."),
        choices={name: label for name, (label, _tone) in VERDICTS.items()},
    )
    reasons = TextAreaField(_l("Evidence and reasons"), rows=3)
    provision = SelectField(_l("Provision that applies instead"), required=False)

    @property
    def finding(self) -> NewFinding:
        verdict = self.verdict.value
        number = self.allegation.value
        return NewFinding(
            allegation=int(number) if number.isdecimal() else 0,
            breach=verdict in ("harmful", "harmless"),
            adverse=verdict == "harmful",
            verified=verdict != "unproven",
            reasons=self.reasons.value,
            provision=self.provision.value or None,
        )

    @property
    def is_changed(self) -> bool:
        entered = fingerprint(self.verdict.value, self.reasons.value, self.provision.value)
        return entered != self.shown.value


def findings_field() -> RowsField[FindingRow]:
    return RowsField(FindingRow, _l("Allegation"), max_rows=200, min_entries=0)


class FindingsForm(EntryForm):
    findings = findings_field()
    intended = RadioField(_l("Proposed sanction"), choices=SANCTIONS)
    text = TextAreaField(_l("Summary of the investigation"))
    documents = files_field()


def _effective_on_field() -> DateField:
    return DateField(
        _l("Date on which the membership ends"),
        _l(
            "Leave blank for the day after the appeal period. To end it at once, before the member can appeal, enter "
            "today’s date."
        ),
        required=False,
        when=("measure", "cancellation"),
    )


class DecisionForm(EntryForm):
    measure = RadioField(_l("Sanction"))
    effective_on = _effective_on_field()
    text = TextAreaField(
        _l("Decision and reasons"),
        READ_BY_ALL,
        rows=8,
    )
    documents = files_field()
    document_number = case_number_field()
    findings = findings_field()


class AppealDecisionForm(EntryForm):
    """The ruling on an appeal or a reopening.

    ``unasked_cancellation`` stands in for ``cancellation`` if the membership had not ended when the form was opened.
    """

    outcome = RadioField(
        _lp("appeal", "Outcome"),
        choices={
            "confirmed": Option(_l("Uphold the decision")),
            "replaced": Option(
                _l("Change the decision"), _l("Change the sanction or individual findings.")
            ),
            "annulled": Option(
                _l("Set the decision aside"), _l("The member is cleared, and no sanction remains.")
            ),
        },
    )
    measure = RadioField(_l("Sanction from now on"), when=("outcome", "replaced"))
    effective_on = _effective_on_field()
    cancellation = RadioField(
        _l("If the cancellation of membership is lifted"),
        _l("Skip this question if the cancellation stands."),
        choices={
            "never_ceased": Option(_l("The membership counts as uninterrupted")),
            "readmitted": Option(
                _l("The organization is readmitted"),
                _l("It starts without representatives, so you must post the decision to it."),
            ),
        },
    )
    unasked_cancellation = HiddenField()
    readmitted_from = DateField(
        _l("Member again from"),
        _l("Any day from the end of the membership up to today."),
        when=("cancellation", "readmitted"),
    )
    text = TextAreaField(_l("Decision and reasons"), READ_BY_ALL, rows=8)
    documents = files_field()
    document_number = case_number_field()
    findings = findings_field()


class ResultTextForm(DisclosureForm):
    """The text and the summary of a published result, in both languages."""

    merges = False
    pointers: ClassVar = {"text": "text_zh", "summary": "summary_zh"}

    text_zh = TextAreaField(
        _l("Text of the result, in Chinese"),
        _l(
            "All members read it. Leave out personal data, trade secrets and the complainant’s name. If no breach "
            "was found, do not name the member either."
        ),
        rows=10,
    )
    text_en = TextAreaField(_l("Text in English"), required=False)
    summary_zh = TextAreaField(
        _l("Summary in Chinese"),
        _l("Shown in the list of results. Leave blank to use the first sentences."),
        required=False,
        rows=3,
    )
    summary_en = TextAreaField(_l("Summary in English"), required=False, rows=3)
    names_cleared_member = CheckboxField(
        _l("The member has told me that it wants to be named"),
        _l(
            "An earlier edition named the member, and this one says that the sanction is withdrawn. With its name, "
            "all members can see who has been cleared, but the name stays linked to the case. Without it, no edition "
            "shows the name to other members. You can change this later by correcting the result."
        ),
    )

    async def is_valid(self) -> bool:
        self.summary_zh.required = self.is_submitted and bool(self.summary_en.value)
        return await super().is_valid()

    @property
    def result_text(self) -> ResultText:
        return ResultText(zh=self.text_zh.value, en=self.text_en.value or None)

    @property
    def result_summary(self) -> ResultText | None:
        zh = self.summary_zh.value
        en = self.summary_en.value
        return ResultText(zh=zh, en=en or None) if zh else None


class RedactionRow(FieldGroup):
    what = TextField(
        _l("What have you left out?"), _l("Describe it, for example “customers’ phone numbers”.")
    )
    why = TextField(_l("Why?"), _l("Both answers are published with the result."))


class PublicationForm(ResultTextForm):
    redactions = RowsField(
        RedactionRow,
        _l("Omission"),
        max_rows=50,
        add_label=_l("Declare something that you left out"),
        required=False,
    )
    document_number = result_number_field()

    @property
    def omissions(self) -> list[NewRedaction]:
        return [
            NewRedaction(what=row.what.value, why=row.why.value) for row in self.redactions.rows
        ]


class TextApprovalForm(DisclosureForm):
    """The approval of a colleague's text for the result.

    ``entry`` is the number of the docket entry whose text the page showed.
    """

    entry = HiddenField()


class MergerForm(EntryForm):
    case_id = RadioField(_l("Case that continues"))
    text = TextAreaField(
        REASONS, _l("The member can read this if the allegations have been served."), rows=4
    )
    documents = files_field()


class ChallengeForm(EntryForm):
    capacity = RadioField(_l("Which officer?"))
    text = TextAreaField(REASONS)
    documents = files_field()


class DeadlineForm(EntryForm):
    deadline = RadioField(_l("Which deadline?"))
    until = DateField(_l("New date"))
    text = TextAreaField(REASONS, rows=4)
    documents = files_field()


class CommitmentForm(EntryForm):
    watched_day = RadioField(_l("Which commitment?"))
    is_done = RadioField(
        _l("Has it been fulfilled?"),
        choices={"true": _l("Yes, it is fulfilled"), "false": _l("No, not yet")},
    )
    text = TextAreaField(
        _lp("commitment", "Details"),
        _l("To set a new date, start a line with it, such as 2027-05-06."),
        rows=4,
    )
    documents = files_field()
