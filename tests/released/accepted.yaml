# The differences from the newest release that are made on purpose. A failing test prints the entry to add here.
#
#   check:       the comparison that finds the differences
#   changelog:   words from exactly one row of the changelog's table of upgrade steps since that release
#   differences: the lines that the test prints; * stands for any text
#   edits:       instead of differences, for the checks demo and tour: the upgrade step, applied to the release's own
#                program, as a list of {file, old, new}
#   matches_no_less: instead of changelog, if a regular expression of a request was rewritten: why no value is refused now
#
# An entry that is not needed fails its test. docs/contributing/testing.md has examples.

- check: api
  changelog: refuse an unknown field with 422
  differences:
  - 'POST /v1/applications/{application_id}/approval: request.[*] is gone'
  - 'POST /v1/circulars/{circular_id}/correction: request.[*] is gone'
  - 'POST /v1/circulars/{circular_id}/issue: request.[*] is gone'
  - 'POST /v1/founding/signatures: request.[*] is gone'

- check: api
  changelog: an id that no provision can have
  differences:
  - '*provision*: pattern was ^[a-z]{2,4}_[0-9a-z_]{1,30}$ and is *'
  - 'POST /v1/*provision*: maxLength was absent and is 20000'
  - 'POST /v1/reports: request.allegations[].provision does not accept string'
  - 'POST /v1/violation-cases/{id}/*: request.findings[].provision does not accept string'
  - 'POST /v1/violation-cases/{id}/service: request.allegations does not accept array'

- check: api
  matches_no_less: The schema listed two patterns. The one that stays matches every id that the other matched.
  differences:
  - '*: pattern was ^(ch|art|anx)_[1-9]\d{0,2}(?:-[1-9]\d?)?(?:_[1-9]\d{0,2}(?:-[1-9]\d?)?)?$ and is ^(ch|art|anx)(?:_[1-9]\d{0,2}(?:-[1-9]\d?)?)+$'

- check: events
  changelog: still published, with `is_repeat`
  differences:
  - the frozen schema of the event amendments.convention.promulgated.v1 was edited

- check: events
  changelog: the title of the amendment that ended a proposal
  differences:
  - the frozen schema of the event amendments.proposal.ended.v1 was edited

- check: commands
  changelog: "`gongyue require-data` are removed"
  differences:
  - gongyue require-data is gone

- check: errors
  changelog: "`close_inspection` refuses a final report that names one"
  differences:
  - POST /v1/inspections/{id}/closure can answer 422 names_inspected_member

- check: answers
  changelog: "`list_notices` omits alerts"
  differences:
  - "/v1/notices body.items: * (secretary)"
  - "/v1/notices body.next_cursor: * (secretary)"
  - "/v1/notices body: fewer items"

- check: answers
  changelog: "also lists each `role`"
  differences:
  - "/v1/cases-personal-data body.places: more items (case_officer)"
  - "/v1/cases-personal-data body.places: more items (mediator)"

- check: errors
  changelog: "with `account_not_an_address`"
  differences:
  - POST /v1/applications* can answer 422 account_not_an_address
  - POST /v1/members/{member_id}/representatives can answer 422 account_not_an_address

- check: errors
  changelog: "with `effective_date_missing`"
  differences:
  - POST /v1/* can answer 422 effective_date_missing

- check: api
  changelog: stays a dry run if the earlier import was one
  differences:
  - 'POST /v1/imports/{import_id}/continuation: request.dry_run: the default was False and is None'

- check: api
  matches_no_less: The pattern of an answer has the further kind no_date.
  differences:
  - 'POST /v1/imports*answer*: pattern was *|no_date(*'

- check: demo
  changelog: "with `effective_date_missing`"
  edits:
  - file: deploy/demo/published.py
    old: '"title": convention["titles"],'
    new: '"title": convention["titles"], "in_force_on": "2002-03-26",'

- check: demo
  changelog: "turns on `holidays.CN`"
  edits:
  - file: deploy/demo/published.py
    old: '"text": "'
    new: '"rule_changes": [{"key": "holidays.CN", "value": {"days": 0}}], "text": "'

- check: errors
  changelog: "answers `majority_not_stated`"
  differences:
  - POST /v1/* can answer 422 majority_not_stated

- check: errors
  changelog: "answers `cited_number_unavailable`"
  differences:
  - '* can answer 422 cited_number_unavailable'

- check: errors
  changelog: "with `self_authorization`"
  differences:
  - POST /v1/* can answer 403 self_authorization

- check: errors
  changelog: "answer `beyond_own_last_day`"
  differences:
  - POST /v1/* can answer 422 beyond_own_last_day

- check: errors
  changelog: "answer `period_reversed`"
  differences:
  - GET /v1/amendments-figures can answer 422 period_reversed
  - GET /v1/cases-figures can answer 422 period_reversed
  - GET /v1/membership-figures can answer 422 period_reversed
  - GET /v1/notifications-figures can answer 422 period_reversed
  - GET /v1/register/report can answer 422 period_reversed

- check: errors
  changelog: "with `handover_needs_invitation`"
  differences:
  - POST /v1/members/{member_id}/representatives can answer 422 handover_needs_invitation

- check: events
  changelog: "the new change `representative_changed`"
  differences:
  - the frozen schema of the event membership.member.legal_representative_acted.v1 was edited
  - the frozen schema of the event membership.member.record_changed.v1 was edited

- check: events
  changelog: "has `occasion`"
  differences:
  - the frozen schema of the event cases.matter.reporter_addressed.v1 was edited

- check: errors
  changelog: "with `answer_for_another_report`"
  differences:
  - POST /v1/oversight-reports/{id}/answer can answer 422 answer_for_another_report

- check: errors
  changelog: "answers `person_not_chosen`"
  differences:
  - POST /v1/deletion-requests/{request_id}/deletion can answer 409 person_not_chosen
  - POST /v1/membership-pending-acts/{act_id}/agreement can answer 409 person_not_chosen

- check: errors
  changelog: "which can answer `rewording_unknown`"
  differences:
  - PUT /v1/circulars/{circular_id}/draft can answer 422 rewording_unknown

- check: events
  changelog: "has `reply_on_file`"
  differences:
  - the frozen schema of the event notifications.circular.acknowledgement_due.v1 was edited

- check: errors
  changelog: "with `succession_under_way`"
  differences:
  - POST /v1/* can answer 409 succession_under_way

- check: errors
  changelog: "cannot (`own_webhooks_kept`)"
  differences:
  - POST /v1/members/{member_id}/representatives/{representative_id}/removal can answer 403 own_webhooks_kept

- check: errors
  changelog: reads its body, and refuses one that is not JSON
  differences:
  - POST /v1/members/{member_id}/representatives/{representative_id}/removal can answer 400 body_unreadable

- check: api
  changelog: reads its body, and refuses one that is not JSON
  differences:
  - 'POST /v1/members/{member_id}/representatives/{representative_id}/removal: the new request body refuses unknown fields'

- check: errors
  changelog: "gets `revocation_pending`"
  differences:
  - POST /v1/* can answer 409 revocation_pending

- check: python client
  changelog: refuse an unknown field with 422
  differences:
  - gongyue/models/approve_application.py ApproveApplication additional_properties is gone
  - gongyue/models/correct_circular.py CorrectCircular additional_properties is gone
  - gongyue/models/issue_circular.py IssueCircular additional_properties is gone
  - gongyue/models/sign_convention.py SignConvention additional_properties is gone

- check: api
  changelog: "with the new action `restart`"
  differences:
  - "GET /v1/assessments/{id}/docket: response 200.items[].action: x-extensible-enum gains ['restart'] and loses []"
  - "GET /v1/assessments/{id}/docket: response 200.items[].details: x-details gains ['violation_case restart RestartDetails'] and loses []"
  - "GET /v1/disputes/{id}/docket: response 200.items[].action: x-extensible-enum gains ['restart'] and loses []"
  - "GET /v1/disputes/{id}/docket: response 200.items[].details: x-details gains ['violation_case restart RestartDetails'] and loses []"
  - "GET /v1/inspections/{id}/docket: response 200.items[].action: x-extensible-enum gains ['restart'] and loses []"
  - "GET /v1/inspections/{id}/docket: response 200.items[].details: x-details gains ['violation_case restart RestartDetails'] and loses []"
  - "GET /v1/reports/{id}/docket: response 200.items[].action: x-extensible-enum gains ['restart'] and loses []"
  - "GET /v1/reports/{id}/docket: response 200.items[].details: x-details gains ['violation_case restart RestartDetails'] and loses []"
  - "GET /v1/violation-cases/{id}/docket: response 200.items[].action: x-extensible-enum gains ['restart'] and loses []"
  - "GET /v1/violation-cases/{id}/docket: response 200.items[].details: x-details gains ['violation_case restart RestartDetails'] and loses []"
  - "GET /v1/violation-cases/{id}/merged-statements: response 200.items[].entry.action: x-extensible-enum gains ['restart'] and loses []"
  - "GET /v1/violation-cases/{id}/merged-statements: response 200.items[].entry.details: x-details gains ['violation_case restart RestartDetails'] and loses []"

- check: errors
  changelog: "then answer `paper_not_delivered`"
  differences:
  - POST /v1/violation-cases/* can answer 409 paper_not_delivered

- check: demo
  changelog: "then answer `paper_not_delivered`"
  edits:
  - file: deploy/demo/association.py
    old: "        await self.advance_days(RESPONSE_DAYS)"
    new: |2-
              await self.view(case)
              await self.advance_days(RESPONSE_DAYS)
  - file: deploy/demo/association.py
    old: "        await self.advance_days(HEARING_DAYS)"
    new: |2-
              await self.view(case)
              await self.advance_days(HEARING_DAYS)
  - file: deploy/demo/association.py
    old: "    async def investigate("
    new: |2-
          async def view(self, case):
              path = f"/v1/violation-cases/{case['id']}"
              case = await self.officer(3).get(path)
              (member,) = (one["member_id"] for one in case["participants"] if one["member_id"])
              respondent = self.as_(f"dev:{member}", member=member)
              await respondent.request("POST", f"{path}/viewing", {"version": case["version"]}, expect=204)

          async def investigate(

- check: demo
  changelog: "Without `effective_on`, a cancellation"
  edits:
  - file: deploy/demo/association.py
    old: '        body = {"text": REASONS, "measure": measure}'
    new: |2-
              today = (await self.officer(2).get("/v1/register"))["as_of"]
              body = {"text": REASONS, "measure": measure, "effective_on": today if measure == "cancellation" else None}

- check: errors
  changelog: "with `conduct_in_future`"
  differences:
  - POST /v1/* can answer 422 conduct_in_future

- check: errors
  changelog: "can answer `postponement_not_possible`"
  differences:
  - POST /v1/*/review can answer 422 postponement_not_possible
