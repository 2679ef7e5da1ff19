"""API errors about the founding of the convention."""

from collections.abc import Mapping
from typing import ClassVar

from shared.kernel.errors import Conflict, Invalid
from shared.kernel.text import Text


class UnitNotAcceptable(Invalid):
    """The member register cannot accept some details of the initiating organizations.

    ``errors`` lists the invalid fields.
    """

    zh = "发起单位的部分信息不符合成员名册的要求，请核对所列各项。"
    title = Text("发起单位信息有误", "An initiating organization has invalid details")


class UnitsNotDistinct(Invalid):
    """List each initiating organization only once.

    ``errors`` lists the duplicate identifiers.
    """

    zh = "名单中有重复的发起单位，每家单位只能填写一次。"
    title = Text("发起单位重复", "An initiating organization is listed twice")


class SignedAlready(Conflict):
    """You have already signed for every initiating organization that you represent (Art. 26)."""

    zh = "您所代表的发起单位均已签署（第二十六条）。"
    title = Text("您已签署", "You have already signed")


class FoundingBegun(Conflict):
    """The initiating organizations cannot be changed after all of them have signed (Art. 26)."""

    zh = "全部发起单位均已签署，不能再更改发起单位（第二十六条）。"
    title = Text(
        "全部发起单位均已签署，名单不能更改",
        "The initiating organizations cannot be changed after all of them have signed",
    )


class AlreadyValid(Conflict):
    """The founding procedure applies only to a convention that was imported with ``awaits_founding`` and is not
    published yet (Art. 26).
    """

    zh = "发起程序仅适用于导入时注明尚待发起单位签署、且尚未公布的公约（第二十六条）。"
    title = Text(
        "公约已经生效，无需发起单位",
        "The convention is already valid and needs no initiating organizations",
    )


class TextChanged(Conflict):
    """The text or its rules have changed since you read them. Read them again before you sign."""

    zh = "您阅读之后，公约文本或工作规则已有修改，请重新阅读后再签署。"
    title = Text("公约文本已有改动", "The text has changed")


class SectorGone(Conflict):
    """One of your organization's sectors is missing from the new text. You can sign once the secretary has corrected
    the list.
    """

    zh = "新文本中已没有贵单位所属的分支行业，请待秘书处更正名单后再签署。"
    title = Text("名单须先更正", "The list must be corrected first")


class ListNotAcceptable(Invalid):
    """The list contains errors, so nothing was changed.

    ``errors`` lists each error, with its ``line`` and ``column`` where applicable.
    """

    zh = "名单有误，未作任何更改。"
    title = Text("发起单位名单有误", "The list of initiating organizations contains errors")
    reasons: ClassVar[Mapping[str, Text]] = {
        "no_sign_in_by_mail": Text(
            "本系统未使用邮箱登录，名单中的人员将无法签署。请逐一填写各单位及其账号。",
            "This system does not use e-mail addresses for sign-in, so the people on the list could not sign. Enter the organizations one by one, with their accounts.",
        ),
        "no_units": Text(
            "未找到单位。请连同表头一起复制。",
            "No organizations were found. Copy the rows together with the column headers.",
        ),
        "too_many_units": Text(
            "发起单位最多200家。", "At most 200 organizations can found a convention."
        ),
        "above_the_columns": Text(
            "该单位位于表头上方，请将表头移到第一行。",
            "This organization is above the column headers. Move the headers to the top.",
        ),
        "missing_column": Text("缺少此列。", "This column is missing."),
        "column_twice": Text(
            "该列重复，请删除其中一列。", "This column appears twice. Remove one of them."
        ),
        "quotation_mark": Text(
            "缺少或多出一个引号。", "A quotation mark is missing, or there is one too many."
        ),
        "empty": Text("请填写。", "This field is required."),
        "wrong": Text("格式有误，请核对。", "This value is not valid. Check it."),
        "unknown_sector": Text("公约中没有该分支行业。", "The convention has no such sector."),
        "unit_twice": Text("该单位在名单中重复。", "This organization is listed twice."),
    }
