"""Chinese and English display names of the rulebook's rules, used in the portal and in notices."""

from collections.abc import Mapping

from shared.kernel.text import Text

RULE_NAMES: Mapping[str, Text] = {
    "amendment.adoption": Text("通过修改所需的同意", "Majority for an amendment"),
    "amendment.initiative": Text("提出修改所需的附议", "Supporters that an amendment needs"),
    "annex.adoption": Text("通过附件所需的同意", "Majority for an annex"),
    "annex.initiative": Text("提出附件所需的附议", "Supporters that an annex needs"),
    "application.review_term": Text("审核申请", "Review of the application"),
    "application.signature_term": Text("签署加入书", "Signature to join"),
    "ballot.extension_term": Text("延长投票的最长期限", "Longest extension of a ballot"),
    "ballot.notice_term": Text("表决公告期", "Notice of the ballot"),
    "ballot.reminder_share": Text("投票提醒的时间", "Reminder to vote"),
    "ballot.voting_term": Text("投票", "Vote"),
    "bulletin.period": Text("成员通报", "Member bulletin"),
    "case.reminder_share": Text("案件提醒的时间", "Reminder in cases"),
    "circular.acknowledgement_term": Text("确认收悉", "Acknowledgement"),
    "dispute.answer_term": Text("答复争议", "Answer to the dispute"),
    "dispute.extension_term": Text("争议延期的最长期限", "Longest extension in a dispute"),
    "dispute.mediation_term": Text("调解", "Mediation"),
    "ending.objection_term": Text("提出异议", "Objection to the end of the membership"),
    "founding.publication_term": Text("公布公约", "Publication of the convention"),
    "holidays.CN": Text("期限在工作日届满（中国）", "Terms end on working days (China)"),
    "inbox.after_exit_term": Text("退出后仍可阅读收件箱的期限", "Inbox after a unit has left"),
    "inspection.answer_term": Text("提交自查", "Answer to the inspection"),
    "keeping.applications": Text(
        "申请办结后个人信息的保存期限", "Personal data of an application that is over"
    ),
    "keeping.contacts": Text("联系方式停用后的保存期限", "Contact details that are out of use"),
    "keeping.reporters": Text(
        "来信举报人姓名和地址的保存期限", "Name and address of a person who reported by letter"
    ),
    "keeping.representatives": Text(
        "代表离任后个人信息的保存期限", "Personal data of a representative who has left"
    ),
    "organ.four_eyes": Text("须经另一名官员复核", "A second officer must agree"),
    "promulgation.in_force_term": Text(
        "修改施行的最长期限", "Longest time until an amendment is in force"
    ),
    "promulgation.publication_term": Text("公布修改", "Publish the amendment"),
    "proposal.support_term": Text("附议", "Support"),
    "violation.after_exit_term": Text("退出后仍可调查的期限", "Cases after a unit has left"),
    "violation.extension_term": Text(
        "被调查单位延期的最长期限", "Longest extension for a respondent"
    ),
    "violation.hearing_term": Text("陈述申辩", "Last statement"),
    "violation.investigation_term": Text("调查", "Investigation"),
    "violation.objection_term": Text("提出异议", "Objection"),
    "violation.organ_extension_term": Text(
        "协会延期的最长期限", "Longest extension for the association"
    ),
    "violation.publication_term": Text("公布结果", "Publication"),
    "violation.reconsideration_term": Text("申请复议", "Request to reconsider"),
    "violation.response_term": Text("答辩", "Response"),
    "violation.screening_term": Text("处理举报", "Answer to the report"),
    "withdrawal.notice_term": Text("退出", "Withdrawal"),
}
