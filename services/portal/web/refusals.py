"""The messages for API errors. Most are the API's own; those written for programmers are replaced."""

from http import HTTPStatus

from services.portal.api import Refused
from services.portal.client.models import Withheld
from services.portal.web.i18n import _, _l

MESSAGES = {
    "action_unavailable": _l(
        "This can no longer be done. The record has changed since you opened the form."
    ),
    "acts_for_another": _l(
        "You switched organization after opening this form, perhaps in another window. Nothing was sent."
    ),
    "address_too_long": _l("The address is too long. If you searched, use fewer words."),
    "body_too_slow": _l("The connection was too slow or was interrupted. Please try again."),
    "cross_site_form": _l("This form came from another website, so it was not accepted."),
    "cursor_invalid": _l("This link has expired. Open the list again."),
    "forbidden": _l("You can view this, but you do not have permission to change it."),
    "form_moved": _l(
        "The site has been upgraded since you opened this form, and the form has changed."
    ),
    "form_unreadable": _l(
        "The form is too large or damaged, so it was not sent. Go back, and shorten it or attach long texts as files."
    ),
    "internal_fault": _l("Something went wrong on our side. Nothing was changed."),
    "invalid_request": _l("Something in the form or in the address is not valid. Please check it."),
    "key_used_differently": _l(
        "You have already sent this form, with other content. Your changes were not saved. "
        "To send this as a second one, press the button again."
    ),
    "media_type_unsupported": _l("This type of file is not accepted. Please use another format."),
    "member_not_named": _l("You represent several organizations. Choose one first."),
    "not_allowed_now": _l(
        "This cannot be done at this stage. Somebody else may have done it already."
    ),
    "not_found": _l("It does not exist, or you do not have access to it."),
    "outdated": _l(
        "Somebody changed this record while you had it open, so the form was not sent. "
        "Check what has changed, then send it again."
    ),
    "outside_membership": _l(
        "The convention does not cover these dates: it was not yet in force, or the organization was not a member. "
        "Check the dates. If they are right, no case can be opened."
    ),
    "precondition_required": _l("This page was out of date. Check it, then send the form again."),
    "role_missing": _l("Only staff with the required role can do this."),
    "sign_in_required": _l("Please sign in first."),
    "still_running": _l("Your form is still being processed. Please check again in a moment."),
    "unavailable": _l("The service is unavailable. Please try again in a few minutes."),
    "wrong_capacity": _l("You can view this, but somebody else must take this step."),
}


class ActionUnavailable(Refused):
    """Raised if the visitor opens the form of an action that the record does not allow them.

    ``what_happened`` is shown if the form has been submitted.
    """

    def __init__(self, withheld: Withheld | None, what_happened: str = "") -> None:
        super().__init__(403, {"code": "action_unavailable", "what_happened": what_happened})
        self.withheld = withheld


class TooManyRows(Refused):
    """Raised if a submitted form has more rows than its repeated field allows."""

    def __init__(self, label: str, limit: int) -> None:
        detail = _(
            "“%(field)s” can have at most %(count)s rows. Go back, remove some, and send the form again.",
            field=label or _("Rows"),
            count=limit,
        )
        super().__init__(
            HTTPStatus.UNPROCESSABLE_ENTITY, {"code": "too_many_rows", "detail": detail}
        )


def message_of(refusal: Refused) -> str:
    """Explain an error in the current language."""
    problem = refusal.problem
    if refusal.code == "body_too_large":
        return _("This is too large. The limit is %(size)s KB.", size=problem["most_kilobytes"])
    if refusal.status in (HTTPStatus.BAD_GATEWAY, HTTPStatus.GATEWAY_TIMEOUT):
        return str(MESSAGES["unavailable"])
    if problem.get("what_happened"):
        return str(problem["what_happened"])

    fallback = MESSAGES["unavailable" if refusal.is_temporary else "not_allowed_now"]
    api_message = problem.get("detail") or problem.get("title") or fallback
    if problem.get("reason") == "busy":
        return str(api_message)
    return str(MESSAGES.get(refusal.code, api_message))
