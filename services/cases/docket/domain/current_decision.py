"""The findings and the sanction currently in force in a violation case, derived from its docket (Art. 22, 23).

The docket is the source of truth. Rules, results and events use this module instead of reading individual rulings.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import date

from services.cases.docket.domain.acts import (
    ActionInput,
    Allegation,
    Decision,
    Discontinuance,
    Finding,
    Findings,
    Measure,
    Reconsideration,
    ServedAllegations,
)

MEASURES_BY_SEVERITY = (None, "circular", "cancellation")


@dataclass(frozen=True, slots=True)
class CaseStanding:
    """The current state of a violation case: served allegations, findings by allegation number, and sanction (measure).

    ``imposed_in`` is the number of the docket entry that imposed the measure. ``effective_on`` is the date that this
    entry set for a membership cancellation.
    """

    allegations: Sequence[Allegation] = ()
    findings: Mapping[int, Finding] = field(default_factory=dict)
    measure: Measure | None = None
    imposed_in: int = 0
    effective_on: date | None = None

    @property
    def breaches(self) -> Mapping[int, str]:
        """The infringed provision by allegation number, for the allegations with an established breach."""
        return {
            allegation.number: self.provision_of(allegation)
            for allegation, is_breach in self.found
            if is_breach
        }

    @property
    def found(self) -> list[tuple[Allegation, bool]]:
        """The allegations that have a finding, each paired with whether a breach is established."""
        judged = (
            allegation for allegation in self.allegations if allegation.number in self.findings
        )
        return [
            (allegation, self.findings[allegation.number].is_established) for allegation in judged
        ]

    @property
    def applied(self) -> list[tuple[str, int]]:
        """The infringed provisions, or the examined ones if none was infringed, each with the applicable convention
        version.
        """
        breached = [allegation for allegation, is_breach in self.found if is_breach]
        relevant = breached or self.allegations
        return sorted(
            {
                (self.provision_of(allegation), allegation.convention_version)
                for allegation in relevant
            }
        )

    @property
    def allows_measure(self) -> bool:
        """Whether at least one finding meets all three conditions for a sanction (Art. 23)."""
        return any(finding.allows_measure for finding in self.findings.values())

    def provision_of(self, allegation: Allegation) -> str:
        """Return the provision named in the allegation's finding, falling back to the alleged provision."""
        finding = self.findings.get(allegation.number)
        if finding and finding.provision:
            return finding.provision
        return allegation.provision

    def is_heavier_than(self, before: CaseStanding) -> bool:
        """Check whether this state has a harsher sanction than ``before``, or a breach on an additional allegation."""
        severity = MEASURES_BY_SEVERITY.index(self.measure)
        severity_before = MEASURES_BY_SEVERITY.index(before.measure)
        return severity > severity_before or not self.breaches.keys() <= before.breaches.keys()

    def adds_to(self, before: CaseStanding) -> bool:
        """Check whether this state holds anything new against the unit compared with ``before``.

        That is a harsher sanction, an additional breach, or a breach under a different provision.
        """
        return self.is_heavier_than(before) or not self.breaches.items() <= before.breaches.items()

    def after(self, payload: ActionInput, number: int = 0) -> CaseStanding:
        """Return the state of the case after applying ``payload``, the payload of docket entry ``number``."""
        match payload:
            case ServedAllegations():
                return CaseStanding(payload.allegations)
            case Findings() | Discontinuance():  # both discard the earlier findings
                findings = payload.findings if isinstance(payload, Findings) else ()
                return _with_findings(CaseStanding(self.allegations), findings)
            case Decision():
                standing = _with_findings(self, payload.findings)
                return _with_measure(standing, payload.measure, number, payload.effective_on)
            case Reconsideration(outcome="annulled"):
                cleared = (replace(finding, breach=False) for finding in self.findings.values())
                return _with_measure(_with_findings(self, cleared), None, number)
            case Reconsideration(outcome="replaced"):
                standing = _with_findings(self, payload.findings)
                measure = _measure_after(standing, payload)
                return _with_measure(standing, measure, number, payload.effective_on)
        return self


def _with_findings(standing: CaseStanding, findings: Iterable[Finding]) -> CaseStanding:
    """Return a copy of the case state with ``findings`` merged in. A finding without a provision keeps the current
    one.
    """
    current_provisions = {
        allegation.number: standing.provision_of(allegation) for allegation in standing.allegations
    }

    merged = dict(standing.findings)
    for finding in findings:
        provision = finding.provision or current_provisions.get(finding.allegation)
        merged[finding.allegation] = replace(finding, provision=provision)
    return replace(standing, findings=merged)


def _measure_after(standing: CaseStanding, payload: Reconsideration) -> Measure | None:
    """Return the sanction that applies after a reconsideration with the outcome ``replaced``.

    An explicit measure takes precedence. If only findings change, the current measure remains as long as a finding
    allows it. If neither is given, a cancellation is reduced to a circular.
    """
    if payload.measure is not None:
        return None if payload.measure == "none" else payload.measure
    if payload.findings:
        return standing.measure if standing.allows_measure else None
    return "circular" if standing.measure else None


def _with_measure(
    standing: CaseStanding, measure: Measure | None, number: int, effective_on: date | None = None
) -> CaseStanding:
    """Return the case state with the sanction of entry ``number``. An unchanged sanction keeps its entry and date."""
    if measure == standing.measure:
        return standing
    return replace(standing, measure=measure, imposed_in=number, effective_on=effective_on)


def standing_of(entries: Iterable[tuple[int, ActionInput]]) -> CaseStanding:
    """Replay docket entries, given as ``(number, payload)`` pairs, and return the resulting findings and sanction."""
    standing = CaseStanding()
    for number, payload in entries:
        standing = standing.after(payload, number)
    return standing
