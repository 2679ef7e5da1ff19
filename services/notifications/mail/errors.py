"""API errors for the e-mails that a secretary asks for."""

from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class NoMailServer(Conflict):
    """This installation has no mail server, so it cannot send e-mail."""

    zh = "本系统未配置邮件服务器，无法发送邮件。"
    title = Text("未配置邮件服务器", "No mail server is configured")


class NoOwnEmailAddress(Conflict):
    """Your e-mail address is not known. Enter it for the e-mail reminder of your inbox, and try again."""

    zh = "系统没有您的邮箱地址。请先在“消息”的邮件提醒中填写，然后重试。"
    title = Text("没有您的邮箱地址", "Your e-mail address is not known")


class NoEmailRecipient(Conflict):
    """This member has no working e-mail address that receives this notice. Phone or write to it instead."""

    zh = "该单位没有可接收此通知的有效邮箱，请电话联系或邮寄。"
    title = Text("该单位没有可用的邮箱", "This member has no working e-mail address")
