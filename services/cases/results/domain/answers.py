"""Corrects the answer to a report after a review of its case."""

from dataclasses import replace

from services.cases.docket.domain.acts import Answer
from services.cases.docket.domain.matter import Matter
from services.cases.docket.domain.outcome import outcome_of


def milder_answer(given: Answer, case: Matter) -> Answer | None:
    """Return an answer without what no longer holds against the member, or None if all of it still does.

    It adds nothing. A new breach or another sanction reaches the reporter when the result is published.
    """
    if given.verdict != "breach":
        return None

    outcome = outcome_of(case)
    if outcome.member_id is None:
        return Answer(given.result, "cleared")

    milder = replace(
        given,
        provisions=[provision for provision in given.provisions if provision in outcome.provisions],
        measure=given.measure if given.measure == outcome.measure else None,
    )
    is_same = len(milder.provisions) == len(given.provisions) and milder.measure == given.measure
    return None if is_same else milder


def says_the_same(given: Answer, new: Answer) -> bool:
    """Check whether a new answer would only repeat the given one."""
    has_same_provisions = set(given.provisions) == set(new.provisions)
    return has_same_provisions and replace(given, provisions=new.provisions) == new
