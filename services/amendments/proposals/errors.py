"""API errors for proposals, ballots and changes without a ballot."""

from shared.kernel.errors import Conflict, Forbidden, Invalid
from shared.kernel.text import Text


class NotAMisprint(Invalid):
    """A correction cannot add or remove a provision or paragraph, or change a provision that sets a majority or a time
    limit. Submit the draft for a ballot instead.
    """

    zh = "文字更正不能增删条款或段落，也不能改动规定表决比例或期限的条款。请将草稿提交表决。"
    title = Text("这不属于文字更正", "This is not a misprint correction")


class MisprintTooLarge(Invalid):
    """A correction can change at most ``most`` characters per paragraph. Submit the draft for a ballot instead."""

    zh = "文字更正每段最多改动 ``most`` 个字。请将草稿提交表决。"
    title = Text("改动过多，不属于文字更正", "Too many changes for a misprint correction")


class MisprintInNumber(Invalid):
    """A correction cannot change a number, whether it is written in digits or in words. Submit the draft for a ballot
    instead.
    """

    zh = "文字更正不能改动数字（包括汉字数字）。请将草稿提交表决。"
    title = Text("更正不能改动数字", "A correction cannot change a number")


class MisprintInMeaning(Invalid):
    """A correction cannot add, remove or replace words that affect the meaning, such as “not”, “may”, “must”, “or” and
    “days”. Submit the draft for a ballot instead.
    """

    zh = "文字更正不能增删或替换“不”“可”“应”“或”“日”等影响含义的字词。请将草稿提交表决。"
    title = Text("更正不能改变含义", "A correction cannot change the meaning")


class MisprintInBallot(Conflict):
    """Members are voting on an amendment to this provision, or have just adopted one. Correct the misprint after the
    ballot has ended or the amendment has been published.
    """

    zh = "该条款的修改正在表决，或已通过但尚未公布。请待表决结束或修改公布后再更正。"
    title = Text("该条款正在表决", "This provision is the subject of a ballot")


class MeetingDayImpossible(Invalid):
    """The meeting must have been held within the last twelve months."""

    zh = "只能录入过去十二个月内已举行的会议。"
    title = Text("会议日期不符合要求", "Invalid meeting date")


class MeetingOvertaken(Conflict):
    """A ballot or another meeting has decided on the same provision or rule since this meeting. The later decision
    takes precedence.
    """

    zh = "该次会议之后，已有表决或其他会议就同一条款或规则作出决定，应以在后的决定为准。"
    title = Text("会后已有新的决定", "A later decision supersedes this meeting")


class CountImpossible(Invalid):
    """There were ``members`` members on the date of the meeting, and each has one vote. Check the date and the vote
    counts.
    """

    zh = "会议当日名册上有 ``members`` 家成员单位，每家一票。请核对日期和票数。"
    title = Text("票数与名册不符", "The vote counts do not match the member register")


class MajorityMissed(Invalid):
    """``needed`` of the ``members`` members on the date of the meeting had to vote in favor. A majority of those
    present is not enough. Submit the draft for a ballot instead.
    """

    zh = "须经会议当日全体 ``members`` 家成员单位中的 ``needed`` 家赞成，不能仅按到会单位计算。请将草稿提交表决。"
    title = Text("赞成票不足", "Not enough votes in favor")


class ObjectionNotPossible(Conflict):
    """You can submit or withdraw an objection only for a misprint correction or a meeting's decision, and only during
    the objection period.
    """

    zh = "只能在异议期内，对文字更正或会议结果提出或撤回异议。"
    title = Text("目前不能提出或撤回异议", "Objections cannot be submitted or withdrawn now")


class BaseOutdated(Conflict):
    """A proposal must be based on the latest version of the convention, which is version ``latest_version``.

    A draft that `is_outdated` cannot be submitted. It can be saved again, unless it conflicts with a later amendment.
    `POST /v1/proposal-drafts/rebase` lists the conflicts.
    """

    zh = "提案须以公约的最新版本为依据，即第 ``latest_version`` 版。"
    title = Text("提案所依据的版本不是最新版本", "The proposal is not based on the latest version")


class AnnexNumberTaken(Conflict):
    """Another proposal already contains an annex with this number. Use the next free number."""

    zh = "该附件编号已被另一提案使用，请改用下一个编号。"
    title = Text("附件编号已被另一提案使用", "Another proposal already uses this annex number")


class NotYourProposal(Forbidden):
    """Only the organization that submitted a proposal can withdraw it. Other organizations can stop seconding it."""

    zh = "只有提案单位可以撤回提案，其他单位可以撤回附议。"
    title = Text("该提案不是贵单位提出的", "Your organization did not submit this proposal")


class NotTheOrgansProposal(Forbidden):
    """The secretary can withdraw only the association's own proposals.

    A member's proposal can be withdrawn by the member that submitted it, until the ballot is called.
    """

    zh = "秘书处只能撤回协会自己的提案。"
    title = Text("仅可撤回协会的提案", "Only the association's own proposals can be withdrawn")


class NotSupporting(Conflict):
    """Your organization has not seconded this proposal, so there is nothing to withdraw."""

    zh = "贵单位未附议该提案，无需撤回附议。"
    title = Text("贵单位未附议该提案", "Your organization has not seconded this proposal")


class ProposerPromulgates(Forbidden):
    """A secretary who proposed or seconded an amendment cannot publish it. Another secretary must do this."""

    zh = "曾提出或附议该提案的人员不得办理公布，请由其他秘书处工作人员办理。"
    title = Text(
        "您曾提出或附议该提案，不得办理公布",
        "You proposed or seconded this amendment, so you cannot publish it",
    )
    who_can = Text(
        "未提出、未附议该提案的秘书处工作人员", "a secretary who neither proposed nor seconded it"
    )


class ProposerExtends(Forbidden):
    """A staff member who proposed or seconded an amendment cannot extend its ballot. A colleague must do this."""

    zh = "曾提出或附议该提案的人员不得延长表决期限，请由其他工作人员办理。"
    title = Text(
        "您曾提出或附议该提案，不得延长表决",
        "You proposed or seconded this amendment, so you cannot extend its ballot",
    )
    who_can = Text(
        "未提出、未附议该提案且未投票的表决管理员",
        "a ballot officer who has not proposed, seconded or voted",
    )


class VoterExtends(Forbidden):
    """A staff member who has voted in a ballot cannot extend it. A colleague must do this."""

    zh = "已在本次表决中投票的人员不得延长表决期限，请由其他工作人员办理。"
    title = Text(
        "您已在本次表决中投票，不得延长表决",
        "You have voted in this ballot, so you cannot extend it",
    )
    who_can = Text(
        "未提出、未附议该提案且未投票的表决管理员",
        "a ballot officer who has not proposed, seconded or voted",
    )


class OfficerVotes(Forbidden):
    """A staff member who extended a ballot cannot vote in it on behalf of any organization. Another representative of
    the organization can vote instead.
    """

    zh = "延长过表决期限的人员不得在本次表决中代表任何单位投票，请由该单位的其他授权代表投票。"
    title = Text("您曾延长本次表决，不得投票", "You extended this ballot, so you cannot vote in it")
    who_can = Text(
        "贵单位其他有投票权限的授权代表",
        "another representative of your organization who is authorized to vote",
    )


class ExtensionNotLater(Invalid):
    """The new voting deadline must be later than the current one."""

    zh = "新的投票截止日期须晚于现有截止日期。"
    title = Text(
        "新的截止日期须晚于现有截止日期", "The new deadline must be later than the current one"
    )
    places = ("/last_day",)


class ExtensionTooLong(Invalid):
    """The ballot must end by ``latest_on``, no matter how many times it is extended.

    The rule ``ballot.extension_term`` sets this limit.
    """

    zh = "无论延期几次，表决最迟须于 ``latest_on`` 结束。"
    title = Text("延期过长", "The extension is too long")
    places = ("/last_day",)


class VotingNotOpen(Conflict):
    """The ballot has not opened yet."""

    zh = "表决尚未开始。"
    title = Text("表决尚未开始", "The ballot is not open yet")


class VotingClosed(Conflict):
    """The ballot is closed. Votes can no longer be cast or changed."""

    zh = "表决已经结束，不能再投票或改票。"
    title = Text("表决已经结束", "The ballot is closed")


class NotOnTheRoll(Forbidden):
    """Your organization was not a member when the ballot opened, or its membership has since ended."""

    zh = "贵单位在表决开始时尚未加入，或此后成员资格已终止，不能参加本次表决。"
    title = Text(
        "贵单位不能参加本次表决", "Your organization is not eligible to vote in this ballot"
    )
    who_can = Text("表决开始时的成员单位", "organizations that were members when the ballot opened")


class RosterNotReady(Conflict):
    """The service is rebuilding its copy of the member register. Try again later."""

    zh = "成员名册正在同步，请稍后重试。"
    title = Text("成员名册尚未就绪", "The member register is not ready yet")


class OtherProposalFirst(Conflict):
    """Another proposal changes the same paragraph or rule, and its ballot either has not been counted yet or received
    more votes in favor. In a tie, the proposal that was submitted first takes precedence.

    ``proposal_id`` identifies the other proposal.
    """

    zh = "另一提案修改同一款或同一项规则，且尚未计票或赞成票更多，须先行处理。票数相同的，先提出的优先。"
    title = Text("须待另一提案的结果", "Another proposal must be resolved first")


class UnknownProposalOfRoll(Conflict):
    """The membership service certified a voter roll for a proposal that does not exist."""

    zh = "该表决名册对应的提案不存在。"
    title = Text("名册所属的提案不存在", "The proposal for this voter roll does not exist")


class BallotNotHeld(Conflict):
    """This ballot is not held. Only a ballot that may have lost votes waits for a decision on its count."""

    zh = "本次表决未暂停计票。只有可能缺票的表决，才需要确认计票或撤回。"
    title = Text("表决未暂停计票", "The ballot is not held")
