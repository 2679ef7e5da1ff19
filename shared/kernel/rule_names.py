"""Chinese and English display names of the rulebook's rules, used in the portal and in notices."""

from collections.abc import Mapping

from shared.kernel.text import Text

RULE_NAMES: Mapping[str, Text] = {
    "amendment.adoption": Text("修改公约所需赞成比例", "Majority needed for an amendment"),
    "amendment.initiative": Text("修改提案所需附议比例", "Seconders needed for an amendment"),
    "annex.adoption": Text("通过附件所需赞成比例", "Majority needed for an annex"),
    "annex.initiative": Text("附件提案所需附议比例", "Seconders needed for an annex"),
    "application.review_term": Text("审核加入申请", "Application review"),
    "application.signature_term": Text("签署加入书", "Signing the instrument of accession"),
    "ballot.extension_term": Text("表决最长延期", "Maximum ballot extension"),
    "ballot.notice_term": Text("表决预告期", "Ballot notice period"),
    "ballot.reminder_share": Text("投票提醒时间", "Voting reminder"),
    "ballot.voting_term": Text("投票期", "Voting period"),
    "bulletin.period": Text("成员变动公告周期", "Interval between membership bulletins"),
    "case.reminder_share": Text("案件提醒时间", "Case reminder"),
    "circular.acknowledgement_term": Text("确认收悉", "Confirmation of receipt"),
    "dispute.answer_term": Text("答复调解申请", "Response to a dispute"),
    "dispute.extension_term": Text("争议调解最长延期", "Maximum extension in a dispute"),
    "dispute.mediation_term": Text("调解", "Mediation"),
    "ending.objection_term": Text("对终止成员资格提出异议", "Objection to a termination"),
    "founding.publication_term": Text("公布公约", "Publication of the convention"),
    "holidays.CN": Text(
        "截止日遇节假日顺延（中国）", "Move deadlines that fall on public holidays (China)"
    ),
    "inbox.after_exit_term": Text("退出后可查看消息的期限", "Inbox access after leaving"),
    "inspection.answer_term": Text("提交自查报告", "Self-assessment"),
    "keeping.applications": Text(
        "申请办结后个人信息的保存期限", "Retention of personal data in closed applications"
    ),
    "keeping.contacts": Text("联系方式停用后的保存期限", "Retention of former contact details"),
    "keeping.reporters": Text(
        "来信投诉人姓名和地址的保存期限", "Retention of postal complainants' names and addresses"
    ),
    "keeping.representatives": Text(
        "授权终止后代表个人信息的保存期限", "Retention of former representatives' personal data"
    ),
    "organ.four_eyes": Text("双人审批", "Two-person approval"),
    "promulgation.in_force_term": Text(
        "修改最迟施行期限", "Maximum time before an amendment takes effect"
    ),
    "promulgation.publication_term": Text("公布修改", "Publication of an amendment"),
    "proposal.support_term": Text("附议期", "Seconding period"),
    "violation.after_exit_term": Text(
        "退出后可立案的期限", "Time limit for cases against former members"
    ),
    "violation.extension_term": Text("被调查单位最长延期", "Maximum extension for a respondent"),
    "violation.hearing_term": Text("陈述申辩", "Comments on the findings"),
    "violation.investigation_term": Text("调查", "Investigation"),
    "violation.objection_term": Text(
        "对不予立案提出异议", "Objection to the refusal of a complaint"
    ),
    "violation.organ_extension_term": Text(
        "协会办案最长延期", "Maximum extension for the association"
    ),
    "violation.publication_term": Text("公布处理结果", "Publication of the result"),
    "violation.reconsideration_term": Text("申请复核", "Appeal"),
    "violation.response_term": Text("答辩", "Response to the allegations"),
    "violation.screening_term": Text("处理投诉", "Initial review of a complaint"),
    "withdrawal.notice_term": Text("退出预告期", "Withdrawal notice period"),
}
