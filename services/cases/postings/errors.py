"""API errors about papers that are sent by post."""

from shared.kernel.errors import Invalid
from shared.kernel.text import Text


class PostingOutOfRange(Invalid):
    """The day of posting must be between ``earliest_on``, the date of the paper, and ``latest_on``."""

    zh = "寄出日期须在 ``earliest_on``（文书的日期）至 ``latest_on`` 之间。"
    title = Text("寄出日期有误", "The day of posting is not possible")
    places = ("/posted_on",)
