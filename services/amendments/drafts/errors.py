"""API errors for proposal drafts."""

from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class DraftSubmitted(Conflict):
    """The draft has already been submitted, so it cannot be edited, deleted or submitted again."""

    zh = "该草稿已经提交，不能再修改、删除或提交。"
    title = Text("草稿已经提交", "The draft has been submitted")
