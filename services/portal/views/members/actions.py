"""The labels, explanations and success messages of the actions on a member."""

from services.portal.web.forms import ActionTexts
from services.portal.web.i18n import _l

ACTIONS = {
    "change": ActionTexts(
        _l("Edit details"),
        _l(
            "Changes take effect as soon as you save them. The register keeps earlier names for past dates."
        ),
        _l("The details have been saved."),
        button=_l("Save"),
    ),
    "claim-code": ActionTexts(
        _l("Issue an access code"),
        _l(
            "The person who enters the code acts as this member’s legal representative. It is shown once, and "
            "replaces any earlier code. If the legal representative has changed, enter the new name first: "
            "changing it later cancels the code."
        ),
        "",
    ),
    "correction": ActionTexts(
        _l("Correct the credit code or joining date"),
        _l(
            "Use this for a mistake, such as one in an imported list. The member is notified. "
            "If a wrong date has been published, a correction is published too."
        ),
        _l("The register has been corrected."),
        button=_l("Submit the correction"),
    ),
    "correction-confirmation": ActionTexts(
        _l("Approve the correction"),
        _l(
            "The register changes at once, and the member is notified. "
            "If a wrong date has been published, a correction is published too."
        ),
        _l("The register has been corrected."),
    ),
    "correction-retraction": ActionTexts(
        _l("Discard the correction"),
        _l("The register stays as it is."),
        _l("The correction has been discarded."),
    ),
    "same-person": ActionTexts(
        _l("Confirm that it is the same person"),
        _l(
            "Use this if the legal representative has a new name, or a spelling was corrected. "
            "The person keeps access, and an access code for a successor stops working."
        ),
        _l("Confirmed. The legal representative keeps access."),
        button=_l("It is the same person"),
    ),
    "takeover": ActionTexts(
        _l("Review what you have taken over"),
        _l(
            "The representatives, invitations and addresses that your predecessor set up still work. "
            "Remove those that you do not want, then keep the rest. You can still remove them later."
        ),
        _l("The handover is complete."),
        button=_l("Keep the rest"),
    ),
    "written-withdrawal": ActionTexts(
        _l("Record a written withdrawal"),
        _l(
            "Use this if the member has sent a letter of withdrawal. It can object before the membership ends. If it "
            "cannot do so online, the next page asks you to tell it."
        ),
        _l("The written withdrawal has been recorded."),
    ),
    "written-withdrawal-retraction": ActionTexts(
        _l("Cancel the written withdrawal"),
        _l("The membership continues, and the member is notified."),
        _l("The written withdrawal has been cancelled."),
        button=_l("Keep the membership"),
    ),
    "departure-dismissal": ActionTexts(
        _l("It is still a member"),
        _l(
            "The task ends, and the member is not notified. Correct your list too, or its next import creates "
            "the task again."
        ),
        _l("The task has been dismissed."),
        button=_l("Dismiss the task"),
    ),
    "merger": ActionTexts(
        _l("Record a merger"),
        _l(
            "Use this if the member has been absorbed by another member. "
            "Both can object before this membership ends. If one cannot do so online, the next page asks you to tell it."
        ),
        _l("The merger has been recorded."),
    ),
    "merger-retraction": ActionTexts(
        _l("Cancel the merger"),
        _l("The membership continues, and both members are notified."),
        _l("The merger has been cancelled."),
        button=_l("Keep the membership"),
    ),
    "dissolution": ActionTexts(
        _l("Record a dissolution"),
        _l(
            "Use this if the organization has ceased to exist. "
            "It can object before the membership ends. If it cannot do so online, the next page asks you to tell it."
        ),
        _l("The dissolution has been recorded."),
    ),
    "dissolution-retraction": ActionTexts(
        _l("Cancel the dissolution"),
        _l("The membership continues, and the member is notified."),
        _l("The dissolution has been cancelled."),
        button=_l("Keep the membership"),
    ),
    "withdrawal": ActionTexts(
        _l("Leave the convention"),
        _l(
            "Your organization will be listed as a former member. No approval is needed. "
            "You can cancel the withdrawal until midnight on the day it takes effect."
        ),
        _l("Your withdrawal has been recorded."),
        button=_l("Confirm the withdrawal"),
    ),
    "withdrawal-retraction": ActionTexts(
        _l("Cancel the withdrawal"),
        _l("Your organization remains a member, without a break."),
        _l("The withdrawal has been cancelled. Your organization remains a member."),
        button=_l("Remain a member"),
    ),
}
"""The actions by their names in ``allowed_actions``, in the order in which the member's page offers them."""
