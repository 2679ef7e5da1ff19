"""What the entries of the audit log mean, by the API's operation id."""

from services.portal.web.i18n import _, _l

OPERATIONS = {
    # The register
    "change_particulars": _l("Edited the details"),
    "cancel_scheduled_change": _l("Cancelled a scheduled change"),
    "replace_extras": _l("Edited the office’s notes"),
    "correct_entry": _l("Submitted a correction"),
    "confirm_correction": _l("Approved a correction"),
    "withdraw_correction": _l("Discarded a correction"),
    "withdraw": _l("Withdrew from the convention"),
    "retract_withdrawal": _l("Cancelled the withdrawal"),
    "record_withdrawal": _l("Recorded a written withdrawal"),
    "retract_recorded_withdrawal": _l("Cancelled a written withdrawal"),
    "dismiss_departure": _l("Confirmed that the member has not left"),
    "merge_member": _l("Recorded a merger"),
    "retract_merger": _l("Cancelled a merger"),
    "dissolve_member": _l("Recorded a dissolution"),
    "retract_dissolution": _l("Cancelled a dissolution"),
    "object_to_ending": _l("Objected to a termination"),
    "issue_certificate": _l("Issued a certificate of membership"),
    "certify_past_membership": _l("Issued a certificate of past membership"),
    # Representatives
    "appoint_representative": _l("Added a representative"),
    "invite_representative": _l("Invited a colleague"),
    "withdraw_invitation": _l("Cancelled an invitation"),
    "edit_representative": _l("Edited an authorization"),
    "remove_representative": _l("Removed a representative"),
    "revoke_representative": _l("Revoked an authorization"),
    "withdraw_revocation": _l("Dropped a revocation"),
    "set_reading": _l("Changed what a system can read"),
    "complete_takeover": _l("Completed the handover"),
    "confirm_same_person": _l("Confirmed that the legal representative is the same person"),
    "issue_claim_code": _l("Issued an access code"),
    "claim_membership": _l("Used an access code or invitation code"),
    # Applications and personal data
    "submit_application": _l("Submitted an application"),
    "resubmit_application": _l("Resubmitted an application"),
    "retract_application": _l("Withdrew an application"),
    "add_application_document": _l("Added a file to an application"),
    "delete_application_document": _l("Deleted a file from an application"),
    "name_successor": _l("Named a new legal representative in an application"),
    "file_mandate": _l("Authorized somebody to sign an application"),
    "sign_instrument": _l("Signed to join"),
    "request_deletion": _l("Requested the deletion of personal data"),
    "close_deletion_request": _l("Closed a deletion request"),
    # Proposals
    "sign_convention": _l("Signed the convention"),
    "draft_proposal": _l("Drafted a proposal"),
    "change_proposal_draft": _l("Edited a draft proposal"),
    "discard_proposal_draft": _l("Deleted a draft proposal"),
    "replace_draft_address": _l("Replaced the link to a draft proposal"),
    "submit_proposal_draft": _l("Submitted a proposal"),
    "submit_proposal": _l("Submitted a proposal"),
    "abandon_proposal": _l("Withdrew a proposal"),
    "support_proposal": _l("Seconded a proposal"),
    "retract_support": _l("Stopped seconding a proposal"),
    "object_to_proposal": _l("Objected to a change and asked for a ballot"),
    "retract_proposal_objection": _l("Withdrew an objection to a change"),
    # Messages
    "submit_petition": _l("Sent a question or request"),
    "reply_to_notice": _l("Sent a reply form"),
    "add_reply_file": _l("Attached a file to a reply form"),
    "mute_categories": _l("Changed which messages are sent"),
    "register_endpoint": _l("Added a webhook"),
    "change_endpoint": _l("Edited a webhook"),
    "delete_endpoint": _l("Deleted a webhook"),
    "confirm_endpoint": _l("Verified a webhook"),
    "enable_endpoint": _l("Re-enabled a webhook"),
    "rotate_secret": _l("Replaced a webhook’s secret"),
    "stop_endpoint": _l("Stopped a webhook"),
    "send_test_event": _l("Sent a test message"),
    "recover_endpoint": _l("Had missed messages sent again"),
    "redeliver": _l("Had a message sent again"),
    **{
        f"{verb}_{service}_calendar": label
        for service in ("membership", "amendments", "notifications")
        for verb, label in (
            ("open", _l("Subscribed to the calendar")),
            ("end", _l("Ended a calendar subscription")),
        )
    },
}


def operation_label(operation: str) -> str:
    return str(OPERATIONS.get(operation) or _("Other change (%(name)s)", name=operation))
