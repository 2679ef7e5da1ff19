"""The columns and headings of the exported lists.

Both are file formats: mail merges refer to the headings, and the register is imported again by them. So the
headings are constants, which a change to the translations cannot affect.
"""

from dataclasses import dataclass

from services.portal.web.i18n import _l
from shared.kernel.text import Text


@dataclass(frozen=True, slots=True)
class ExportedList:
    """The file name and the columns of an exported list.

    ``fields`` are those of the API's list, separated by spaces. A dot leads into an inner object.
    """

    file_name: str
    fields: str


ADDRESSEES = "notices/*/addressees"
BY_POST = "notices/*/letters"
"""The addressees that e-mail has not reached. No single list of the API has them with their postal addresses."""

SHEETS = {
    "applications": ExportedList(
        _l("Applications"),
        "particulars.legal_name_zh particulars.legal_name_en identifier particulars.sectors "
        "particulars.legal_representative particulars.contact_email particulars.contact_phone "
        "kind status created_at review_due_on decided_at signature_due_on signed_at reasons",
    ),
    "assessments": ExportedList(
        _l("Self-assessments"), "id participants status deadlines created_at"
    ),
    "bulletins": ExportedList(
        _l("Membership changes"), "number from_day to_day joined_count ceased_count members_count"
    ),
    "case-results": ExportedList(
        _l("Published results"),
        "number member_id summary text measure provisions published_at standing",
    ),
    "circulars": ExportedList(
        _l("Circulars"),
        "number title category status issued_at acknowledge_by addressed acknowledged replied is_withdrawn "
        "forwardings",
    ),
    "claim-codes": ExportedList(_l("Access codes"), "issued_at codes addresses reasons expires_at"),
    "claim-codes/*/addresses": ExportedList(
        _l("Legal representatives"), "legal_name_zh legal_name_en name email appointed_at"
    ),
    "deletion-requests": ExportedList(_l("Deletion requests"), "created_at status due_on"),
    "disputes": ExportedList(_l("Disputes"), "id title participants status deadlines created_at"),
    "endings": ExportedList(
        _l("Terminations"),
        "legal_name_zh legal_name_en kind status effective_on successor_member_id evidence "
        "entered_by confirmed_by",
    ),
    "imports": ExportedList(
        _l("Import members"), "created_at requested_by status rows_accepted rows_refused"
    ),
    "imports/*/rows": ExportedList(
        _l("Import results"), "line status reasons entry.legal_name_zh member_id changes"
    ),
    "inbox": ExportedList(
        _l("Inbox"),
        "number title category issued_at read_at acknowledge_by acknowledged_at is_withdrawn",
    ),
    "inspections": ExportedList(_l("Inspections"), "id title status deadlines created_at"),
    "interpretations": ExportedList(
        _l("Interpretations"), "number citation text reasons effective_on"
    ),
    "member-access": ExportedList(
        _l("Member sign-in"), "legal_name_zh contact_email status first_used_on has_full_rights"
    ),
    "members": ExportedList(
        _l("Register of members"),
        "legal_name_zh legal_name_en identifier sectors member_since ceased_on group "
        "contact.legal_representative contact.contact_email contact.contact_phone "
        "contact.unreachable extras.contact_person extras.postal_address extras.function "
        "extras.remark id version",
    ),
    "notices": ExportedList(_l("Delivery records"), "title number audience issued_at"),
    ADDRESSEES: ExportedList(
        _l("Delivery records"),
        "legal_name_zh legal_name_en email_at webhook_at read_at acknowledged_at status "
        "email_failure acknowledged_by_office",
    ),
    BY_POST: ExportedList(
        _l("Members without e-mail"),
        "legal_name_zh legal_name_en extras.contact_person extras.postal_address email_failure",
    ),
    "officers": ExportedList(_l("Staff"), "name account roles status"),
    "petitions": ExportedList(
        _l("Questions and requests"), "member_id title text status created_at by_office"
    ),
    "proposals": ExportedList(
        _l("Ballots"),
        "title status legal_name supporters created_at closes_at tally.consenting tally.against "
        "tally.abstaining tally.needed",
    ),
    "receivers": ExportedList(
        _l("Delivery problems"), "member_id channel status failing_since last_refusal"
    ),
    "recusals": ExportedList(_l("Conflicts of interest"), "unit reason since lifted_at"),
    "reports": ExportedList(_l("Complaints"), "id title participants status deadlines created_at"),
    "violation-cases": ExportedList(
        _l("Violation cases"), "id title participants status deadlines created_at"
    ),
    "webhook-endpoints": ExportedList(_l("E-mail and webhooks"), "target_url status description"),
    "webhook-endpoints/*/deliveries": ExportedList(
        _l("Webhook deliveries"),
        "type status tried last_outcome last_status_code created_at settled_at",
    ),
}
"""The exports by the path of their list, with ``*`` for an id."""

HEADINGS = {
    "abstaining": Text("弃权", "Abstaining"),
    "account": Text("登录账号", "Account"),
    "acknowledge_by": Text("确认期限", "Acknowledge by"),
    "acknowledged": Text("已确认", "acknowledged"),
    "acknowledged_at": Text("确认时间", "Acknowledged"),
    "acknowledged_by_office": Text("秘书处代填", "Entered by the office"),
    "addressed": Text("收件单位数", "Addressed"),
    "addresses": Text("按邮箱任命", "By e-mail address"),
    "against": Text("反对", "Against"),
    "appointed_at": Text("任命时间", "Appointed"),
    "audience": Text("收件范围", "Audience"),
    "by_office": Text("秘书处代登记", "Entered by the office"),
    "category": Text("类别", "Category"),
    "ceased_count": Text("退出", "Left"),
    "ceased_on": Text("退出日期", "Left on"),
    "changes": Text("修改内容", "Changes"),
    "channel": Text("渠道", "Channel"),
    "citation": Text("条款", "Provision"),
    "closes_at": Text("投票截止", "Voting ends"),
    "codes": Text("数量", "Codes"),
    "confirmed_by": Text("复核人", "Confirmed by"),
    "consenting": Text("赞成", "For"),
    "contact_email": Text("联系邮箱", "Contact e-mail"),
    "contact_person": Text("联系人", "Contact person"),
    "contact_phone": Text("联系电话", "Contact phone"),
    "created_at": Text("提交时间", "Created"),
    "deadlines": Text("期限", "Deadlines"),
    "decided_at": Text("决定时间", "Decided"),
    "description": Text("说明", "Description"),
    "due_on": Text("期限", "Due on"),
    "effective_on": Text("生效日期", "Effective on"),
    "email": Text("电子邮件", "E-mail"),
    "email_at": Text("邮件送达", "E-mail arrived"),
    "email_failure": Text("邮件未送达原因", "Why no e-mail arrived"),
    "entered_by": Text("登记人", "Entered by"),
    "evidence": Text("证明", "Evidence"),
    "expires_at": Text("有效期至", "Expires"),
    "failing_since": Text("开始失败", "Failing since"),
    "forwardings": Text("回执转交情况", "Replies passed on"),
    "from_day": Text("自", "From"),
    "function": Text("会内职务", "Function in the association"),
    "group": Text("集团", "Group"),
    "id": Text("编号", "Id"),
    "identifier": Text("统一社会信用代码", "Identifier (USCC)"),
    "is_withdrawn": Text("已撤回", "Withdrawn"),
    "issued_at": Text("发出时间", "Issued"),
    "joined_count": Text("加入", "Joined"),
    "kind": Text("种类", "Kind"),
    "last_outcome": Text("最近结果", "Last result"),
    "last_refusal": Text("最近一次拒收的理由", "Latest refusal"),
    "first_used_on": Text("首次登录日期", "First sign-in"),
    "has_full_rights": Text("拥有全部权限", "Full permissions"),
    "last_status_code": Text("最近的状态码", "Latest status code"),
    "legal_name": Text("单位", "Unit"),
    "legal_name_en": Text("英文名称", "Name in English"),
    "legal_name_zh": Text("中文名称", "Name in Chinese"),
    "legal_representative": Text("法定代表人", "Legal representative"),
    "lifted_at": Text("收回时间", "Taken back"),
    "line": Text("行", "Line"),
    "measure": Text("处理措施", "Measure"),
    "member_id": Text("单位", "Unit"),
    "member_since": Text("加入日期", "Member since"),
    "members_count": Text("成员数", "Members"),
    "name": Text("姓名", "Name"),
    "needed": Text("需要", "Needed"),
    "number": Text("编号", "Number"),
    "participants": Text("当事人", "Participants"),
    "postal_address": Text("通讯地址", "Postal address"),
    "provisions": Text("条款", "Provisions"),
    "published_at": Text("公布时间", "Published"),
    "read_at": Text("阅读时间", "Read at"),
    "reason": Text("理由", "Reason"),
    "reasons": Text("理由", "Reasons"),
    "remark": Text("备注", "Remark"),
    "replied": Text("已交回执", "Replied"),
    "requested_by": Text("导入人", "Imported by"),
    "review_due_on": Text("审核期限", "Review by"),
    "roles": Text("职务", "Roles"),
    "rows_accepted": Text("通过", "Rows without problems"),
    "rows_refused": Text("未通过", "Rows with problems"),
    "sectors": Text("分支行业", "Sectors"),
    "settled_at": Text("办结时间", "Settled at"),
    "signature_due_on": Text("签署期限", "Sign by"),
    "signed_at": Text("签署时间", "Signed at"),
    "since": Text("自", "Since"),
    "standing": Text("现状", "Standing"),
    "status": Text("状态", "Status"),
    "successor_member_id": Text("存续单位", "Surviving unit"),
    "summary": Text("摘要", "Summary"),
    "supporters": Text("附议单位数", "Supporters"),
    "target_url": Text("地址", "Address"),
    "text": Text("正文", "Text"),
    "title": Text("标题", "Title"),
    "to_day": Text("至", "To"),
    "tried": Text("尝试次数", "Attempts"),
    "type": Text("类型", "Type"),
    "unit": Text("单位", "Unit"),
    "unreachable": Text("无法联系", "Cannot be reached"),
    "webhook_at": Text("推送送达", "Webhook arrived"),
}

REGISTER_HEADINGS = HEADINGS | {
    "id": Text("名册记录编号（请勿修改）", "Id (do not change)"),
    "version": Text("名册记录版本（请勿修改）", "Version (do not change)"),
}
