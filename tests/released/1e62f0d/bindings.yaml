# Recorded from the release; do not edit.
amendments: [cases.replay.#, membership.member.#, membership.register.#, membership.replay.#, membership.representative.#,
  membership.roll.#, notifications.replay.#]
cases: [amendments.convention.#, amendments.rulebook.#, membership.member.#, membership.register.#, membership.replay.#,
  membership.representative.#, notifications.replay.#]
membership: [amendments.convention.#, amendments.replay.#, amendments.roll.#, amendments.rulebook.#, cases.measure.#,
  cases.replay.#, notifications.log.#, notifications.replay.#]
notifications: [amendments.convention.#, amendments.interpretation.#, amendments.proposal.#, amendments.rulebook.#, amendments.text.#,
  cases.inspection.#, cases.matter.#, cases.work.#, membership.application.#, membership.bulletin.#, membership.certificate.#,
  membership.contacts.#, membership.member.#, membership.register.#, membership.replay.#, membership.representative.#,
  notifications.applicant.#, notifications.circular.#, notifications.endpoint.#, notifications.petition.#, notifications.replay.#,
  notifications.representative.#]
