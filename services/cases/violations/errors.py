"""API errors about violation cases."""

from typing import ClassVar

from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text


class RespondentNotCovered(Conflict):
    """The organization was never a member, or it left longer ago than ``violation.after_exit_term`` (Art. 22)."""

    zh = "该单位从未加入，或者退出已超过规定期限（第二十二条）。"
    title = Text("该单位不在公约约束范围内", "This organization is not bound by the convention")


class UnknownProvision(Invalid):
    """No version of the convention has a provision with this id. ``GET /v1/convention`` lists the provisions."""

    zh = "公约的任何版本都没有此编号的条款。"
    title = Text("公约中没有该条款", "The convention has no such provision")
    places = ("/allegations", "/findings")
    reasons: ClassVar = {
        "unknown_provision": Text("公约中没有这一条款。", "The convention has no such article.")
    }


class ProvisionRepealed(Invalid):
    """The provision has been repealed. It does not apply to conduct on or after ``repealed_on``, and cannot be the
    subject of an inspection.
    """

    zh = "该条款已废止，不适用于 ``repealed_on`` 起的行为，也不能再就其开展检查。"
    title = Text("该条款已废止", "The provision was repealed")
    places = ("/allegations", "/findings", "/provisions")


class OutsideMembership(Invalid):
    """All of the conduct took place while the organization was not a member, or before the convention came into force
    (Art. 22).
    """

    zh = "全部行为均发生在该单位的成员期间之外，或者在公约生效之前（第二十二条）。"
    title = Text("行为不在成员期间或公约生效期间", "The conduct is not covered by the convention")
    places = ("/allegations",)
