# Recorded from the release; do not edit.
amendments: [cases.replay.#, cases.text.#, membership.disclaimer.#, membership.member.#, membership.officer.#, membership.officer_code.#,
  membership.register.#, membership.replay.#, membership.representative.#, membership.roll.#, notifications.replay.#]
cases: [amendments.convention.#, amendments.replay.#, amendments.rulebook.#, cases.register_change.#, cases.replay.#,
  membership.disclaimer.#, membership.member.#, membership.officer.#, membership.officer_code.#, membership.register.#,
  membership.replay.#, membership.representative.#, notifications.replay.#]
membership: [amendments.convention.#, amendments.replay.#, amendments.roll.#, amendments.rulebook.#, cases.former_units.#,
  cases.measure.#, cases.replay.#, notifications.contact.#, notifications.former_unit.#, notifications.former_units.#,
  notifications.log.#, notifications.replay.#]
notifications: [amendments.convention.#, amendments.days_off.#, amendments.founding.#, amendments.interpretation.#, amendments.pending_act.#,
  amendments.proposal.#, amendments.rulebook.#, amendments.rules.#, amendments.text.#, cases.clearance.#, cases.inspection.#,
  cases.matter.#, cases.pending_act.#, cases.result.#, cases.work.#, membership.annulment.#, membership.application.#,
  membership.bulletin.#, membership.certificate.#, membership.comeback.#, membership.contacts.#, membership.deletion.#,
  membership.deletion_request.#, membership.disclaimer.#, membership.entry.#, membership.import.#, membership.mandate.#,
  membership.member.#, membership.officer.#, membership.officer_code.#, membership.pending_act.#, membership.register.#,
  membership.replay.#, membership.representative.#, notifications.applicant.#, notifications.circular.#, notifications.contact.#,
  notifications.endpoint.#, notifications.former_unit.#, notifications.miss.#, notifications.pending_act.#, notifications.petition.#,
  notifications.replay.#, notifications.representative.#]
