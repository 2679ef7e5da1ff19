"""API errors for personal data deletion requests."""

from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text


class AlreadyRequested(Conflict):
    """Your earlier request is still awaiting a response. To submit a different request, close the earlier one first."""

    zh = "您此前的请求尚待答复。如需提出新的请求，请先撤回原请求。"
    title = Text("已有待答复的请求", "A request is already pending")


class PersonNotChosen(Conflict):
    """Several contact persons have used this mailbox. First choose the person whom the request concerns."""

    zh = "该邮箱曾由多名联系人使用，请先选择本请求涉及的人。"
    title = Text("尚未选择联系人", "The person has not been chosen")


class PersonNotListed(Invalid):
    """This person is not among those who have used the mailbox. Read the list of people again."""

    zh = "该邮箱的联系人中没有此人，请重新打开名单。"
    title = Text("没有该联系人", "Unknown contact person")
    places = ("/people",)
