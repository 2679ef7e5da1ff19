"""The wording of the actions that serve a paper by post, because none of the member's people can read cases."""

from dataclasses import replace

from services.portal.views.cases.actions import ACTIONS
from services.portal.web.forms import ActionTexts
from services.portal.web.i18n import _l

_ISSUED = _l(
    "The letter is ready, but the member does not have it yet. Print it and post it today."
)

POSTAL_ACTIONS = {
    "service": ActionTexts(
        _l("Issue the notice of investigation"),
        _l(
            "You get a letter to print and post, together with its attachments. The member’s time to respond begins "
            "today. This cannot be undone."
        ),
        _ISSUED,
    ),
    "findings": ActionTexts(
        ACTIONS["findings"].label,
        _l(
            "You get a letter to print and post. The member’s time to comment begins today. Then a different officer "
            "decides. You can revise the findings until the decision."
        ),
        _ISSUED,
    ),
    "decision": replace(
        ACTIONS["decision"],
        explanation=_l(
            "You get a letter to print and post. The member’s time to appeal begins today. Afterwards, the decision "
            "can be changed only on appeal or by reopening the case."
        ),
        done=_ISSUED,
    ),
    "reconsideration": replace(
        ACTIONS["reconsideration"],
        explanation=_l(
            "You get a letter to print and post. The outcome can be harsher only if the association reopened the case "
            "and the member has been heard. Afterwards, it can be changed only by reopening the case."
        ),
        done=_ISSUED,
    ),
    "extension": replace(
        ACTIONS["extension"],
        explanation=_l(
            "Tell the member the new date: it appears on the letter when you print it again. The supervising authority "
            "can read your reasons if you extend one of the association’s deadlines or suspend the case. An extended "
            "deadline cannot be shortened again."
        ),
    ),
}
