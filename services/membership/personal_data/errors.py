"""API errors about requests to delete personal data."""

from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class AlreadyRequested(Conflict):
    """Your earlier request still waits for its answer. To ask for something else, close it first."""

    zh = "您此前的请求尚待答复。如需提出其他请求，请先结束该请求。"
    title = Text("已有待答复的请求", "A request is open")
