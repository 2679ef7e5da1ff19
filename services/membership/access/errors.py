"""API errors about inviting members by e-mail."""

from shared.kernel.errors import Conflict
from shared.kernel.text import Text


class EmailSignInDisabled(Conflict):
    """Members cannot be invited by e-mail, because they sign in with the association's own identity provider. Issue
    access codes instead.
    """

    zh = "成员单位通过协会自有的登录服务登录，不能通过邮件邀请。请改为签发启用码。"
    title = Text("不能通过邮件邀请", "Invitations by e-mail are not available")


class NobodyToInvite(Conflict):
    """No member can be invited. They have already been invited or have signed in, or they have no usable contact
    address.
    """

    zh = "没有可以邀请的成员单位：各单位已受邀或已登录，或者没有可用的联系邮箱。"
    title = Text("没有可以邀请的成员单位", "There is no member to invite")
