"""Which operations the browser tests click. ``tests/contract/test_clicked_operations.py`` checks that none is missing."""

from pathlib import Path

from deploy.trial.suite import SERVICES

CLICKED = set(Path(__file__).with_name("clicked.txt").read_text(encoding="utf-8").splitlines())
"""The operations that ``test_pages.py`` sends by a click, as method and path."""

OTHERWISE = {
    "imports/{import_id}/claim-codes": "in a demonstration, imported members have representatives",
    "claim-codes": "in a demonstration, imported members have representatives",
    "members/{member_id}/takeover": "the people of a demonstration keep their units",
    "members/{member_id}/representatives/{representative_id}/reading": "clicked in `test_sign_in_by_mail`",
    "members/{member_id}/past-certificates": "clicked in `test_certificates`",
    "clearances/{member_id}": "clicked in `test_certificates`",
    "proposals": "for programs; people submit a draft",
    "documents": "other forms upload their files with it",
    "inbox/{notice_id}/reply/files": "the form of a reply uploads its files with it",
    "notices/{notice_id}/replies/{member_id}/files": "the form of a reply uploads its files with it",
    "documents/{id}/erasure": "requested by the API only; `test_approvals` sends the form that approves it",
    "oversight-reports/{id}/answer": "needs the authority's private key: `gongyue oversight`",
    "inbox/unsubscriptions/{token}": "a link in e-mails",
    "inbox/unsubscriptions/{token}/confirmation": "the button of the page behind that link",
    **dict.fromkeys(
        (
            f"deletion-requests{act}"
            for act in ("", "/{request_id}/deletion", "/{request_id}/closing")
        ),
        "`test_personal_data` sends these forms",
    ),
    **dict.fromkeys(
        (
            "case-results/{number}/blocking",
            *(
                f"cases-pending-acts/{{act_id}}/{act}"
                for act in ("agreement", "declining", "retraction")
            ),
        ),
        "`test_result_blocking` sends these forms",
    ),
    "proposal-drafts/{draft_id}/new-address": "`test_draft_addresses` sends this form",
    "officers/self/codes": "sign-in by e-mail calls it: see `test_officers`",
    "mailbox/reports": "sign-in by e-mail calls it: see `test_stand_ins_and_mailbox_failure`",
    "receivers/bounces": "for the mail server",
    "receivers/{endpoint_id}/enabling": "in a demonstration, no contact address is refused",
    "webhook-endpoints/{endpoint_id}/confirmation": "no robot of a group is on this machine",
    **{f"{name}-agenda/calendar": "one button for all services" for name in SERVICES},
}
"""The operations that are no button on the pages, and why."""
