"""The words for the rules of a reply slip's question, on paper, in the preview and in the reply form."""

from services.portal.client.notifications.circulars import ReplyFormQuestion
from services.portal.web.i18n import _
from shared.slips.lines import stated_maximum


def requirement_of(question: ReplyFormQuestion) -> str:
    """Say when a question needs an answer. The text is empty if the question has no such rule."""
    if question.required_if:
        answers = _(" or ").join(f"“{option}”" for option in question.required_if)
        return _("required if the first answer is %(answers)s", answers=answers)
    return _("required") if question.required else ""


def limit_of(question: ReplyFormQuestion, *, always: bool = False) -> str:
    """Say how many options or files a question takes. Unless ``always``, do not repeat what its own text says."""
    if not question.max_answers:
        return ""
    if question.kind == "file":
        return _("up to %(count)d files", count=question.max_answers)
    if not always and question.max_answers == stated_maximum(question.text):
        return ""
    return _("choose up to %(count)d", count=question.max_answers)


def rules_of(question: ReplyFormQuestion, *, always: bool = False) -> str:
    return _("; ").join(filter(None, [requirement_of(question), limit_of(question, always=always)]))
