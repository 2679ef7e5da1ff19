"""API errors for membership applications."""

from shared.kernel.errors import Conflict, Forbidden, Invalid
from shared.kernel.text import Text


class TooManyApplications(Conflict):
    """You have ``most`` applications in progress, which is the limit. Withdraw one, or wait for a decision."""

    zh = "您正在办理的申请已达上限（``most`` 件）。请撤回一件，或等待审核结果。"
    title = Text("在办申请过多", "Too many applications in progress")


class TooManyDocuments(Conflict):
    """The application already has the maximum of ``most`` documents."""

    zh = "每份申请最多上传 ``most`` 份材料。"
    title = Text("材料过多", "Too many documents")


class NotTheApplicant(Forbidden):
    """Only the applicant can resubmit or withdraw the application, or add authorizations to it."""

    zh = "只有申请人可以重新提交、撤回申请或添加授权。"
    title = Text("仅限申请人办理", "Only the applicant may do this")
    who_can = Text("申请人本人", "the person who applied")


class HandlerIsParty(Forbidden):
    """Registrars cannot handle an application in which they are the applicant, the legal representative or an
    authorized signatory.
    """

    zh = "会籍管理员是该申请的申请人、法定代表人或受托签署人的，应当回避。"
    title = Text("您与该申请有利害关系，应当回避", "The registrar is a party to this application")
    who_can = Text("另一名会籍管理员", "another registrar")


class HandlerDecidedCancellation(Forbidden):
    """Registrars who took part in expelling a member cannot handle its application to rejoin
    (Art. 23, 28).
    """

    zh = (
        "曾参与取消该单位成员资格的会籍管理员，不得办理其重新加入的申请（第二十三条、第二十八条）。"
    )
    title = Text(
        "您曾参与取消其成员资格，应当回避", "The registrar took part in cancelling this membership"
    )
    who_can = Text("另一名会籍管理员", "another registrar")


class MissingItemsUnnamed(Invalid):
    """To return an application, list the items that are missing."""

    zh = "退回申请时须列明所缺材料。"
    title = Text("须写明缺少的材料", "State what is missing")
    places = ("/missing",)


class GroundNotLawful(Invalid):
    """An application can be refused only on one of these grounds (Art. 28): ``lawful_grounds``."""

    zh = "不予批准须依据规定的理由（第二十八条）：``lawful_grounds``。"
    title = Text("不予批准的理由不符合规定", "This is not a lawful ground for refusal")
    places = ("/ground",)


class ReasonsMissing(Invalid):
    """Please give reasons. They are required to refuse an application (Art. 28), to close an application because the
    applicant is not authorized, to issue an access code for a member that already has a representative, and to uphold a
    termination to which a member has objected.
    """

    zh = "请填写理由。不予批准申请（第二十八条）、因申请人未获授权而终止申请、为已有授权代表的成员单位签发启用码、收到异议后维持终止登记，均须说明理由。"
    title = Text("请填写理由", "Reasons are required")
    places = ("/reasons",)


class RulesNotAccepted(Conflict):
    """The application cannot be approved, because the applicant has not accepted the rules (Art. 28).

    Return the application, or refuse it on the ground given in ``lawful_ground``.
    """

    zh = "申请人尚未承诺遵守公约，不能批准申请（第二十八条）。"
    title = Text("申请人未承诺遵守公约", "The applicant has not accepted the rules")
    who_can = Text(
        "会籍管理员（须先退回申请，由申请人承诺遵守公约）",
        "a registrar, once the application has been returned and the applicant has accepted the rules",
    )


class NotEntitledToSign(Forbidden):
    """Only the legal representative or a person with a valid authorization can sign for the organization to join (Art.
    26).

    The mandate must be on file and valid at the time of signing. The application stays approved until an authorized
    person signs.
    """

    zh = "只有法定代表人或持有效授权的人员可以签署加入书（第二十六条）。"
    title = Text("签署人无有效授权", "The signatory is not authorized")
    who_can = Text(
        "申请中填写的法定代表人，或申请人已为其提交授权的签署人",
        "the legal representative named in the application, or a person whom the applicant has authorized to sign",
    )


class HandledByRepresentative(Forbidden):
    """Registrars who handled an application cannot sign for the organization to join, or become its representative."""

    zh = "办理过该申请的会籍管理员不得签署加入书，也不得担任该单位的授权代表。"
    title = Text(
        "承办人不得代表申请单位",
        "A registrar who handled the application cannot represent the organization",
    )


class PaperDateNotValid(Invalid):
    """The date on the instrument of accession cannot be later than today, or more than a year before the application."""

    zh = "加入书的签署日期不得晚于今天，也不得早于申请日期一年以上。"
    title = Text("签署日期有误", "The date of the instrument is not valid")
    places = ("/signed_on",)


class PaperNotAttached(Invalid):
    """The signed copy must be one of this application's documents. Upload it first."""

    zh = "签字盖章的加入书须是本申请的材料，请先上传。"
    title = Text("本申请没有这份材料", "The document is not part of this application")
    places = ("/document_id",)
