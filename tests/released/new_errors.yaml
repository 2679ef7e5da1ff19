# 4xx codes that a released operation did not list, and why no valid request of that release gets them.
# test_new_errors.py fails for any other. A new rule is not a correction: make it optional instead of listing it here.

sets:
  matters: &matters [accept_offer, add_note, add_to_assessment, add_to_report, answer_allegations, answer_dispute, ask_for_time,
    ask_reporter, assign_case_officer, challenge_officer, close_inspection, confirm_entries, consent_to_mediation, correct_result,
    decide_case, discontinue_case, end_dispute, erase_document, extend_case, extend_dispute, file_assessment, file_dispute,
    file_report, join_cases, join_report, make_findings, make_offer, object_to_screening, open_case_from_report, open_inspection,
    open_violation_case, publish_result, reconsider_case, record_hearing, record_session, refuse_mediation, refuse_mediator,
    refuse_offer, refuse_report, refuse_time, reject_challenge, request_reconsideration, return_assessment, return_case,
    review_assessment, serve_allegations, take_mediation, upload_document, withdraw_from_dispute, withdraw_report]

reasons:
  - reason: >-
      The releases had these errors too, but listed them by hand. The lists now come from the code that a route can reach, which
      all actions on a matter share.
    codes:
      condition_missing: *matters
      deadline_not_running: *matters
      done_before: *matters
      effect_too_early: *matters
      entries_unconfirmed: *matters
      findings_incomplete: *matters
      hearing_term_runs: *matters
      heavier_outcome: *matters
      membership_unclear: *matters
      not_heard_yet: *matters
      not_served: *matters
      term_over: *matters

  - reason: >-
      The releases had these errors too, but did not list them for these operations, which share code with the ones that did.
    codes:
      changes_not_applicable: [list_collisions]
      claim_code_not_valid: [release_claim_codes]
      claimed_by_issuer: [release_claim_codes]
      edition_unknown: [confirm_ending, reverse_ending]
      ending_not_in_effect: [confirm_ending]
      has_another_capacity: [declare_recusal]
      identifier_not_valid: [list_import_rows]
      mandate_term_not_valid: [release_claim_codes]
      member_not_named: [list_proposals]
      not_allowed_now: [file_assessment, file_dispute, file_report, issue_interpretation, name_initiating_units, open_inspection,
        open_violation_case, upload_document]
      not_found: [file_oversight_report]
      not_member: [approve_application]
      not_the_legal_representative: [release_claim_codes]
      not_the_organs_proposal: [retract_support]
      nothing_changed: [appoint_representative, claim_membership]
      particulars_back_dated: [appoint_representative, claim_membership]
      particulars_not_valid: [appoint_representative, claim_membership, list_import_rows]
      role_missing: [list_members]
      scopes_not_of_kind: [release_claim_codes]
      subject_has_mandate: [release_claim_codes]
      version_unknown: [import_text, promulgate_proposal]
      wrong_capacity: [upload_document]

  - reason: >-
      All releases had this rate limit, and all operations now list it.
    codes:
      too_often: all

  - reason: >-
      Needs a field that the request did not have: `in_force_on` in a proposal, `provision` in a finding, `sector` in an import, a
      `table` of founders, or the digest of the text in a signature.
    codes:
      back_dated: [submit_proposal]
      in_force_too_late: [submit_proposal]
      outside_membership: [make_findings, reconsider_case]
      unknown_provision: [make_findings, reconsider_case]
      sector_unknown: [import_members]
      list_not_acceptable: [name_initiating_units]
      text_changed: [sign_convention]

  - reason: >-
      These operations had no body. Only malformed JSON, or a wrong value for a new field, is refused.
    codes:
      body_unreadable: [approve_application, correct_circular, sign_convention]
      invalid_request: [sign_convention]

  - reason: >-
      Needs a state that only a new operation or value creates: a case that waits, a blocked circular, a person from outside, or a
      system that may read for its unit.
    codes:
      case_waits: *matters
      waits_too_long: [extend_case, extend_dispute]
      content_blocked: [download_circular_document, read_original]
      outsiders_only_judge: [assign_case_officer, take_mediation]
      no_mandate: [accept_offer, add_note, add_to_assessment, add_to_report, answer_allegations, answer_dispute, ask_for_time,
        ask_reporter, assign_case_officer, challenge_officer, close_inspection, confirm_entries, consent_to_mediation,
        correct_result, decide_case, discontinue_case, end_amendments_calendar, end_cases_calendar, end_dispute,
        end_membership_calendar, erase_document, extend_case, extend_dispute, file_assessment, file_dispute, file_report,
        join_cases, join_report, make_findings, make_offer, object_to_screening, open_amendments_calendar, open_case_from_report,
        open_cases_calendar, open_inspection, open_membership_calendar, open_violation_case, publish_result, reconsider_case,
        record_hearing, record_session, refuse_mediation, refuse_mediator, refuse_offer, refuse_report, refuse_time,
        reject_challenge, request_reconsideration, return_assessment, return_case, review_assessment, serve_allegations,
        take_mediation, upload_document, withdraw_from_dispute, withdraw_report]

  - reason: >-
      Production used to refuse to start without the authority's key, so no installation of a release is in this state.
    codes:
      no_authority_key: [file_oversight_report, read_oversight_keys]

  - reason: >-
      The two-person rule, which is in the upgrade notes of docs/releases.md. The last three answer a request that already waits.
    codes:
      awaits_second_officer: [approve_application, import_text, issue_interpretation]
      changed_since: [approve_application, import_text, issue_interpretation]
      entered_by_you: [approve_application, import_text, issue_interpretation]
      second_officer_needed: [approve_application, import_text, issue_interpretation]

  - reason: >-
      In the upgrade notes of docs/releases.md: one person who acts for both sides must add a `text`.
    codes:
      acts_for_both_sides: [accept_offer]

  - reason: >-
      Only the registered name is compared, and two different companies cannot register the same one. Otherwise `name_confirmed`
      overrides it.
    codes:
      name_taken: [approve_application, change_particulars]

  - reason: >-
      Corrects a wrong result: an officer decided about a unit that the officer represents, or judged a case after acting in it
      (Art. 21 to 23).
    codes:
      officer_is_concerned: [appoint_representative, approve_application, change_particulars, claim_membership,
        confirm_correction, confirm_ending, correct_entry, dissolve_member, import_text, issue_interpretation, merge_member,
        object_to_ending, record_withdrawal, release_claim_codes, remove_representative, retract_dissolution, retract_merger,
        retract_recorded_withdrawal, retract_withdrawal, reverse_ending, revoke_representative, withdraw, withdraw_correction]
      represents_unit: [assign_case_officer, take_mediation]
      took_part: *matters

  - reason: >-
      Corrects a wrong result: a decision on something that the respondent was not heard on, under a repealed provision, or about
      a case that has no decision (Art. 22, 23).
    codes:
      not_heard_on_this: *matters
      provision_repealed: [make_findings, open_case_from_report, open_inspection, open_violation_case, reconsider_case,
        serve_allegations]
      not_decided: *matters

  - reason: >-
      Corrects a wrong result: a registrar undid an expulsion, which only its case can do (Art. 23).
    codes:
      decided_in_case: [confirm_ending, reverse_ending]
      expelled_meanwhile: [confirm_ending, reverse_ending]

  - reason: >-
      Corrects a wrong result: the order of promulgation, and not the votes, decided between two conflicting amendments (Art. 27).
    codes:
      other_proposal_first: [promulgate_proposal]

  - reason: >-
      Corrects a wrong result: a founder signed with a sector that the text does not have.
    codes:
      sector_gone: [sign_convention]

  - reason: >-
      Corrected in 1e62f0d: a text revealed who had reported, or a deadline was already over, or outside the limits of the
      rulebook.
    codes:
      names_secret_unit: *matters
      acknowledge_by_too_early: [issue_circular, schedule_circular]
      last_day_over: [open_inspection]
      term_too_short: [issue_interpretation]
      too_much_time: [extend_case, extend_dispute]

  - reason: >-
      A size limit for spreadsheets, which 1e62f0d has too. JSON is not affected.
    codes:
      table_too_long: all
