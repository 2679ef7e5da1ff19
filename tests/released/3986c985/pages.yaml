# Recorded from the release; do not edit.
pages:
- /
- /agenda
- /agenda/calendar
- /amendments-pending-acts/{id}
- /amendments-pending-acts/{id}/agreement
- /amendments-pending-acts/{id}/declining
- /amendments-pending-acts/{id}/retraction
- /applications
- /applications/new
- /applications/{id}
- /applications/{id}/approval
- /applications/{id}/closing
- /applications/{id}/correction
- /applications/{id}/document-deletion
- /applications/{id}/documents
- /applications/{id}/instrument
- /applications/{id}/mandate
- /applications/{id}/paper-return
- /applications/{id}/paper-signature
- /applications/{id}/paper-submission
- /applications/{id}/papers/application
- /applications/{id}/papers/instrument
- /applications/{id}/refusal
- /applications/{id}/reopening
- /applications/{id}/resubmission
- /applications/{id}/retraction
- /applications/{id}/returning
- /applications/{id}/succession
- /assessments
- /assessments/{id}
- /assessments/{id}/answer
- /assessments/{id}/letter-in-error/{number}
- /assessments/{id}/returning
- /assessments/{id}/review
- /association
- /association/change
- /association/seal
- /association/seal/removal
- /bulletins
- /bulletins/{number}
- /bulletins/{number}/errata
- /case-results
- /case-results/{number}
- /case-results/{number}/blocking
- /cases-agenda
- /cases-pending-acts/{id}
- /cases-pending-acts/{id}/agreement
- /cases-pending-acts/{id}/declining
- /cases-pending-acts/{id}/retraction
- /circulars
- /circulars/new
- /circulars/{id}
- /circulars/{id}/blocking
- /circulars/{id}/change
- /circulars/{id}/correction
- /circulars/{id}/discarding
- /circulars/{id}/documents
- /circulars/{id}/documents/{document_id}/blocking
- /circulars/{id}/documents/{document_id}/removal
- /circulars/{id}/forwarding
- /circulars/{id}/forwardings/{number}/in-error
- /circulars/{id}/issue
- /circulars/{id}/reminder
- /circulars/{id}/rewordings
- /circulars/{id}/scheduling
- /circulars/{id}/slip
- /circulars/{id}/unscheduling
- /claim-codes
- /claim-codes/new
- /claim-codes/{id}
- /claim-codes/{id}/release
- /claims/new
- /clearances/{id}
- /clearances/{id}/{clearance_id}
- /complain
- /convention
- /convention/imports
- /convention/translations
- /days-off
- /days-off/new
- /days-off/opt-out
- /declared-names/{id}
- /deletion-requests
- /deletion-requests/new
- /deletion-requests/{id}
- /deletion-requests/{id}/closing
- /deletion-requests/{id}/deletion
- /deletion-requests/{id}/person
- /deliveries
- /deliveries/{id}
- /deliveries/{id}/redelivery
- /disclaimers
- /disclaimers/new
- /disputes
- /disputes/new
- /disputes/{id}
- /disputes/{id}/acceptance
- /disputes/{id}/assignment
- /disputes/{id}/challenge
- /disputes/{id}/ending
- /disputes/{id}/extension
- /disputes/{id}/mediation-consent
- /disputes/{id}/mediation-refusal
- /disputes/{id}/offer
- /disputes/{id}/offer-refusal
- /disputes/{id}/response
- /disputes/{id}/review
- /disputes/{id}/session
- /disputes/{id}/settlements/{number}
- /disputes/{id}/withdrawal
- /documents/{id}/erasure
- /download
- /endings
- /endings/{id}
- /endings/{id}/confirmation
- /endings/{id}/objection
- /endings/{id}/reversal
- /endings/{id}/reversal-retraction
- /figures
- /figures/members
- /founding
- /founding/new
- /founding/publication
- /founding/signature
- /help
- /help/amendments
- /help/applications
- /help/authority
- /help/cases
- /help/circulars
- /help/daily
- /help/members
- /help/officers
- /help/representatives
- /help/trouble
- /help/year
- /help/{name}
- /imports
- /imports/new
- /imports/{id}
- /imports/{id}/annulment
- /imports/{id}/claim-codes
- /imports/{id}/continue
- /imports/{id}/unknown-rows
- /inbox
- /inbox/email
- /inbox/email/removal
- /inbox/muted
- /inbox/read
- /inbox/{id}
- /inbox/{id}/acknowledgement
- /inbox/{id}/read
- /inbox/{id}/reply
- /inspections
- /inspections/new
- /inspections/{id}
- /inspections/{id}/assessments
- /inspections/{id}/closure
- /inspections/{id}/incoming-letter
- /inspections/{id}/letters
- /interpretations
- /interpretations/new
- /interpretations/{id}
- /join
- /log
- /mandates
- /member-access
- /member-access/invitations
- /members
- /members/paper
- /members/{id}
- /members/{id}/annulment
- /members/{id}/certificates
- /members/{id}/certificates/{certificate_id}
- /members/{id}/change
- /members/{id}/claim-code
- /members/{id}/correction
- /members/{id}/correction-confirmation
- /members/{id}/correction-retraction
- /members/{id}/departure-dismissal
- /members/{id}/dissolution
- /members/{id}/dissolution-retraction
- /members/{id}/extras
- /members/{id}/invitations
- /members/{id}/invitations/{invitation_id}/removal
- /members/{id}/merger
- /members/{id}/merger-retraction
- /members/{id}/past-certificates
- /members/{id}/record
- /members/{id}/representatives
- /members/{id}/representatives/{representative_id}
- /members/{id}/representatives/{representative_id}/edit
- /members/{id}/representatives/{representative_id}/reading
- /members/{id}/representatives/{representative_id}/removal
- /members/{id}/representatives/{representative_id}/revocation
- /members/{id}/representatives/{representative_id}/revocation-retraction
- /members/{id}/same-person
- /members/{id}/scheduled-changes/{day}
- /members/{id}/takeover
- /members/{id}/withdrawal
- /members/{id}/withdrawal-retraction
- /members/{id}/withdrawal/effect
- /members/{id}/written-withdrawal
- /members/{id}/written-withdrawal-retraction
- /membership-pending-acts/{id}
- /membership-pending-acts/{id}/agreement
- /membership-pending-acts/{id}/declining
- /membership-pending-acts/{id}/retraction
- /menu
- /my-data
- /notices
- /notices/{id}
- /notices/{id}/all-replies
- /notices/{id}/copies
- /notices/{id}/letters
- /notices/{id}/replies
- /notices/{id}/replies/{member_id}
- /notices/{id}/supplement
- /notifications-agenda
- /notifications-pending-acts/{id}
- /notifications-pending-acts/{id}/agreement
- /notifications-pending-acts/{id}/declining
- /notifications-pending-acts/{id}/retraction
- /officers
- /officers/new
- /officers/{id}
- /officers/{id}/change
- /officers/{id}/dismissal
- /operations/amendments/incoming-events/{id}/discarding
- /operations/amendments/incoming-events/{id}/retry
- /operations/cases/incoming-events/{id}/discarding
- /operations/cases/incoming-events/{id}/retry
- /operations/membership/incoming-events/{id}/discarding
- /operations/membership/incoming-events/{id}/retry
- /operations/notifications/incoming-events/{id}/discarding
- /operations/notifications/incoming-events/{id}/retry
- /operator
- /oversight
- /oversight-reports
- /oversight-reports/{id}/answer
- /oversight/follow-up
- /pending-acts
- /petitions
- /petitions/entry
- /petitions/new
- /petitions/{id}
- /petitions/{id}/answer
- /petitions/{id}/correction
- /petitions/{id}/entry-in-error
- /petitions/{id}/forwarding
- /proposal-drafts
- /proposal-drafts/annex
- /proposal-drafts/new
- /proposal-drafts/{id}
- /proposal-drafts/{id}/change
- /proposal-drafts/{id}/correction
- /proposal-drafts/{id}/minutes
- /proposal-drafts/{id}/new-address
- /proposal-drafts/{id}/removal
- /proposal-drafts/{id}/submission
- /proposals
- /proposals/{id}
- /proposals/{id}/abandonment
- /proposals/{id}/ballot-withdrawal
- /proposals/{id}/count-confirmation
- /proposals/{id}/extension
- /proposals/{id}/objection
- /proposals/{id}/objection-retraction
- /proposals/{id}/papers/announcement
- /proposals/{id}/promulgation
- /proposals/{id}/promulgation/effect
- /proposals/{id}/support
- /proposals/{id}/support-retraction
- /proposals/{id}/vote
- /proposals/{id}/withdrawal
- /receivers
- /receivers/{id}
- /receivers/{id}/enabling
- /recusals
- /recusals/new
- /recusals/{id}/withdrawal
- /reports
- /reports/new
- /reports/{id}
- /reports/{id}/joining
- /reports/{id}/letters/{number}
- /reports/{id}/objection
- /reports/{id}/opening
- /reports/{id}/question
- /reports/{id}/refusal
- /reports/{id}/response
- /reports/{id}/sender
- /reports/{id}/withdrawal
- /rulebook
- /rulebook/sectors
- /search
- /signed-out
- /statistics
- /verify/{id}
- /violation-cases
- /violation-cases/new
- /violation-cases/{id}
- /violation-cases/{id}/addendum
- /violation-cases/{id}/assignment
- /violation-cases/{id}/challenge
- /violation-cases/{id}/confirmation
- /violation-cases/{id}/decision
- /violation-cases/{id}/decision/effect
- /violation-cases/{id}/discontinuance
- /violation-cases/{id}/extension
- /violation-cases/{id}/extension-refusal
- /violation-cases/{id}/extension-request
- /violation-cases/{id}/findings
- /violation-cases/{id}/incoming-letter
- /violation-cases/{id}/joining
- /violation-cases/{id}/letter-in-error/{number}
- /violation-cases/{id}/letters/{number}
- /violation-cases/{id}/letters/{number}/posting
- /violation-cases/{id}/note
- /violation-cases/{id}/publication
- /violation-cases/{id}/publication/effect
- /violation-cases/{id}/reconsideration
- /violation-cases/{id}/reconsideration-request
- /violation-cases/{id}/reconsideration/effect
- /violation-cases/{id}/rejection
- /violation-cases/{id}/reopening
- /violation-cases/{id}/response
- /violation-cases/{id}/returning
- /violation-cases/{id}/review
- /violation-cases/{id}/service
- /violation-cases/{id}/session
- /webhook-endpoints
- /webhook-endpoints/new
- /webhook-endpoints/{id}
- /webhook-endpoints/{id}/change
- /webhook-endpoints/{id}/confirmation
- /webhook-endpoints/{id}/disabling
- /webhook-endpoints/{id}/enabling
- /webhook-endpoints/{id}/recovery
- /webhook-endpoints/{id}/removal
- /webhook-endpoints/{id}/secret-rotation
- /webhook-endpoints/{id}/test-event
- /wordings
- /wordings/{type}
- /wordings/{type}/removal
- /workloads/{id}/stand-in-search
downloads:
- /applications/{id}/papers/application.docx
- /applications/{id}/papers/instrument.docx
- /bulletins/{number}.docx
- /calendar/{secret}.ics
- /case-results/{number}.docx
- /circulars/{id}.docx
- /circulars/{id}/slip.docx
- /convention/text.md
- /convention/text.txt
- /convention/text.xml
- /deletion-requests/{id}/data.xlsx
- /disputes/{id}/settlements/{number}.docx
- /figures.csv
- /inspections/{id}/letters.docx
- /members.xlsx
- /members/{id}/record.xlsx
- /my-data.json
- /my-data.xlsx
- /notices/{id}/copies.docx
- /notices/{id}/outstanding.xlsx
- /notices/{id}/replies.xlsx
- /notices/{id}/reply-files.zip
- /proposals/{id}/papers/announcement.docx
- /proposals/{id}/receipt.json
- /report.xlsx
- /violation-cases/{id}/letters/{number}.docx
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
    zh: 编号|单位|摘要|正文|处理措施|条款|公布时间|现状
    en: Number|Unit|Summary|Text|Measure|Provisions|Published|Standing
  circulars:
    zh: 编号|标题|类别|状态|发出时间|确认期限|收件单位数|已确认|已交回执|已撤回|回执转交情况
    en: Number|Title|Category|Status|Issued|Acknowledge by|Addressed|acknowledged|Replied|Withdrawn|Replies passed on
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
    zh: 编号|标题|类别|发出时间|阅读时间|确认期限|确认时间|已撤回
    en: Number|Title|Category|Issued|Read at|Acknowledge by|Acknowledged|Withdrawn
  inspections:
    zh: 编号|标题|状态|期限|提交时间
    en: Id|Title|Status|Deadlines|Created
  interpretations:
    zh: 编号|条款|正文|理由|生效日期
    en: Number|Provision|Text|Reasons|Effective on
  member-access:
    zh: 中文名称|联系邮箱|状态|首次登录日期|拥有全部权限
    en: Name in Chinese|Contact e-mail|Status|First sign-in|Full permissions
  members:
    zh: 中文名称|英文名称|统一社会信用代码|分支行业|加入日期|退出日期|集团|法定代表人|联系邮箱|联系电话|无法联系|联系人|通讯地址|会内职务|备注|名册记录编号（请勿修改）|名册记录版本（请勿修改）
    en: Name in Chinese|Name in English|Identifier (USCC)|Sectors|Member since|Left on|Group|Legal representative|Contact e-mail|Contact phone|Cannot be reached|Contact person|Postal address|Function in the association|Remark|Id (do not change)|Version (do not change)
  notices:
    zh: 标题|编号|收件范围|发出时间
    en: Title|Number|Audience|Issued
  notices/*/addressees:
    zh: 中文名称|英文名称|邮件送达|推送送达|阅读时间|确认时间|状态|邮件未送达原因|秘书处代填
    en: Name in Chinese|Name in English|E-mail arrived|Webhook arrived|Read at|Acknowledged|Status|Why no e-mail arrived|Entered by the office
  notices/*/letters:
    zh: 中文名称|英文名称|联系人|通讯地址|邮件未送达原因
    en: Name in Chinese|Name in English|Contact person|Postal address|Why no e-mail arrived
  officers:
    zh: 姓名|登录账号|职务|状态
    en: Name|Account|Roles|Status
  petitions:
    zh: 单位|标题|正文|状态|提交时间|秘书处代登记
    en: Unit|Title|Text|Status|Created|Entered by the office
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
