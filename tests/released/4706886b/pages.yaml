# The portal's addresses below /zh and /en, and the column headings of its exports below /sheets.
pages:
- /
- /agenda
- /amendments-pending-acts/{id}
- /applications
- /applications/{id}
- /assessments
- /assessments/{id}
- /association
- /bulletins
- /bulletins/{id}
- /case-results
- /case-results/{id}
- /circulars
- /circulars/{id}
- /claim-codes
- /claim-codes/{id}
- /clearances/{id}/{clearance_id}
- /complain
- /convention
- /days-off
- /deletion-requests
- /deletion-requests/{id}
- /deliveries
- /deliveries/{id}
- /disputes
- /disputes/{id}
- /endings
- /endings/{id}
- /figures
- /founding
- /help
- /help/amendments
- /help/applications
- /help/cases
- /help/circulars
- /help/daily
- /help/members
- /help/officers
- /help/trouble
- /help/year
- /imports
- /imports/{id}
- /inbox
- /inbox/{id}
- /inspections
- /inspections/{id}
- /interpretations
- /interpretations/{id}
- /join
- /log
- /mandates
- /members
- /members/paper
- /members/{id}
- /members/{id}/certificates/{certificate_id}
- /members/{id}/record
- /membership-pending-acts/{id}
- /my-data
- /notices
- /notices/{id}
- /notices/{id}/letters
- /notices/{id}/replies
- /notifications-pending-acts/{id}
- /officers
- /officers/{id}
- /operator
- /oversight
- /oversight-reports
- /pending-acts
- /petitions
- /petitions/{id}
- /proposal-drafts
- /proposal-drafts/{id}
- /proposals
- /proposals/{id}
- /receivers
- /receivers/{id}
- /recusals
- /reports
- /reports/{id}
- /reports/{id}/letters/{number}
- /rulebook
- /statistics
- /violation-cases
- /violation-cases/{id}
- /webhook-endpoints
- /webhook-endpoints/{id}
- /wordings
downloads:
- /notices/{id}/replies.xlsx
- /members/{id}/record.xlsx
- /calendar/{secret}.ics
- /proposals/{id}/receipt.json
- /my-data.json
- /my-data.xlsx
- /deletion-requests/{id}/data.xlsx
- /figures.csv
- /report.xlsx
- /members.xlsx
forms:
- /amendments-pending-acts/{id}?do=agreement
- /amendments-pending-acts/{id}?do=declining
- /amendments-pending-acts/{id}?do=retraction
- /applications/{id}?do=approval
- /applications/{id}?do=closing
- /applications/{id}?do=correction
- /applications/{id}?do=documents
- /applications/{id}?do=instrument
- /applications/{id}?do=mandate
- /applications/{id}?do=refusal
- /applications/{id}?do=reopening
- /applications/{id}?do=resubmission
- /applications/{id}?do=retraction
- /applications/{id}?do=returning
- /applications/{id}?do=succession
- /applications?do=new
- /assessments/{id}?do=answer
- /assessments/{id}?do=returning
- /assessments/{id}?do=review
- /association?do=DELETE association/seal
- /association?do=PUT association
- /association?do=PUT association/seal
- /bulletins/{id}?do=errata
- /circulars/{id}?do=DELETE circulars/{id}/documents/{id}
- /circulars/{id}?do=POST circulars/{id}/documents/{id}/blocking
- /circulars/{id}?do=blocking
- /circulars/{id}?do=correction
- /circulars/{id}?do=discarding
- /circulars/{id}?do=documents
- /circulars/{id}?do=draft
- /circulars/{id}?do=issue
- /circulars/{id}?do=reminder
- /circulars/{id}?do=scheduling
- /circulars/{id}?do=unscheduling
- /circulars?do=new
- /claim-codes/{id}?do=release
- /claim-codes?do=new
- /convention?do=POST convention/imports
- /convention?do=POST convention/translations
- /convention?do=imports
- /days-off?do=new
- /deletion-requests/{id}?do=closing
- /deletion-requests/{id}?do=deletion
- /deletion-requests?do=new
- /deliveries/{id}?do=redelivery
- /disputes/{id}?do=acceptance
- /disputes/{id}?do=assignment
- /disputes/{id}?do=challenge
- /disputes/{id}?do=ending
- /disputes/{id}?do=extension
- /disputes/{id}?do=mediation-consent
- /disputes/{id}?do=mediation-refusal
- /disputes/{id}?do=offer
- /disputes/{id}?do=offer-refusal
- /disputes/{id}?do=response
- /disputes/{id}?do=review
- /disputes/{id}?do=session
- /disputes/{id}?do=withdrawal
- /disputes?do=new
- /endings/{id}?do=confirmation
- /endings/{id}?do=objection
- /endings/{id}?do=reversal
- /endings/{id}?do=reversal-retraction
- /founding?do=POST founding
- /founding?do=POST founding/publication
- /founding?do=signature
- /imports/{id}?do=claim-codes
- /imports?do=new
- /inbox/{id}?do=acknowledgement
- /inbox/{id}?do=read
- /inbox/{id}?do=reply
- /inbox?do=DELETE inbox/email
- /inbox?do=POST inbox/read
- /inbox?do=PUT inbox/email
- /inbox?do=PUT inbox/muted
- /inspections/{id}?do=assessments
- /inspections/{id}?do=closure
- /inspections?do=new
- /interpretations?do=new
- /mandates?do=POST claims
- /members/{id}/record?do=POST clearances/{id}
- /members/{id}?do=DELETE members/{id}/invitations/{id}
- /members/{id}?do=PATCH members/{id}
- /members/{id}?do=POST members/{id}/representatives/{id}/reading
- /members/{id}?do=POST members/{id}/representatives/{id}/removal
- /members/{id}?do=POST members/{id}/representatives/{id}/revocation
- /members/{id}?do=PUT members/{id}/extras
- /members/{id}?do=certificates
- /members/{id}?do=change
- /members/{id}?do=claim-code
- /members/{id}?do=correction
- /members/{id}?do=correction-confirmation
- /members/{id}?do=correction-retraction
- /members/{id}?do=dissolution
- /members/{id}?do=dissolution-retraction
- /members/{id}?do=extras
- /members/{id}?do=invitations
- /members/{id}?do=merger
- /members/{id}?do=merger-retraction
- /members/{id}?do=past-certificates
- /members/{id}?do=representatives
- /members/{id}?do=takeover
- /members/{id}?do=withdrawal
- /members/{id}?do=withdrawal-retraction
- /members/{id}?do=written-withdrawal
- /members/{id}?do=written-withdrawal-retraction
- /membership-pending-acts/{id}?do=agreement
- /membership-pending-acts/{id}?do=declining
- /membership-pending-acts/{id}?do=retraction
- /notices/{id}/replies?do=PUT notices/{id}/replies/{id}
- /notifications-pending-acts/{id}?do=agreement
- /notifications-pending-acts/{id}?do=declining
- /notifications-pending-acts/{id}?do=retraction
- /officers/{id}?do=POST workloads/{id}/stand-in-search
- /officers/{id}?do=change
- /officers/{id}?do=dismissal
- /officers?do=new
- /operator?do=POST /operations/cases/incoming-events/{id}/discarding
- /operator?do=POST /operations/cases/incoming-events/{id}/retry
- /oversight-reports?do=POST oversight-reports/{id}/answer
- /oversight?do=POST oversight-reports
- /oversight?do=POST oversight-reports/follow-up
- /petitions/{id}?do=answer
- /petitions/{id}?do=correction
- /petitions/{id}?do=forwarding
- /petitions?do=new
- /proposal-drafts/{id}?do=PUT proposal-drafts/{id}
- /proposal-drafts/{id}?do=correction
- /proposal-drafts/{id}?do=minutes
- /proposal-drafts/{id}?do=removal
- /proposal-drafts/{id}?do=submission
- /proposal-drafts?do=new
- /proposals/{id}?do=abandonment
- /proposals/{id}?do=extension
- /proposals/{id}?do=objection
- /proposals/{id}?do=objection-retraction
- /proposals/{id}?do=promulgation
- /proposals/{id}?do=support
- /proposals/{id}?do=support-retraction
- /proposals/{id}?do=vote
- /proposals/{id}?do=withdrawal
- /proposals?do=new
- /receivers/{id}?do=enabling
- /recusals?do=POST recusals/{id}/withdrawal
- /recusals?do=new
- /reports/{id}?do=joining
- /reports/{id}?do=objection
- /reports/{id}?do=opening
- /reports/{id}?do=question
- /reports/{id}?do=refusal
- /reports/{id}?do=response
- /reports/{id}?do=sender
- /reports/{id}?do=withdrawal
- /reports?do=new
- /violation-cases/{id}?do=addendum
- /violation-cases/{id}?do=assignment
- /violation-cases/{id}?do=challenge
- /violation-cases/{id}?do=confirmation
- /violation-cases/{id}?do=decision
- /violation-cases/{id}?do=discontinuance
- /violation-cases/{id}?do=extension
- /violation-cases/{id}?do=extension-refusal
- /violation-cases/{id}?do=extension-request
- /violation-cases/{id}?do=findings
- /violation-cases/{id}?do=joining
- /violation-cases/{id}?do=note
- /violation-cases/{id}?do=publication
- /violation-cases/{id}?do=reconsideration
- /violation-cases/{id}?do=reconsideration-request
- /violation-cases/{id}?do=rejection
- /violation-cases/{id}?do=reopening
- /violation-cases/{id}?do=response
- /violation-cases/{id}?do=returning
- /violation-cases/{id}?do=review
- /violation-cases/{id}?do=service
- /violation-cases/{id}?do=session
- /violation-cases?do=new
- /webhook-endpoints/{id}?do=change
- /webhook-endpoints/{id}?do=confirmation
- /webhook-endpoints/{id}?do=enabling
- /webhook-endpoints/{id}?do=recovery
- /webhook-endpoints/{id}?do=removal
- /webhook-endpoints/{id}?do=secret-rotation
- /webhook-endpoints/{id}?do=test-event
- /webhook-endpoints?do=DELETE webhook-endpoints/{id}
- /webhook-endpoints?do=new
- /wordings?do=DELETE wordings/{id}
- /wordings?do=PUT wordings/{id}
sheets:
  applications:
    zh: 中文名称|英文名称|统一社会信用代码|分支行业|法定代表人|联系邮箱|联系电话|种类|状态|提交时间|审核期限|决定时间|签署期限|签署时间|理由
    en: Name in Chinese|Name in English|Identifier (USCC)|Sectors|Legal representative|Contact e-mail|Contact phone|Kind|Status|Created|Review by|Decided|Sign by|Signed at|Reasons
  assessments:
    zh: 编号|当事人|状态|期限|提交时间
    en: Id|Participants|Status|Deadlines|Created
  bulletins:
    zh: 编号|自|至|加入|退出|成员数
    en: Number|From|To|Joined|Left|Members
  case-results:
    zh: 编号|单位|摘要|正文|处理措施|条款|公布时间
    en: Number|Unit|Summary|Text|Measure|Provisions|Published
  circulars:
    zh: 编号|标题|类别|状态|发出时间|确认期限|收件单位数|已确认
    en: Number|Title|Category|Status|Issued|Acknowledge by|Addressed|acknowledged
  claim-codes:
    zh: 发出时间|数量|按邮箱任命|理由|有效期至
    en: Issued|Codes|By e-mail address|Reasons|Expires
  claim-codes/*/addresses:
    zh: 中文名称|英文名称|姓名|电子邮件|任命时间
    en: Name in Chinese|Name in English|Name|E-mail|Appointed
  deletion-requests:
    zh: 提交时间|状态|期限
    en: Created|Status|Due on
  disputes:
    zh: 编号|标题|当事人|状态|期限|提交时间
    en: Id|Title|Participants|Status|Deadlines|Created
  endings:
    zh: 中文名称|英文名称|种类|状态|生效日期|存续单位|证明|登记人|复核人
    en: Name in Chinese|Name in English|Kind|Status|Effective on|Surviving unit|Evidence|Entered by|Confirmed by
  imports:
    zh: 提交时间|导入人|状态|通过|未通过
    en: Created|Imported by|Status|Rows without problems|Rows with problems
  imports/*/rows:
    zh: 行|状态|理由|中文名称|单位|修改内容
    en: Line|Status|Reasons|Name in Chinese|Unit|Changes
  inbox:
    zh: 编号|标题|类别|发出时间|阅读时间|确认期限|确认时间
    en: Number|Title|Category|Issued|Read at|Acknowledge by|Acknowledged
  inspections:
    zh: 编号|标题|状态|期限|提交时间
    en: Id|Title|Status|Deadlines|Created
  interpretations:
    zh: 编号|条款|正文|理由|生效日期
    en: Number|Provision|Text|Reasons|Effective on
  members:
    zh: 中文名称|英文名称|统一社会信用代码|分支行业|加入日期|退出日期|集团|法定代表人|联系邮箱|联系电话|无法联系|联系人|通讯地址|会内职务|备注|名册记录编号（请勿修改）|名册记录版本（请勿修改）
    en: Name in Chinese|Name in English|Identifier (USCC)|Sectors|Member since|Left on|Group|Legal representative|Contact e-mail|Contact phone|Cannot be reached|Contact person|Postal address|Function in the association|Remark|Id (do not change)|Version (do not change)
  notices:
    zh: 标题|编号|收件范围|发出时间
    en: Title|Number|Audience|Issued
  notices/*/addressees:
    zh: 中文名称|英文名称|邮件送达|推送送达|阅读时间|确认时间|状态
    en: Name in Chinese|Name in English|E-mail arrived|Webhook arrived|Read at|Acknowledged|Status
  notices/*/letters:
    zh: 中文名称|英文名称|联系人|通讯地址
    en: Name in Chinese|Name in English|Contact person|Postal address
  officers:
    zh: 姓名|登录账号|职务|状态
    en: Name|Account|Roles|Status
  petitions:
    zh: 单位|标题|正文|状态|提交时间
    en: Unit|Title|Text|Status|Created
  proposals:
    zh: 标题|状态|单位|附议单位数|提交时间|投票截止|赞成|反对|弃权|需要
    en: Title|Status|Unit|Supporters|Created|Voting ends|For|Against|Abstaining|Needed
  receivers:
    zh: 单位|渠道|状态|开始失败|最近一次拒收的理由
    en: Unit|Channel|Status|Failing since|Latest refusal
  recusals:
    zh: 单位|理由|自|收回时间
    en: Unit|Reason|Since|Taken back
  reports:
    zh: 编号|标题|当事人|状态|期限|提交时间
    en: Id|Title|Participants|Status|Deadlines|Created
  violation-cases:
    zh: 编号|标题|当事人|状态|期限|提交时间
    en: Id|Title|Participants|Status|Deadlines|Created
  webhook-endpoints:
    zh: 地址|状态|说明
    en: Address|Status|Description
  webhook-endpoints/*/deliveries:
    zh: 类型|状态|尝试次数|最近结果|最近的状态码|提交时间|办结时间
    en: Type|Status|Attempts|Last result|Latest status code|Created|Settled at
