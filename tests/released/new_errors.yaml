# 4xx codes that a released operation did not list, and why no valid request of that release gets them.
# test_new_errors.py fails for any other. A new rule is not a correction: make it optional instead of listing it here.

reasons:
  - reason: >-
      The releases had these errors too, but did not list them for these operations, which share code with the ones that did.
    codes:
      condition_missing: [reconsider_case]
      effect_too_early: [reconsider_case]
      findings_incomplete: [decide_case, reconsider_case]
      hearing_term_runs: [reconsider_case]
      ending_not_in_effect: [confirm_ending]
      mandate_term_not_valid: [release_claim_codes]
      member_not_named: [list_proposals]
      not_allowed_now: [issue_interpretation, name_initiating_units]
      not_found: [file_oversight_report]
      not_the_legal_representative: [release_claim_codes]
      particulars_back_dated: [appoint_representative, claim_membership]
      particulars_not_valid: [appoint_representative, claim_membership]
      scopes_not_of_kind: [release_claim_codes]
      subject_has_mandate: [release_claim_codes]

  - reason: >-
      Arises only when approving a request to a new operation: inviting members, or recording an instrument on paper.
    codes:
      email_sign_in_disabled: [agree_in_membership]
      nobody_to_invite: [agree_in_membership]
      paper_date_not_valid: [agree_in_membership]
      periods_would_overlap: [agree_in_membership]

  - reason: >-
      Needs the filter `awaits_registrar`, which the list of terminations did not have. The list of members had this error
      in the releases too, but did not list it.
    codes:
      role_missing: [list_endings, list_members]

  - reason: >-
      Only for a wrong value of `intervals`, which no release had.
    codes:
      invalid_request: [read_growth]

  - reason: >-
      All releases had this rate limit, and all operations now list it.
    codes:
      too_often: all

  - reason: >-
      Needs a field that the request did not have: `in_force_on` in a proposal, `provision` in a finding, `sector` in an import, a
      `table` of founders, the digest of the text in a signature, or `subcategory` in a circular.
    codes:
      back_dated: [submit_proposal]
      in_force_too_late: [submit_proposal]
      outside_membership: [make_findings, reconsider_case]
      unknown_provision: [make_findings, reconsider_case]
      sector_unknown: [import_members]
      list_not_acceptable: [name_initiating_units]
      text_changed: [sign_convention]
      subcategory_not_allowed: [draft_circular, edit_circular]

  - reason: >-
      These operations had no body. Only malformed JSON, or a wrong value for a new field, is refused.
    codes:
      body_unreadable: [approve_application, correct_circular, issue_circular, sign_convention]
      invalid_request: [sign_convention]

  - reason: >-
      Needs a state that only a new operation or value creates: a case that waits, a blocked circular, a person from outside, or a
      system that may read for its unit.
    codes:
      case_waits: [correct_result, decide_case, discontinue_case, erase_document, join_cases, publish_result, reconsider_case]
      waits_too_long: [extend_case]
      content_blocked: [download_circular_document, read_original]
      outsiders_only_judge: [assign_case_officer]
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
      The two-person rule, which is in the upgrade notes of docs/reference/releases.md. The last three answer a request that already waits.
    codes:
      awaits_second_officer: [approve_application, import_text, issue_interpretation]
      changed_since: [approve_application, import_text, issue_interpretation]
      entered_by_you: [approve_application, import_text, issue_interpretation]
      second_officer_needed: [approve_application, import_text, issue_interpretation]

  - reason: >-
      In the upgrade notes of docs/reference/releases.md: one person who acts for both sides must add a `text`.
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
      officer_is_concerned: [approve_application, confirm_correction, confirm_ending, import_text, issue_interpretation,
        release_claim_codes, revoke_representative]
      represents_unit: [assign_case_officer, take_mediation]
      took_part: [assign_case_officer, decide_case, reconsider_case]

  - reason: >-
      Corrects a wrong result: a decision on something that the respondent was not heard on, under a repealed provision, or about
      a case that has no decision (Art. 22, 23).
    codes:
      not_heard_on_this: [decide_case]
      provision_repealed: [make_findings, open_case_from_report, open_inspection, open_violation_case, reconsider_case,
        serve_allegations]
      not_decided: [request_reconsideration]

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
      names_secret_unit: [assign_case_officer, confirm_entries, correct_result, decide_case, erase_document, extend_case,
        file_report, join_report, make_findings, open_case_from_report, publish_result, reconsider_case, record_hearing,
        refuse_report, reject_challenge, serve_allegations]
      acknowledge_by_too_early: [issue_circular, schedule_circular]
      last_day_over: [open_inspection]
      term_too_short: [issue_interpretation]
      too_much_time: [extend_case, extend_dispute]

  - reason: >-
      Corrects a wrong result: the parser skipped a word that changes the meaning of a line, and could record a day as its opposite.
    codes:
      days_ambiguous: [agree_in_amendments, enter_days_off]

  - reason: >-
      An approval repeats the errors of the approved request. This one belongs to replacing the sectors, which no release could request.
    codes:
      sector_repeated: [agree_in_amendments]

  - reason: >-
      A size limit for spreadsheets, which 1e62f0d has too. JSON is not affected.
    codes:
      table_too_long: all

  - reason: >-
      Only for a request with `document_number`, which no release had.
    codes:
      document_number_incomplete: [decide_case, issue_circular, promulgate_proposal, publish_result, reconsider_case,
        schedule_circular, serve_allegations]
      document_number_taken: [decide_case, issue_circular, promulgate_proposal, publish_result, reconsider_case,
        schedule_circular, serve_allegations]

  - reason: >-
      Only for a retry with the same `Idempotency-Key`. The releases ignored the key here and repeated the action, which was wrong.
    codes:
      secret_replaced: [register_endpoint, rotate_secret]

  - reason: >-
      Only for a reply with `seen_answered_at`, which no release had.
    codes:
      outdated: [enter_reply, reply_to_notice]

  - reason: >-
      An approval repeats the errors of the approved request. This one belongs to an annulment, which no release could request.
    codes:
      nothing_to_annul: [agree_in_membership]

  - reason: >-
      Only for a request with `year` or `summary`, which no release had.
    codes:
      invalid_request: [read_me, suggest_number_for_cases, suggest_number_for_circulars, suggest_number_for_promulgations,
        suggest_number_for_results]

  - reason: >-
      Only for an offer with `commitments`, which no release had.
    codes:
      commitment_in_past: [make_offer]

  - reason: >-
      Only for a change with `is_name_correction`, which no release had.
    codes:
      name_correction_scheduled: [change_particulars]

  - reason: >-
      A correction. The request was accepted, but the register refused the day, and the member stayed expelled.
    codes:
      readmission_out_of_range: [reconsider_case]

  - reason: >-
      Only for a self-assessment whose letters are marked as entered in error, which no release could do.
    codes:
      not_answered: [return_assessment, review_assessment]

  - reason: >-
      Only with `names_cleared_member`, which no release had.
    codes:
      nobody_cleared: [publish_result, correct_result]

  - reason: >-
      Only for the approval of a decision on a held ballot, which no release had.
    codes:
      ballot_not_held: [agree_in_amendments]
