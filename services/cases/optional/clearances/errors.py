"""API errors about clearances."""

from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class HasResult(Conflict):
    """A published result finds a breach by this unit, so it gets no certificate that there is none."""

    zh = "已有公布的案件结果认定该单位违反公约，因此不能出具无违约记录证明。"
    title = Text("该单位有违约记录", "There is a result against this unit")
