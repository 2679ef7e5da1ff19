"""The names of categories."""

from services.portal.client.notifications.inbox import MessageHeading
from services.portal.web.i18n import _lp, pgettext

CATEGORIES = {
    "meeting": _lp("category", "Meeting"),
    "consultation": _lp("category", "Consultation"),
    "regulation": _lp("category", "Regulation"),
    "policy": _lp("category", "Policy"),
    "self_discipline": _lp("category", "Self-discipline"),
    "other": _lp("category", "Other"),
}
"""The categories of a circular. The API has three of them as subcategories of ``self_discipline``."""

MESSAGE_CATEGORIES = CATEGORIES | {
    "register": _lp("category", "Membership changes"),
    "proposal": _lp("category", "Proposals"),
    "ballot": _lp("category", "Ballots"),
    "convention": _lp("category", "Convention"),
    "case": _lp("category", "Cases and disputes"),
    "representation": _lp("category", "Organization and representatives"),
    "petition": _lp("category", "Questions and requests"),
}


def split_category(name: str) -> tuple[str, str | None]:
    """Return the API's category and subcategory for one of the ``CATEGORIES``."""
    is_subcategory = name in ("meeting", "consultation", "other")
    return ("self_discipline", name) if is_subcategory else (name, None)


def category_of(message: MessageHeading) -> str:
    """Return the label of a message's category.

    The API's categories are meant for members, so messages about staff and approvals get their own.
    """
    if ".pending_act." in message.kind:
        return pgettext("category", "Approvals")
    if ".officer" in message.kind:
        return pgettext("category", "Staff")
    return str(MESSAGE_CATEGORIES.get(message.subcategory or message.category, ""))
