"""API errors about bulletins."""

from shared.kernel.errors import NotFound
from shared.kernel.text import Text


class EditionUnknown(NotFound):
    """No bulletin has this number."""

    zh = "没有此编号的成员通报。"
    title = Text("没有该期通报", "Bulletin not found")
