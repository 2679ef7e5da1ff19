# What test_answers.py leaves out. `where` has shell patterns for the lines that a failing test prints.
# A changed answer of the newest release does not belong here: it needs an upgrade step, and tests/released/accepted.yaml.

not_compared:
  - reason: The promises do not cover wording.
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
  - reason: New event types, rules and figures were added.
    where:
      - "/v1/wordings body*: more items*"
      - "/v1/event-types body*: more items*"
      - "/v1/rulebook body.entries: more items*"
      - "/v1/cases-figures body*: more items*"
      - "/v1/notifications-figures body*: more items*"
  - reason: The keys of the backups are lost, so each process generates its own.
    where: ["/v1/oversight-reports/key body.authority_key:*", "/v1/oversight-reports/key body.receipt_key:*"]
  - reason: These gauges count seconds, or tables, of which there are more today.
    where: ["/operations/* body.gauges.*_seconds:*", "/operations/* body.gauges.history_unprotected:*"]
  - reason: >-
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
      - "/v1/deletion-requests/{request_id}* has no data"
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
      - "/v1/proposals/{proposal_id}/promulgation has no data"
      - "/v1/circulars/{circular_id}/preview has no data"
      - "/v1/deliveries/{delivery_id} has no data"
      - "/v1/members/{member_id}/representatives/{representative_id} has no data"
      - "/v1/members/{member_id}/changes/{register_version}/original has no data"
      - "/v1/reports/{id}/letters has no data"

older_releases:
  - releases: [aa3fd47, 4706886b]
    reason: These releases ignored `text/csv` beside a wildcard. 1e62f0d sent CSV, and so does today's code.
    where: ["* type: application/json, now text/csv"]
  - releases: [1e62f0d]
    reason: In the changelog of 0.3.0. Most columns are the keys that occur in the rows, so later event types brought more.
    where: ["/v1/event-types column *"]
  - releases: &first [aa3fd47, 1e62f0d]
    reason: Corrected. The action was offered after its deadline, and then refused.
    where: ["/v1/violation-cases* *allowed_actions: reconsideration-request is gone (member)"]
  - releases: *first
    reason: Corrected. A proposal that changes only the Chinese text no longer deletes the English one.
    where: ["/v1/proposals/{proposal_id}/redline body.provisions.en.*"]
  - releases: *first
    reason: In the changelog of 0.8.0. These backups have a circular to one sector, which other members could read.
    where:
      - "/v1/circulars body.items: fewer items (member)"
      - "/v1/circulars body.items: {*, now 'missing' (member)"
      - "/v1/circulars/{circular_id}* status: 200, now 404 (member)"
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
  - releases: &before_0_8 [aa3fd47, 1e62f0d, 4706886b, bc3e29d6, 3056d1cc, 40727c9a, 4097a5fe, 5e68ce92]
    reason: In the changelog of 0.8.0. The list of notices omits alerts.
    where:
      - "/v1/notices body.items: * (secretary)"
      - "/v1/notices body.next_cursor: * (secretary)"
      - "/v1/notices body: fewer items"
  - releases: *before_0_8
    reason: In the changelog of 0.8.0. The list of a person's data has each of his or her roles.
    where:
      - "/v1/cases-personal-data body.places: more items (case_officer)"
      - "/v1/cases-personal-data body.places: more items (mediator)"
