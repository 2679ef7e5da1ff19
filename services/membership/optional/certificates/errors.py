"""API errors about certificates of membership."""

from shared.kernel.errors import Conflict, NotFound
from shared.kernel.text import Text


class NeverLeft(Conflict):
    """This organization has no past membership. A certificate of its current membership can be issued instead."""

    zh = "该单位没有已终止的成员资格，可以出具现有成员资格的证明。"
    title = Text("没有已终止的成员资格", "No past membership")


class CertificateUnknown(NotFound):
    """There is no membership certificate with this id."""

    zh = "没有此标识的成员资格证明。"
    title = Text("查无此证明", "No such certificate")
