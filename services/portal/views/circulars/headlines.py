"""What a message about a matter says has happened. Its title is vague, because it is also the subject of an e-mail."""

from services.portal.client.notifications.inbox import MessageHeading
from services.portal.web.i18n import _l, _lp

MATTER_UPDATED = "cases.matter.updated.v1"

HEADLINES = {
    "service": _l("The association is investigating your organization"),
    "findings": _l("The findings of the investigation have been recorded"),
    "circular": _l("Decision: internal circular"),
    "cancellation": _l("Decision: membership cancelled"),
    "no_measure": _l("Decision: no sanction"),
    "discontinued": _l("Case discontinued"),
    "confirmed": _l("Decision upheld"),
    "replaced": _l("Decision changed"),
    "annulled": _l("Decision set aside"),
    "reopening": _l("Case reopened"),
    "merged": _l("The case has been merged into another"),
    "effect": _l("The membership has ended"),
    "publication": _lp("case event", "Result published"),
    "letter": _l("Your letter has been recorded"),
    "letter-in-error": _l("Letter marked as entered in error"),
    "missed": _l("Deadline missed"),
    "filing": _l("A dispute has been opened"),
    "response": _l("A statement has been added"),
    "offer": _l("A settlement has been offered"),
    "offer-refusal": _l("An offer has been refused"),
    "acceptance": _l("An offer has been accepted"),
    "settlement": _l("The dispute has been settled"),
    "partial-settlement": _l("The dispute has been partly settled"),
    "mediation": _l("Mediation has begun"),
    "ending": _l("The dispute has ended without a settlement"),
    "opening": _l("Your complaint is being investigated"),
    "joining": _l("Your complaint is being investigated"),
    "refusal": _l("Your complaint will not be investigated"),
    "question": _l("The association has asked about your complaint"),
    "answer": _l("Your complaint has been answered"),
    "returning": _l("The matter has been returned for more work"),
    "review": _l("Self-assessment accepted"),
    "addendum": _l("The text of the result has been corrected"),
    "assignment": _l("An officer has been assigned"),
    "association-late": _l("The association has missed a deadline"),
    "challenge": _l("A party has objected to an officer"),
    "confirmation": _l("Predecessor’s work confirmed"),
    "decision": _l("Decision made"),
    "extension": _l("Deadline extended"),
    "extension-refusal": _l("More time refused"),
    "extension-request": _l("A party has asked for more time"),
    "mediation-consent": _l("A party has agreed to mediation"),
    "mediation-refusal": _l("A party has refused mediation"),
    "objection": _l("An objection has been raised"),
    "reconsideration": _l("Appeal decided"),
    "reconsideration-request": _l("An appeal has been filed"),
    "rejection": _l("Objection to an officer rejected"),
    "resumption": _l("Case resumed"),
    "session": _l("Minutes have been added"),
    "suspension": _l("Case suspended"),
    "withdrawal": _l("A party has withdrawn"),
}
"""What happened in a matter, by a message's ``step``. Unlike its title, this asks for nothing that may be done by now."""


def what_happened(message: MessageHeading) -> str:
    """Return the headline for the step that a message announces, or "" if its title says all that is known."""
    if message.kind != MATTER_UPDATED:
        return ""

    is_merger = message.step == "joining" and "/violation-cases/" in message.link
    step = "merged" if is_merger else message.step
    return str(HEADLINES.get(step or "", ""))
