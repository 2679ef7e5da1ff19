"""API errors about actions on matters and about documents."""

from shared.kernel.errors import Conflict, Forbidden, Invalid
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.text import Text


class WrongCapacity(Forbidden):
    """You can see this matter, but your role in it does not allow this action. Actions available now:
    ``allowed_actions``.
    """

    zh = "您可以查看本事项，但以您的身份不能办理此事。目前可以办理：``allowed_actions``。"
    title = Text("以您在本事项中的身份不能办理此事", "Not allowed for your role in this matter")


class HasAnotherCapacity(Forbidden):
    """A person or unit has only one role in a matter and cannot change it.

    For example, the investigator, the decider and the reviewer of a case are three different people.
    """

    zh = "一人或一单位在同一事项中只有一种身份，不能改变。"
    title = Text("已以其他身份参与本事项", "Already involved in another role")
    who_can = Text(
        "未参与本事项的另一名官员", "another officer who has not been involved in the matter"
    )


class TookPart(Forbidden):
    """An officer who opened, reopened or reviewed the case, wrote its allegations or published its result cannot
    decide, review or discontinue it. Another officer must do this (Art. 22, 23).
    """

    zh = "立案、拟定指控、公布结果、提起重审或作过复议决定的人员不能决定、复议或终止本案，须由另一名人员办理。"
    title = Text("曾参与办理本案", "You took part in this case")
    who_can = Text(
        "未参与本案的另一名案件官员", "another case officer who has not been involved in the case"
    )


class OutsidersOnlyJudge(Forbidden):
    """An external person can only decide or review a case. Only case officers can investigate."""

    zh = "外部人员只能决定或复议案件，调查须由案件官员进行。"
    title = Text("外部人员不能调查", "External persons cannot investigate")


class CrossReport(Forbidden):
    """You are handling an open case between the same two units with the roles reversed. Another officer must take this
    case.
    """

    zh = "您正在办理同样两个单位之间角色相反的未结案件，本案须由另一名人员办理。"
    title = Text("正在办理相同双方的另一案件", "Already handling another case between these units")


class SourceUnknown(Invalid):
    """The matter you referred to does not exist, is of the wrong kind or status, or is not visible to you."""

    zh = "所引事项不存在、种类或状态不符，或者您无权查看。"
    title = Text(
        "所引事项不存在或不可引用", "The referenced matter does not exist or cannot be used"
    )
    places = ("/follows", "/source_id", "/case_id")


class OfferNotOpen(Conflict):
    """The offer does not exist, its author has replaced it, or it was not made to your unit."""

    zh = "该方案不存在，已被提出者替换，或者不是向贵单位提出的。"
    title = Text("该方案不存在或不再有效", "The offer does not exist or is no longer valid")


class ActsForBothSides(Invalid):
    """You have also acted for another party in this dispute. If your unit knows this and wants to accept, state in the
    text who approved the acceptance.

    All parties can read the text.
    """

    zh = "您在本争议中也曾为另一方办理。如贵单位知情并愿意接受，请在正文中写明由谁同意。"
    title = Text("您也曾为另一方办理", "You have also acted for another party")


class DoneBefore(Conflict):
    """Your unit has already done this. It can request an extension once per deadline, and take the other actions once
    per matter.

    This applies to challenges, objections, requests for reconsideration, consent to mediation and answers to an
    inspection.
    """

    zh = "贵单位已办理过此事。申请延期在每个期限内可以提出一次，其他事项在一案中只能办理一次。"
    title = Text("此事项只能办理一次", "Possible only once")


class TermOver(Conflict):
    """The deadline for this action has passed. The last day was ``due_on``."""

    zh = "办理此事的期限已过，最后一日为 ``due_on``。"
    title = Text("期限已过", "The deadline has passed")


class DeadlineNotRunning(Conflict):
    """Only a running deadline can be extended, and only to a later date."""

    zh = "只能延长正在计算的期限，且新的日期须更晚。"
    title = Text("期限不能如此变更", "The deadline cannot be changed in this way")


class TooMuchTime(Invalid):
    """The deadline can be extended until ``latest_on`` at the latest. This limit is set by the rule ``rule``."""

    zh = "该期限最迟可延至 ``latest_on``，由规则 ``rule`` 规定。"
    title = Text("申请的延期过长", "The requested extension is too long")
    places = ("/until",)


class CaseWaits(Conflict):
    """The case is suspended until ``due_on``. Until then, nothing can be decided or published and no document can be
    erased. A case officer can resume the case earlier.
    """

    zh = "本案中止至 ``due_on``，此前不作决定、不公布，也不删除文件。案件官员可以提前恢复办理。"
    title = Text("案件已中止", "The case is suspended")


class WaitsTooLong(Invalid):
    """You can suspend the case until ``latest_on`` at the latest. Each suspension lasts at most a year. After a year in
    total, another case officer must renew it.
    """

    zh = "您最迟可将本案中止至 ``latest_on``。每次中止不超过一年；累计满一年的，须由另一名案件官员续期。"
    title = Text("中止的时间过长", "The suspension is too long")
    places = ("/until",)


class NoRequestOpen(Conflict):
    """The respondent has not requested an extension, the request has already been answered, or the deadline has
    ended.
    """

    zh = "被调查单位未申请延期，申请已经答复，或者期限已经结束。"
    title = Text("没有待答复的延期申请", "There is no pending extension request")


class NobodyToAsk(Conflict):
    """An officer recorded this report without the reporter's address, so nobody would receive the question
    (Art. 22).
    """

    zh = "本举报由官员登记，没有留下举报人的地址，无人能够看到该询问（第二十二条）。"
    title = Text("没有可以询问的举报人", "The report has no reporter to ask")


class NotDecided(Conflict):
    """The case was discontinued without a decision, so there is nothing to reconsider."""

    zh = "本案未作决定即告终止，没有可以复议的内容。"
    title = Text("没有可复议的决定", "There is no decision to reconsider")


class NotServed(Conflict):
    """The allegations have not been sent to the respondent yet (Art. 22)."""

    zh = "指控尚未送达被调查单位（第二十二条）。"
    title = Text("尚未送达被调查单位", "The allegations have not been served")


class NotHeardYet(Conflict):
    """The respondent has until the end of ``due_on`` to respond, unless it declares earlier that its statement is
    complete.

    The case continues after the deadline, with or without a statement.
    """

    zh = "被调查单位的期限截至 ``due_on``，除非其提前声明陈述已经完毕。期限届满后，无论其是否陈述，案件均继续办理。"
    title = Text("尚未听取被调查单位的陈述", "The respondent has not been heard yet")


class ConditionMissing(Conflict):
    """A measure requires at least one allegation for which both a breach and an adverse effect have been verified
    (Art. 23).
    """

    zh = "采取措施须有一项经核实既违反公约又造成不良影响的指控（第二十三条）。"
    title = Text("不具备采取措施的条件", "The conditions for a measure are not met")


class HearingTermRuns(Conflict):
    """A membership can be cancelled only after the respondent's deadline ends on ``due_on``, even if the respondent has
    already answered (Art. 23).
    """

    zh = "即使被调查单位已经答复，取消成员资格也须待其陈述的期限于 ``due_on`` 届满之后（第二十三条）。"
    title = Text("陈述申辩的期限尚未届满", "The hearing period has not ended")


class FindingsIncomplete(Invalid):
    """Each served allegation needs exactly one finding (Art. 22). Served allegations: ``allegations``."""

    zh = "每项已送达的指控须有且只有一项认定（第二十二条）。已送达的指控：``allegations``。"
    title = Text("每项指控须有一项认定", "Each allegation needs a finding")
    places = ("/findings",)


class EffectTooEarly(Invalid):
    """An effective date can be given only for a cancellation of membership, and it cannot be in the past (Art. 23)."""

    zh = "只有除名可以写明生效日期，且该日期不得在过去（第二十三条）。"
    title = Text("生效日期不符合规定", "The effective date is not allowed")
    places = ("/effective_on",)


class EntriesUnconfirmed(Conflict):
    """An officer who has stepped aside served the allegations or made the findings. Another officer must first confirm
    or repeat them.

    ``entries`` lists the numbers of these entries.
    """

    zh = "现已回避的人员办理过送达或认定，须先由另一人员确认或重新办理。"
    title = Text(
        "回避人员所作记录尚待确认", "The work of an officer who stepped aside is not confirmed"
    )


class HeavierOutcome(Conflict):
    """A reconsideration requested by the respondent cannot lead to a harsher outcome. Unless it upholds the decision,
    the outcome must change the findings or the measure.
    """

    zh = "被调查单位申请的复议不得加重处理。除维持原决定外，复议决定须改变认定或措施。"
    title = Text("复议不得加重处理", "Reconsideration cannot make the outcome harsher")


class NotHeardOnThis(Conflict):
    """A decision can depart from the findings only in the respondent's favor. For a harsher result or a different
    provision, return the case to the investigator.
    """

    zh = "决定只能作有利于被调查单位的改动。如需加重或改用其他条款，请退回调查。"
    title = Text("未就此听取被调查单位的陈述", "The respondent was not heard on this")


class MembershipUnclear(Invalid):
    """If the outcome sets aside a cancellation, state what happens to the membership. Otherwise leave these fields out.

    Either the unit never ceased to be a member, or it is readmitted from a given date (Art. 23).
    """

    zh = "撤销除名的结果须写明成员资格如何处理，其他结果不写。"
    title = Text("须写明成员资格的处理", "State what happens to the membership")
    places = ("/cancellation", "/readmitted_from")


class NothingToChallenge(Conflict):
    """No officer currently has this role in the case, or there is no pending challenge against that officer."""

    zh = "目前没有具有此身份的人员，或者没有针对该人员的回避申请。"
    title = Text("没有可申请回避的人员", "No officer or challenge for this role")


class CapacityNotNeeded(Conflict):
    """The case does not need an officer in this role at this stage.

    It needs an investigator until the decision, a decider at the hearing and a reviewer for the reconsideration.
    """

    zh = "案件在此阶段不需要具有此身份的人员。"
    title = Text("当前阶段不需要该身份", "This role is not needed at this stage")


class NamesSecretUnit(Invalid):
    """The text mentions ``names``. Its readers must not learn who made a report, which unit is the successor after a
    merger, or which unit a case was about if no breach was found.

    Describe the unit in another way, for example as "the respondent" or "a competitor" (Art. 22). Other spellings and
    short forms of the name also count. ``errors`` shows where they occur in the request body.
    """

    zh = "文字中出现 ``names``。读者不得获知举报人或承继单位，也不得获知未认定违约的案件涉及哪个单位。"
    title = Text("文字中出现须保密的单位", "The text names a unit that must remain confidential")


class DocumentNotYours(Invalid):
    """You can only submit documents that you or your unit uploaded, or that you can see in the case history.

    ``errors`` identifies the rejected documents in the request body.
    """

    zh = "您只能提交自己或本单位上传的文件，或者您在记录中可以看到的文件。"
    title = Text("不能提交该文件", "The document cannot be submitted")


class DocumentOfDispute(Conflict):
    """A document from a dispute cannot be used in a report or a case, and vice versa (Art. 21).

    If a document predates the dispute, upload it with ``existing=true`` before filing it in the dispute. You can then
    upload it again for a report.
    """

    zh = "争议的文件不得用于举报或案件，反之亦然（第二十一条）。"
    title = Text("争议调解文件不得用于其他事项", "Documents of a dispute cannot be used elsewhere")


class DocumentErased(Conflict):
    """The content of the document was permanently deleted. Only its checksum and the reason for deletion are
    retained.
    """

    zh = "文件内容已被永久删除，仅保留其校验值和删除理由。"
    title = Text("文件内容已删除", "The document was erased")


class DayUnknown(Invalid):
    """The entries that you can see do not contain this dated commitment. See ``watched_days`` for the available
    ones.
    """

    zh = "您可以看到的记录中没有该约定事项。可选的事项见 ``watched_days``。"
    title = Text("没有该约定事项", "No such commitment in the case history")
    places = ("/watched_day",)


ACTION_ERRORS = (WrongCapacity, NotAllowedNow)
"""Errors that any action on an existing matter can raise."""

DOCUMENT_ERRORS = (DocumentNotYours, DocumentOfDispute)
"""Errors that any request with attached documents can raise."""

STATEMENT_ERRORS = (*ACTION_ERRORS, *DOCUMENT_ERRORS)
"""Errors that an action with attached documents can raise."""
