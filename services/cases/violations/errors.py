"""API errors about violation cases."""

from typing import ClassVar

from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text


class RespondentNotCovered(Conflict):
    """The organization was never a member, or it left longer ago than ``violation.after_exit_term`` (Art. 22)."""

    zh = "该单位从未加入公约，或者退出时间已超过可以立案的期限（第二十二条）。"
    title = Text("该单位不受公约约束", "This organization is not bound by the convention")


class UnknownProvision(Invalid):
    """No version of the convention has a provision with this id. ``GET /v1/convention`` lists the provisions."""

    zh = "公约的各个版本中均没有该编号的条款。"
    title = Text("公约中没有该条款", "The convention has no such provision")
    places = ("/allegations", "/findings")
    reasons: ClassVar = {
        "unknown_provision": Text("公约中没有这一条款。", "The convention has no such article.")
    }


class ProvisionRepealed(Invalid):
    """The provision has been repealed. It does not apply to conduct on or after ``repealed_on``, and cannot be the
    subject of an inspection.
    """

    zh = "该条款已废止，不适用于 ``repealed_on`` 及以后的行为，也不能作为督促检查的依据。"
    title = Text("该条款已废止", "The provision was repealed")
    places = ("/allegations", "/findings", "/provisions")


class OutsideMembership(Invalid):
    """All of the conduct took place while the organization was not a member, or before the convention came into force
    (Art. 22).
    """

    zh = "所述行为均发生在该单位不是成员期间，或者公约施行之前（第二十二条）。"
    title = Text("所述行为不适用本公约", "The conduct is not covered by the convention")
    places = ("/allegations",)


class ConductInFuture(Invalid):
    """The first day of the conduct is later than today. Check the year."""

    zh = "行为的开始日期不得晚于今天，请核对年份。"
    title = Text("开始日期晚于今天", "The conduct starts in the future")
    places = ("/allegations",)
