"""API errors about petitions."""

from shared.kernel.errors import Invalid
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
