"""What stands in a case: its findings, one for each allegation, and its measure (Art. 22, 23).

A case is what its docket says. Rules, results and events ask here, and never read a ruling themselves.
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
    Service,
)

BY_WEIGHT = (None, "circular", "cancellation")


@dataclass(frozen=True, slots=True)
class Standing:
    """The served allegations, the findings by the number of their allegation, and the measure.

    ``imposed_in``: the number of the entry that imposed the measure. ``effective_on``: the day that it named for a cancellation.
    """

    allegations: Sequence[Allegation] = ()
    findings: Mapping[int, Finding] = field(default_factory=dict)
    measure: Measure | None = None
    imposed_in: int = 0
    effective_on: date | None = None

    @property
    def breaches(self) -> Mapping[int, str]:
        """The infringed provision of each allegation with an established breach."""
        return {one.number: self.provision_of(one) for one, is_breach in self.found if is_breach}

    @property
    def found(self) -> list[tuple[Allegation, bool]]:
        """Each allegation that has a finding, and whether a breach is established."""
        judged = (one for one in self.allegations if one.number in self.findings)
        return [(one, self.findings[one.number].is_established) for one in judged]

    @property
    def applied(self) -> list[tuple[str, int]]:
        """The infringed provisions, or the examined ones if none was, each with the version of the convention that counted."""
        counted = [one for one, is_breach in self.found if is_breach] or self.allegations
        return sorted({(self.provision_of(one), one.convention_version) for one in counted})

    @property
    def allows_measure(self) -> bool:
        """True if the three conditions for a measure hold for one allegation (Art. 23)."""
        return any(finding.allows_measure for finding in self.findings.values())

    def provision_of(self, allegation: Allegation) -> str:
        """The provision that the finding names, or else the alleged one."""
        finding = self.findings.get(allegation.number)
        return (finding and finding.provision) or allegation.provision

    def is_heavier_than(self, before: "Standing") -> bool:
        """True if the measure is heavier, or an allegation is a breach that was none."""
        has_risen = BY_WEIGHT.index(self.measure) > BY_WEIGHT.index(before.measure)
        return has_risen or not self.breaches.keys() <= before.breaches.keys()

    def adds_to(self, before: "Standing") -> bool:
        """True if something is held against the unit that was not: it is heavier, or a breach has another provision."""
        return self.is_heavier_than(before) or not self.breaches.items() <= before.breaches.items()

    def after(self, payload: ActionInput, number: int = 0) -> "Standing":
        """What stands after the entry ``number``, which says ``payload``."""
        match payload:
            case Service():
                return Standing(payload.allegations)
            case Findings() | Discontinuance():
                findings = payload.findings if isinstance(payload, Findings) else ()
                return _with(Standing(self.allegations), findings)
            case Decision():
                return _imposing(
                    _with(self, payload.findings), payload.measure, number, payload.effective_on
                )
            case Reconsideration(outcome="annulled"):
                cleared = (replace(finding, breach=False) for finding in self.findings.values())
                return _imposing(_with(self, cleared), None, number)
            case Reconsideration(outcome="replaced"):
                stands = _with(self, payload.findings)
                return _imposing(
                    stands, _measure_after(stands, payload), number, payload.effective_on
                )
        return self


def _with(stands: Standing, findings: Iterable[Finding]) -> Standing:
    """A finding without a provision keeps the one that stands."""
    named = {one.number: stands.provision_of(one) for one in stands.allegations}
    new = (replace(f, provision=f.provision or named.get(f.allegation)) for f in findings)
    return replace(stands, findings={**stands.findings, **{f.allegation: f for f in new}})


def _measure_after(stands: Standing, payload: Reconsideration) -> Measure | None:
    """A measure stays as long as a finding allows it. ``replaced`` alone means a circular instead of a cancellation."""
    if payload.measure is not None:
        return None if payload.measure == "none" else payload.measure
    if payload.findings:
        return stands.measure if stands.allows_measure else None
    return "circular" if stands.measure else None


def _imposing(
    stands: Standing, measure: Measure | None, number: int, day: date | None = None
) -> Standing:
    if measure == stands.measure:
        return stands
    return replace(stands, measure=measure, imposed_in=number, effective_on=day)


def standing_of(entries: Iterable[tuple[int, ActionInput]]) -> Standing:
    """What stands after these entries of a docket, each with its number."""
    stands = Standing()
    for number, payload in entries:
        stands = stands.after(payload, number)
    return stands
