"""API errors for personal data deletion requests."""

from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class AlreadyRequested(Conflict):
    """Your earlier request is still awaiting a response. To submit a different request, close the earlier one first."""

    zh = "您此前的请求尚待答复。如需提出新的请求，请先撤回原请求。"
    title = Text("已有待答复的请求", "A request is already pending")
