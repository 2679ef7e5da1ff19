"""API errors for membership applications."""

from shared.kernel.errors import Conflict, Forbidden, Invalid
from shared.kernel.text import Text


class TooManyApplications(Conflict):
    """You have ``most`` applications in progress, which is the limit. Retract one, or wait for a decision."""

    zh = "您的在办申请已达上限 ``most`` 件。请撤回一件或等待决定。"
    title = Text("在办申请过多", "Too many applications in progress")


class TooManyDocuments(Conflict):
    """The application already has the maximum of ``most`` documents."""

    zh = "该申请的材料已达上限 ``most`` 份。"
    title = Text("材料过多", "Too many documents")


class NotTheApplicant(Forbidden):
    """Only the applicant can resubmit or retract the application, or add mandates to it."""

    zh = "只有申请人可以重新提交或撤回申请，或为其提交授权。"
    title = Text("仅限申请人办理", "Only the applicant may do this")
    who_can = Text("提交申请的人", "the person who applied")


class HandlerIsParty(Forbidden):
    """Registrars cannot handle an application in which they are the applicant, the legal representative or an
    authorized signatory.
    """

    zh = "登记人员不得办理自己作为申请人、法定代表人或受托签署人的申请。"
    title = Text("经办人须与申请单位无关", "The registrar is a party to this application")
    who_can = Text("另一名登记员", "another registrar")


class HandlerDecidedCancellation(Forbidden):
    """Registrars who took part in cancelling a unit's membership cannot handle its application to rejoin
    (Art. 23, 28).
    """

    zh = "参与过除名决定的登记人员不得办理该单位的重新加入（第二十三条、第二十八条）。"
    title = Text("曾参与除名决定者须回避", "The registrar took part in cancelling this membership")
    who_can = Text("另一名登记员", "another registrar")


class MissingItemsUnnamed(Invalid):
    """To return an application, list the items that are missing."""

    zh = "退回申请时须列明所缺材料。"
    title = Text("须写明缺少的材料", "State what is missing")
    places = ("/missing",)


class GroundNotLawful(Invalid):
    """An application can be refused only on one of these grounds (Art. 28): ``lawful_grounds``."""

    zh = "拒绝申请只能依据规定的理由（第二十八条）：``lawful_grounds``。"
    title = Text("拒绝理由不在规定之列", "This is not a lawful ground for refusal")
    places = ("/ground",)


class ReasonsMissing(Invalid):
    """Please give reasons. They are required to refuse an application (Art. 28), to close an application because the
    applicant is not authorized, to issue an access code for a member that already has a representative, and to uphold a
    termination to which a unit has objected.
    """

    zh = "请说明理由。拒绝申请（第二十八条）、因申请人未获委托而终结申请、为已有代表的成员签发启用码、维持单位已提出异议的终止登记，均须说明理由。"
    title = Text("须说明理由", "Reasons are required")
    places = ("/reasons",)


class RulesNotAccepted(Conflict):
    """The application cannot be approved, because the applicant has not accepted the rules (Art. 28).

    Return the application, or refuse it on the ground given in ``lawful_ground``.
    """

    zh = "申请人尚未承诺遵守公约，不能批准申请（第二十八条）。"
    title = Text("申请人未承诺遵守公约", "The applicant has not accepted the rules")
    who_can = Text(
        "登记员，但须先退回申请，由申请人承诺遵守公约",
        "a registrar, once the application has been returned and the applicant has accepted the rules",
    )


class NotEntitledToSign(Forbidden):
    """Only the legal representative or a person with a valid mandate can sign for the unit to join (Art. 26).

    The mandate must be on file and valid at the time of signing. The application stays approved until an authorized
    person signs.
    """

    zh = "只有法定代表人或持有效授权的人可以签署加入书（第二十六条）。"
    title = Text("签署人无有效授权", "The signatory has no valid mandate")
    who_can = Text(
        "申请中写明的法定代表人，或者申请人提交了委托的人",
        "the legal representative named in the application, or a person whom the applicant has authorized to sign",
    )


class HandledByRepresentative(Forbidden):
    """Registrars who handled an application cannot sign for the unit to join, or receive a mandate from it."""

    zh = "办理过该申请的登记人员不得签署加入书，也不得取得该单位的授权。"
    title = Text(
        "经办人不得代表申请单位",
        "A registrar who handled the application cannot represent the unit",
    )
