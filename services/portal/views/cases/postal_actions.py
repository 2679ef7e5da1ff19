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
            "when you mark it as posted. This cannot be undone."
        ),
        _ISSUED,
    ),
    "findings": ActionTexts(
        ACTIONS["findings"].label,
        _l(
            "You get a letter to print and post. The member’s time to comment begins when you mark it as posted. Then "
            "a different officer decides. You can revise the findings until the decision."
        ),
        _ISSUED,
    ),
    "decision": replace(
        ACTIONS["decision"],
        explanation=_l(
            "You get a letter to print and post. The member’s time to appeal begins when you mark it as posted. "
            "Afterwards, the decision can be changed only on appeal or by reopening the case."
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
            "If the member’s deadline moves, you get a letter with your reasons to print and post. The supervising "
            "authority can read them and the attachments if you extend one of the association’s deadlines or suspend "
            "the case. An extended deadline cannot be shortened again."
        ),
    ),
    "extension-refusal": replace(
        ACTIONS["extension-refusal"],
        explanation=_l(
            "You get a letter with your reasons to print and post. The member keeps as many days as it had left when "
            "it asked."
        ),
    ),
    "rejection": replace(
        ACTIONS["rejection"],
        explanation=_l(
            "The officer regains access to the case, and is assigned again unless somebody has taken over. All members "
            "can read your reasons once the result is published. This cannot be undone."
        ),
    ),
    "joining": replace(
        ACTIONS["joining"],
        explanation=_l(
            "Use this if two cases concern the same facts. This case ends, and the other one takes over its "
            "complaints and the member’s statements. To carry over allegations, issue them in the other case. If they "
            "have been issued in this one, you get a letter to print and post. This cannot be undone."
        ),
    ),
    "discontinuance": replace(
        ACTIONS["discontinuance"],
        explanation=_l(
            "Use this if the case was opened by mistake. If the notice of investigation has been issued, you get a "
            "letter with your reasons to print and post, and a result must still be published. Otherwise the member is "
            "not told, and any complaints are screened again. This cannot be undone."
        ),
    ),
    "reopening": replace(
        ACTIONS["reopening"],
        explanation=_l(
            "You get a letter with your reasons to print and post. The member’s time to respond begins when you mark it "
            "as posted. The decision and the published result stand until an officer who has had no part in the case "
            "reviews them, and a cancellation of membership is not put on hold. This cannot be undone."
        ),
    ),
}
