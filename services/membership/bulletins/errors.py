"""API errors about bulletins."""

from shared.kernel.errors import NotFound
from shared.kernel.text import Text


class EditionUnknown(NotFound):
    """No list of membership changes has this number."""

    zh = "没有该期成员变动公告。"
    title = Text("没有该期公告", "Membership changes not found")
