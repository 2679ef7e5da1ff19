"""Describes what a person did, for the page and the workbook of their personal data."""

import re

from services.portal.views.downloads.values import VALUES
from services.portal.views.members.operations import OPERATIONS
from services.portal.web.i18n import _lp

_SERVICE_IN_NAME = re.compile("(_in|_of)?_(membership|amendments|notifications|cases)")

_LABELS = {
    # The register
    "confirm_ending": _lp("activity", "Approved a termination"),
    "reverse_ending": _lp("activity", "Asked to reverse a termination"),
    "retract_reversal": _lp("activity", "Upheld a termination"),
    "issue_claim_codes issue_missing_claim_codes": _lp("activity", "Issued access codes"),
    "release_claim_codes": _lp("activity", "Approved access codes"),
    "return_application": _lp("activity", "Returned an application"),
    "approve_application": _lp("activity", "Approved an application"),
    "refuse_application": _lp("activity", "Refused an application"),
    "close_application": _lp("activity", "Closed an application"),
    "correct_refusal": _lp("activity", "Corrected the reasons for a refusal"),
    "reopen_application": _lp("activity", "Revoked a refusal"),
    "publish_erratum": _lp("activity", "Corrected a bulletin"),
    "import_members": _lp("activity", "Uploaded a member list"),
    "appoint_officer": _lp("activity", "Added a staff member"),
    "change_officer": _lp("activity", "Edited a staff member"),
    "dismiss_officer": _lp("activity", "Removed a staff member"),
    "report_officer_code": _lp("activity", "Changed the sign-in security of a staff member"),
    "choose_request_person": _lp("activity", "Chose the person of a deletion request"),
    "delete_personal_data": _lp("activity", "Deleted personal data"),
    # Cases and disputes, by operation id or by the action in the history of a matter
    "filing file_dispute file_report file_assessment tip": _lp(
        "activity", "Filed a complaint, dispute or self-assessment"
    ),
    "opening open_case_from_report open_violation_case open_inspection": _lp(
        "activity", "Opened a case or inspection"
    ),
    "answer response answer_dispute answer_allegations add_to_report add_to_assessment": _lp(
        "activity", "Made a statement"
    ),
    "offer make_offer": _lp("activity", "Made a settlement offer"),
    "acceptance settlement partial-settlement accept_offer": _lp(
        "activity", "Accepted a settlement offer"
    ),
    "offer-refusal refuse_offer": _lp("activity", "Refused a settlement offer"),
    "mediation-consent mediation consent_to_mediation": _lp("activity", "Agreed to mediation"),
    "mediation-refusal refuse_mediation": _lp("activity", "Refused mediation"),
    "assignment take_mediation assign_case_officer seek_stand_in": _lp(
        "activity", "Assigned a matter"
    ),
    "challenge refuse_mediator challenge_officer": _lp(
        "activity", "Objected to an officer or mediator"
    ),
    "rejection reject_challenge": _lp("activity", "Rejected an objection to an officer"),
    "session record_session record_hearing": _lp("activity", "Recorded a meeting or hearing"),
    "extension extend_dispute extend_case": _lp("activity", "Changed a deadline"),
    "extension-request ask_for_time": _lp("activity", "Asked for more time"),
    "extension-refusal refuse_time": _lp("activity", "Refused more time"),
    "withdrawal withdraw_from_dispute withdraw_report": _lp(
        "activity", "Withdrew a complaint or dispute"
    ),
    "ending closure end_dispute close_inspection": _lp("activity", "Closed a matter"),
    "joining join_report join_cases": _lp("activity", "Merged a matter into a case"),
    "refusal refuse_report": _lp("activity", "Decided not to open a case"),
    "objection object_to_screening": _lp("activity", "Objected to the outcome of a complaint"),
    "question ask_reporter": _lp("activity", "Asked a complainant a question"),
    "review review_term review_line review_assessment": _lp(
        "activity", "Reviewed a commitment or self-assessment"
    ),
    "returning return_case return_assessment": _lp("activity", "Returned a matter for more work"),
    "service serve_allegations": _lp("activity", "Served allegations"),
    "note add_note": _lp("activity", "Added an internal note"),
    "findings make_findings": _lp("activity", "Recorded findings"),
    "decision decide_case": _lp("activity", "Decided a case"),
    "discontinuance discontinue_case": _lp("activity", "Discontinued a case"),
    "confirmation confirm_entries": _lp("activity", "Confirmed a predecessor’s work"),
    "publication publish_result": _lp("activity", "Published the result of a case"),
    "addendum correct_result": _lp("activity", "Corrected the result of a case"),
    "block_case_result": _lp("activity", "Withdrew the text of a result"),
    "reconsideration-request request_reconsideration": _lp("activity", "Appealed"),
    "mark_letter_in_error": _lp("activity", "Marked a letter as entered in error"),
    "record_case_letter record_inspection_letter": _lp("activity", "Recorded a member’s letter"),
    "reopening reopen_case": _lp("activity", "Reopened a case"),
    "reconsideration reconsider_case": _lp("activity", "Decided an appeal"),
    "restart post_case_paper": _lp("activity", "Posted a letter in a case"),
    "post_report_letter": _lp("activity", "Posted a letter to a complainant"),
    "correct_report_sender": _lp("activity", "Corrected a complainant’s details"),
    "upload_document": _lp("activity", "Uploaded a file"),
    "erase_document": _lp("activity", "Erased a file"),
    "declare_recusal": _lp("activity", "Declared a conflict of interest"),
    "take_back_recusal": _lp("activity", "Withdrew a conflict of interest"),
    "answer_oversight_report": _lp("activity", "Answered a sealed complaint"),
    "issue_clearance": _lp("activity", "Issued a certificate of compliance"),
    "annul_imported_entries": _lp("activity", "Annulled entries made by mistake"),
    # The convention
    "import_text": _lp("activity", "Imported the convention"),
    "translate": _lp("activity", "Edited the translation"),
    "name_initiating_units": _lp("activity", "Named the founding members"),
    "publish_convention": _lp("activity", "Published the convention"),
    "issue_interpretation": _lp("activity", "Issued an interpretation"),
    "enter_days_off": _lp("activity", "Entered public holidays"),
    "enter_misprint": _lp("activity", "Entered a correction of a misprint"),
    "enter_minutes": _lp("activity", "Entered the result of a meeting"),
    "draft": _lp("activity", "Drafted a proposal"),
    "withdraw_proposal": _lp("activity", "Withdrew a proposal"),
    "extend_ballot": _lp("activity", "Extended a ballot"),
    "vote cast_vote": _lp("activity", "Voted"),
    "promulgate_proposal": _lp("activity", "Published an amendment"),
    # Circulars and messages
    "draft_circular edit_circular add_circular_document delete_circular_document correct_circular copy_circular": _lp(
        "activity", "Drafted a circular"
    ),
    "discard_circular": _lp("activity", "Discarded a draft circular"),
    "schedule_circular unschedule_circular": _lp("activity", "Changed when a circular is sent"),
    "issue_circular": _lp("activity", "Sent a circular"),
    "remind_of_circular": _lp("activity", "Sent a reminder"),
    "send_test_email resend_email": _lp("activity", "Had an e-mail sent"),
    "block_circular block_circular_document": _lp(
        "activity", "Withdrew the text or a file of a circular"
    ),
    "mark_all_read mark_notice_read": _lp("activity", "Marked messages as read"),
    "acknowledge_notice": _lp("activity", "Confirmed receipt"),
    "set_officer_email end_officer_email": _lp(
        "activity", "Changed the e-mail address for messages"
    ),
    "enter_reply enter_reply_file": _lp("activity", "Entered a member’s reply"),
    "enter_acknowledgement": _lp("activity", "Entered a member’s confirmation of receipt"),
    "enable_receiver": _lp("activity", "Re-enabled a member’s e-mail address or webhook"),
    "report_mailbox": _lp("activity", "Reported the state of a mailbox"),
    "forward_replies": _lp("activity", "Passed on the replies to a circular"),
    "enter_petition": _lp("activity", "Entered a member’s request"),
    "mark_petition_in_error mark_forwarding_in_error remove_acknowledgement": _lp(
        "activity", "Marked a record as entered in error"
    ),
    "forward_petitions": _lp("activity", "Passed on a question or request"),
    "answer_petitions correct_answer": _lp("activity", "Answered a question or request"),
    "name_association set_seal remove_seal": _lp(
        "activity", "Changed the association’s name, contact details or logo"
    ),
    "save_wording restore_wording": _lp("activity", "Changed a message template"),
    # Operations that every service has, without the name of the service
    "agree": _lp("activity", "Approved a request"),
    "decline": _lp("activity", "Declined a request"),
    "retract": _lp("activity", "Cancelled a request for approval"),
    "retry_incoming_event retry_poison_message": _lp("activity", "Retried an internal message"),
    "discard_incoming_event discard_poison_message": _lp(
        "activity", "Discarded an internal message"
    ),
    "open_calendar": _lp("activity", "Started a calendar subscription"),
    "end_calendar": _lp("activity", "Stopped a calendar subscription"),
}
"""Each key lists, separated by spaces, the names that share a label. ``OPERATIONS`` has those of members."""

ACTIVITIES = {name: label for names, label in _LABELS.items() for name in names.split()}


def value_label(field: str, value: str) -> str:
    """Translate a value that is a name in the API. Any other value is returned unchanged."""
    if field == "capacity":
        return str(VALUES["capacity"].get(value, value))
    if field == "role":
        return str(VALUES["roles"].get(value, value))
    if field not in ("operation", "action"):
        return value

    label = OPERATIONS.get(value) if field == "operation" else None
    return str(
        label or ACTIVITIES.get(value) or ACTIVITIES.get(_SERVICE_IN_NAME.sub("", value), value)
    )
