# Differences between a release and today's code that these tests accept. `where` has shell patterns for the lines that a failing
# test prints. A difference is acceptable only if it is an addition, a corrected wrong result, or in the upgrade notes of
# docs/reference/releases.md.

answers:
  - releases: &all [aa3fd47, 1e62f0d, 4706886b, bc3e29d6, 3056d1cc, 40727c9a, 4097a5fe, 5e68ce92]
    reason: The promises do not cover wording.
    where:
      - "/v1/wordings body.items.builtin.*"
      - "/v1/wordings body.items.description.*"
      - "/v1/wordings body.builtin_*"
      - "/v1/wordings body.description_??:*"
      - "/v1/event-types body.items.description.*"
      - "/v1/event-types body.description_??:*"
      - "/v1/event-types body.items.payload_schema.*.description:*"
      - "*.withheld_actions.reason.*"
      - "*.withheld_actions.who_can.*"
      - "/v1/*-personal-data body.places.explanation.*"
      - "/v1/proposals/{proposal_id}/effect body.rules.sentence.*"
      - "/v1/inbox/unsubscriptions/{token} body: *"
  - releases: *all
    reason: New event types, rules and figures were added.
    where:
      - "/v1/wordings body*: more items*"
      - "/v1/event-types body*: more items*"
      - "/v1/rulebook body.entries: more items*"
      - "/v1/cases-figures body*: more items*"
  - releases: *all
    reason: The keys of the backups are lost, so each process generates its own.
    where: ["/v1/oversight-reports/key body.authority_key:*", "/v1/oversight-reports/key body.receipt_key:*"]
  - releases: *all
    reason: These gauges count seconds, or tables, of which there are more today.
    where: ["/operations/* body.gauges.*_seconds:*", "/operations/* body.gauges.history_unprotected:*"]
  - releases: [aa3fd47, 4706886b]
    reason: These releases ignored `text/csv` beside a wildcard. 1e62f0d sent CSV, and so does today's code.
    where: ["* type: application/json, now text/csv"]
  - releases: [1e62f0d]
    reason: In the upgrade notes. Most columns are the keys that occur in the rows, so later event types brought more.
    where: ["/v1/event-types column *"]
  - releases: &first [aa3fd47, 1e62f0d]
    reason: Corrected. The action was offered after its deadline, and then refused.
    where: ["/v1/violation-cases* *allowed_actions: reconsideration-request is gone (member)"]
  - releases: *first
    reason: Corrected. A proposal that changes only the Chinese text no longer deletes the English one.
    where: ["/v1/proposals/{proposal_id}/redline body.provisions.en.*"]
  - releases: *first
    reason: More officers can read these than before.
    where:
      - "/v1/amendments-agenda status: 404, now 200 (registrar)"
      - "/v1/notifications-agenda status: 404, now 200 (registrar)"
      - "/v1/notifications-agenda status: 404, now 200 (authority)"
      - "/operations/membership/acts status: 404, now 200 (registrar)"
      - "/v1/receivers status: 404, now 200 (registrar)"
      - "/v1/receivers status: 404, now 200 (secretary)"
  - releases: [aa3fd47]
    reason: Corrected. A mediator reads the claim, and a representative reads the tips that he or she gave as a private person.
    where:
      - "/v1/disputes/{id}/docket body.items: more items (mediator)"
      - "/v1/reports body.items: more items (member)"
      - "/v1/reports/{id}* status: 404, now 200 (member)"
  - releases: [aa3fd47]
    reason: Changes with at most two characters between them are now one segment. The old and the new text are the same.
    where: ["*/redline body.provisions.zh: fewer items*"]
  - releases: [aa3fd47]
    reason: Corrected. A unit that has left owes no acknowledgement, and the gauge counts only overdue deadlines of the association.
    where: ["/v1/notices/{notice_id}/addressees body.outstanding:*", "/operations/cases/gauges body.gauges.deadlines_missed:*"]
  - releases: *all
    reason: >-
      No difference, but a gap: the backup has no such resource, or the route needs a secret. Only the error responses are compared.
    where:
      - "/v1/*-agenda/calendar/{secret} has no data"
      - "/v1/*-pending-acts/{act_id} has no data"
      - "/v1/applications/{application_id}/documents/{id} has no data"
      - "/v1/assessments/{id}* has no data"
      - "/v1/association/seals/{sha256} has no data"
      - "/v1/certificates/{certificate_id} has no data"
      - "/v1/circulars/{circular_id}/documents/{id} has no data"
      - "/v1/claim-codes/{batch_id}* has no data"
      - "/v1/clearance-certificates/{clearance_id} has no data"
      - "/v1/clearances/{member_id}/{clearance_id} has no data"
      - "/v1/declared-names/{name_id} has no data"
      - "/v1/deletion-requests/{request_id} has no data"
      - "/v1/documents/{id} has no data"
      - "/v1/endings/{ending_id} has no data"
      - "/v1/founding has no data"
      - "/v1/inbox/*/{*} has no data"
      - "/v1/inspections/{id}* has no data"
      - "/v1/interpretations/{interpretation_id} has no data"
      - "/v1/log* has no data"
      - "/v1/members/{member_id}/certificates/{certificate_id} has no data"
      - "/v1/petitions/{petition_id} has no data"
      - "/v1/proposal-drafts/{draft_id} has no data"
      - "/v1/proposal-drafts/{draft_id}/collisions has no data"
      - "/v1/circulars/{circular_id}/preview has no data"
      - "/v1/deliveries/{delivery_id} has no data"
      - "/v1/members/{member_id}/representatives/{representative_id} has no data"
      - "/v1/members/{member_id}/changes/{register_version}/original has no data"
      - "/v1/reports/{id}/letters has no data"

# Each pattern starts with the names that the module and the test have in that release.
scenarios:
  - releases: [1e62f0d]
    reason: The promises do not cover wording. The deadline has another name, and its calendar entry ends with the reference of its matter.
    where: ["calendars test_a_member_subscribes_to_its_last_days: *Answer to the dispute*"]
  - releases: [1e62f0d]
    reason: In the upgrade notes. Under the two-person rule, one officer's request does not erase a filed document.
    where: ["evidence test_evidence_does_not_reveal_the_reporter: *GET /v1/documents/doc_*: 200 *"]
  - releases: [1e62f0d]
    reason: An addition. A person who reports can answer questions about the report.
    where: ["evidence test_a_person_who_reports_sees_only_whether_the_report_is_open: *('open', ?'response'?, *"]
  - releases: [1e62f0d]
    reason: >-
      Corrected. An adopted amendment that no officer promulgates used to stay overdue, so one officer could block it. It now takes effect
      automatically, and the agenda announces that instead.
    where: ["nobody_acts test_the_next_90_days_are_as_listed_if_nobody_acts: *'overdue'*"]

going_back: []

# Each pattern starts with the name of a list in generated_lists.py.
member_lists:
  - releases: [4706886b]
    reason: Corrected, and in the upgrade notes. A company that the list marks as having left became a member.
    where: ["cell 状态=已注销 *: refused", "cell 状态=已退会 *: refused"]
  - releases: [4706886b, bc3e29d6]
    reason: Corrected. A member without an identifier was left out as a heading if its name ended with a place in brackets.
    where: ["row 示例网吧（城东区） be*: refused", "row 示例网吧（北京市） be*: refused"]
  - releases: [bc3e29d6]
    reason: Corrected. A joining date that could not be read was replaced with the day of the import, without a question.
    where:
      - "cell 入会日期=09.03.2015 (with_extras): refused"
      - "cell 入会日期=2020 (with_extras): refused"
      - "cell 入会日期=2020年3月 (with_extras): refused"
      - "cell 入会日期=不详 (with_extras): refused"
      - "workbook 入会日期=0.35 (with_extras): refused"
      - "workbook 入会日期=43899 (with_extras): refused"
      - "workbook 入会日期=True (with_extras): refused"
