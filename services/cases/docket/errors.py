"""API errors about actions on matters and about documents."""

from shared.kernel.errors import Conflict, Forbidden, Invalid
from shared.kernel.lifecycle import NotAllowedNow
from shared.kernel.text import Text


class WrongCapacity(Forbidden):
    """You can see this matter, but your capacity does not allow this action. Possible now: ``allowed_actions``."""

    zh = "您可以查看本事项，但以您的身份不能办理此事。目前可以办理：``allowed_actions``。"
    title = Text("以您在本事项中的身份不能办理此事", "Not possible in your capacity")


class HasAnotherCapacity(Forbidden):
    """A person or unit has one capacity in a matter and cannot change it.

    For example, investigator, decider and reviewer of a case are three different people.
    """

    zh = "一人或一单位在同一事项中只有一种身份，不能改变。"
    title = Text("已以其他身份参与本事项", "Already takes part in another capacity")
    who_can = Text("未参与本事项的另一名官员", "another officer, who has had no part in the matter")


class TookPart(Forbidden):
    """Who opened, reopened or reviewed the case, wrote its allegations or published its result cannot decide, review or end it.

    Another officer must do this (Art. 22, 23).
    """

    zh = "立案、拟定指控、公布结果、提起重审或作过复议决定的人员不能决定、复议或终止本案，须由另一名人员办理。"
    title = Text("曾参与办理本案", "You took part in this case")
    who_can = Text(
        "未参与本案的另一名案件官员", "another case officer, who has had no part in the case"
    )


class OutsidersOnlyJudge(Forbidden):
    """A person from outside decides or reviews a case. Only case officers investigate."""

    zh = "外部人员只能决定或复议案件，调查须由案件官员进行。"
    title = Text("外部人员不能调查", "People from outside do not investigate")


class CrossReport(Forbidden):
    """You handle an open case between the same two units with the roles reversed. Another officer must take this case."""

    zh = "您正在办理同样两个单位之间角色相反的未结案件，本案须由另一名人员办理。"
    title = Text("正在办理相同双方的另一案件", "Already handles another case between these units")


class SourceUnknown(Invalid):
    """The matter named in the body does not exist, has the wrong kind or status, or is not visible to you."""

    zh = "所引事项不存在、种类或状态不符，或者您无权查看。"
    title = Text("所引事项不存在或不可引用", "The named matter does not exist or cannot be used")
    places = ("/follows", "/source_id", "/case_id")


class OfferNotOpen(Conflict):
    """The offer does not exist, its author has replaced it, or it was not made to your unit."""

    zh = "该方案不存在，已被提出者替换，或者不是向贵单位提出的。"
    title = Text("该方案不存在或不再有效", "The offer does not exist or is no longer valid")


class ActsForBothSides(Invalid):
    """You have also acted for another side in this dispute. If your unit knows this and wants to accept, write in the text who has agreed.

    All parties can read the text.
    """

    zh = "您在本争议中也曾为另一方办理。如贵单位知情并愿意接受，请在正文中写明由谁同意。"
    title = Text("您也曾为另一方办理", "You have acted for another side, too")


class DoneBefore(Conflict):
    """Your unit has done this before. It can ask for more time once in each of its terms, and do the rest once in a matter.

    This applies to challenges, objections, requests for reconsideration, consent to mediation and answers to an inspection.
    """

    zh = "贵单位已办理过此事。申请延期在每个期限内可以提出一次，其他事项在一案中只能办理一次。"
    title = Text("此事项只能办理一次", "Possible only once")


class TermOver(Conflict):
    """The deadline for this action has passed. ``due_on`` was the last day."""

    zh = "办理此事的期限已过，最后一日为 ``due_on``。"
    title = Text("期限已过", "The deadline has passed")


class DeadlineNotRunning(Conflict):
    """Only a running deadline can be extended, and only to a later day."""

    zh = "只能延长正在计算的期限，且新的日期须更晚。"
    title = Text("期限不能如此变更", "The deadline cannot be changed in this way")


class TooMuchTime(Invalid):
    """The deadline can be extended until ``latest_on``. The entry ``rule`` of the rulebook sets this limit."""

    zh = "该期限最迟可延至 ``latest_on``，由规则 ``rule`` 规定。"
    title = Text("申请的延期过长", "This is more time than possible")
    places = ("/until",)


class CaseWaits(Conflict):
    """The case waits until ``due_on``. Before that, nothing is decided, published or erased. A case officer can end the wait."""

    zh = "本案中止至 ``due_on``，此前不作决定、不公布，也不删除文件。案件官员可以提前恢复办理。"
    title = Text("案件已中止", "The case waits")


class WaitsTooLong(Invalid):
    """You can let the case wait until ``latest_on``. A wait lasts a year at most. After a year in all, a colleague must renew it."""

    zh = "您最迟可将本案中止至 ``latest_on``。每次中止不超过一年；累计满一年的，须由另一名案件官员续期。"
    title = Text("中止的时间过长", "The case would wait too long")
    places = ("/until",)


class NoRequestOpen(Conflict):
    """The respondent has not asked for more time, you have answered it already, or the deadline has ended."""

    zh = "被调查单位未申请延期，申请已经答复，或者期限已经结束。"
    title = Text("没有待答复的延期申请", "There is no open request for more time")


class NobodyToAsk(Conflict):
    """Nobody could read the question. An officer has entered the report without a sender (Art. 22)."""

    zh = "本举报由官员登记，没有留下举报人的地址，无人能够看到该询问（第二十二条）。"
    title = Text("没有可以询问的举报人", "The report has no reporter to ask")


class NotDecided(Conflict):
    """The case was ended without a decision, so that there is nothing to reconsider."""

    zh = "本案未作决定即告终止，没有可以复议的内容。"
    title = Text("没有可复议的决定", "There is no decision to reconsider")


class NotServed(Conflict):
    """The allegations have not been sent to the respondent yet (Art. 22)."""

    zh = "指控尚未送达被调查单位（第二十二条）。"
    title = Text("尚未送达被调查单位", "The allegations have not been served")


class NotHeardYet(Conflict):
    """The respondent has time until the end of ``due_on``, unless it says earlier that its statement is complete.

    The case continues after the deadline, with or without a statement.
    """

    zh = "被调查单位的期限截至 ``due_on``，除非其提前声明陈述已经完毕。期限届满后，无论其是否陈述，案件均继续办理。"
    title = Text("尚未听取被调查单位的陈述", "The respondent has not been heard yet")


class ConditionMissing(Conflict):
    """A measure needs one allegation with a breach and an adverse effect, both verified (Art. 23)."""

    zh = "采取措施须有一项经核实既违反公约又造成不良影响的指控（第二十三条）。"
    title = Text("不具备采取措施的条件", "A condition for a measure is missing")


class HearingTermRuns(Conflict):
    """A cancellation is possible only after the end of ``due_on``, even if the respondent has answered (Art. 23)."""

    zh = "即使被调查单位已经答复，取消成员资格也须待其陈述的期限于 ``due_on`` 届满之后（第二十三条）。"
    title = Text("陈述申辩的期限尚未届满", "The hearing term has not ended")


class FindingsIncomplete(Invalid):
    """Each served allegation needs exactly one finding (Art. 22). Served are ``allegations``."""

    zh = "每项已送达的指控须有且只有一项认定（第二十二条）。已送达的指控：``allegations``。"
    title = Text("每项指控须有一项认定", "Each allegation needs a finding")
    places = ("/findings",)


class EffectTooEarly(Invalid):
    """Only a cancellation can name the day on which it takes effect. This day cannot be in the past (Art. 23)."""

    zh = "只有除名可以写明生效日期，且该日期不得在过去（第二十三条）。"
    title = Text("生效日期不符合规定", "The effective date is not allowed")
    places = ("/effective_on",)


class EntriesUnconfirmed(Conflict):
    """An officer who has stepped aside served the allegations or made the findings. Another officer must first confirm or repeat them.

    ``entries`` lists the numbers of these entries.
    """

    zh = "现已回避的人员办理过送达或认定，须先由另一人员确认或重新办理。"
    title = Text(
        "回避人员所作记录尚待确认", "The work of an officer who stepped aside is not confirmed"
    )


class HeavierOutcome(Conflict):
    """Nothing becomes heavier because the respondent asked. An outcome must change something, unless it upholds the decision."""

    zh = "被调查单位申请的复议不得加重处理。除维持原决定外，复议决定须改变认定或措施。"
    title = Text("复议不得加重处理", "Reconsideration cannot make a measure heavier")


class NotHeardOnThis(Conflict):
    """A decision departs from the findings only in favour of the respondent. For more, return the case to the investigator."""

    zh = "决定只能作有利于被调查单位的改动。如需加重或改用其他条款，请退回调查。"
    title = Text("未就此听取被调查单位的陈述", "The respondent was not heard on this")


class MembershipUnclear(Invalid):
    """If the outcome sets a cancellation aside, state what happens to the membership. Otherwise leave these fields out.

    Either the unit never ceased to be a member, or it is readmitted from a named day (Art. 23).
    """

    zh = "撤销除名的结果须写明成员资格如何处理，其他结果不写。"
    title = Text("须写明成员资格的处理", "State what happens to the membership")
    places = ("/cancellation", "/readmitted_from")


class NothingToChallenge(Conflict):
    """No officer has this capacity now, or there is no open challenge of such an officer."""

    zh = "目前没有具有此身份的人员，或者没有针对该人员的回避申请。"
    title = Text("没有可申请回避的人员", "No officer or challenge in this capacity")


class CapacityNotNeeded(Conflict):
    """The case does not need an officer in this capacity at this stage.

    It needs an investigator until the decision, a decider at the hearing and a reviewer for the reconsideration.
    """

    zh = "案件在此阶段不需要具有此身份的人员。"
    title = Text("当前阶段不需要该身份", "The case does not need this capacity now")


class NamesSecretUnit(Invalid):
    """The text names ``names``. Its readers must not learn who reported or bought a unit, or whom a case without a breach was about.

    Describe the unit in another way, for example as "the respondent" or "a competitor" (Art. 22). Other spellings of the name
    and its short form count, too. ``errors`` shows where they are in the body.
    """

    zh = "文字中出现 ``names``。读者不得获知举报人或承继单位，也不得获知未认定违约的案件涉及哪个单位。"
    title = Text("文字中出现须保密的单位", "The text names a unit that must stay secret")


class DocumentNotYours(Invalid):
    """You can file a document if you or your unit uploaded it, or if you can see it in an entry.

    ``errors`` shows where the other documents are in the body.
    """

    zh = "您只能提交自己或本单位上传的文件，或者您在记录中可以看到的文件。"
    title = Text("不能提交该文件", "The document cannot be filed")


class DocumentOfDispute(Conflict):
    """A document of a dispute cannot be used in a report or a case, and the reverse (Art. 21).

    For a document that is older than the dispute, upload it with ``existing=true`` before you file it in the dispute. Then
    you can upload it again for a report.
    """

    zh = "争议的文件不得用于举报或案件，反之亦然（第二十一条）。"
    title = Text("争议调解文件不得用于其他事项", "Documents of a dispute cannot be used elsewhere")


class DocumentErased(Conflict):
    """The content of the document was deleted permanently. Its checksum and the reason are kept."""

    zh = "文件内容已被永久删除，仅保留其校验值和删除理由。"
    title = Text("文件内容已删除", "The document was erased")


class DayUnknown(Invalid):
    """No entry that you can see has this line. ``watched_days`` of the matter lists them."""

    zh = "您可以看到的记录中没有该约定事项。可选的事项见 ``watched_days``。"
    title = Text("没有该约定事项", "The case history has no such line")
    places = ("/watched_day",)


ACTION_ERRORS = (WrongCapacity, NotAllowedNow)
"""The errors of every action on an existing matter."""

DOCUMENT_ERRORS = (DocumentNotYours, DocumentOfDispute)
"""The errors of every request that files documents."""

STATEMENT_ERRORS = (*ACTION_ERRORS, *DOCUMENT_ERRORS)
"""The errors of an action that can file documents."""
