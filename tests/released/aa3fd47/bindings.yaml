# Recorded from the release; do not edit.
amendments: [cases.replay.#, membership.member.#, membership.register.#, membership.replay.#, membership.representative.#,
  membership.roll.#, notifications.replay.#]
cases: [amendments.convention.#, amendments.rulebook.#, membership.member.#, membership.register.#, membership.replay.#,
  membership.representative.#, notifications.replay.#]
membership: [amendments.convention.#, amendments.replay.#, amendments.roll.#, amendments.rulebook.#, cases.measure.#,
  cases.replay.#, notifications.replay.#]
notifications: [amendments.convention.#, amendments.interpretation.#, amendments.proposal.#, amendments.rulebook.#, cases.inspection.#,
  cases.matter.#, membership.bulletin.#, membership.contacts.#, membership.member.#, membership.register.#, membership.representative.#,
  notifications.circular.#, notifications.endpoint.#, notifications.petition.#, notifications.replay.#]
