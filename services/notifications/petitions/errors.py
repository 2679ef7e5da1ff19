"""API errors about petitions."""

from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text


class PetitionsUnknown(Invalid):
    """Some of the selected requests do not exist."""

    zh = "所选的意见或咨询中有的不存在。"
    title = Text("部分意见或咨询不存在", "Some of the requests do not exist")


class AnswerUnchanged(Invalid):
    """The corrected answer is identical to the current answer."""

    zh = "更正后的答复与现有答复相同。"
    title = Text("答复没有变化", "The answer is the same")
    places = ("/text",)


class PetitionerNotMember(Conflict):
    """A request can be entered only for an organization that is currently a member."""

    zh = "该单位目前不是成员单位，不能为其登记意见或咨询。"
    title = Text("该单位不是成员单位", "The organization is not a member")
