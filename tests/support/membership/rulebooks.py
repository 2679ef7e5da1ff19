"""Builds rulebook events, and delivers them to the membership service."""

from datetime import datetime

from shared.contracts.amendments import (
    RatioValue,
    RulebookEntry,
    RulebookInForce,
    SectorValue,
    TermValue,
)
from shared.kernel.ratio import Ratio
from shared.kernel.rulebook import REFERENCE_RULEBOOK
from shared.kernel.time_limits import Term
from tests.support.membership.office import MembershipOffice


def rulebook_in_force(instant: datetime, version: int, **days: int) -> RulebookInForce:
    """Build a ``RulebookInForce`` event from the reference rulebook.

    ``days`` overrides time limits, in days. ``__`` in a key stands for a dot.
    """
    changed = {key.replace("__", "."): TermValue(months=0, days=n) for key, n in days.items()}
    return RulebookInForce(
        rulebook_id="rbk_" + "0" * 32,
        rulebook_version=version,
        in_force_at=instant,
        entries=[
            RulebookEntry(
                key=entry.key,
                value=changed.get(entry.key) or _event_value(entry.value),
                article=entry.article,
                given_by=entry.given_by,
            )
            for entry in REFERENCE_RULEBOOK.entries.values()
        ],
        sectors=[
            SectorValue(key=sector.key, name_zh=sector.name_zh, name_en=sector.name_en)
            for sector in REFERENCE_RULEBOOK.sectors
        ],
    )


async def one_registrar_decides(office: MembershipOffice, **days: int) -> None:
    """Publish a rulebook without two-person approval. ``days`` overrides time limits, in days."""
    await office.deliver(office.amendments, single_registrar_rulebook(await office.now(), **days))


def single_registrar_rulebook(at: datetime, **days: int) -> RulebookInForce:
    """Build the event for rulebook version 2, in which one registrar can decide alone."""
    event = rulebook_in_force(at, 2, **days)
    (rule,) = (entry for entry in event.entries if entry.key == "organ.four_eyes")
    one = rule.model_copy(update={"value": rule.value.model_copy(update={"numerator": 1})})
    entries = [one if entry is rule else entry for entry in event.entries]
    return event.model_copy(update={"entries": entries})


def _event_value(value: Ratio | Term) -> RatioValue | TermValue:
    if isinstance(value, Term):
        return TermValue(months=value.months, days=value.days)
    return RatioValue(
        numerator=value.numerator,
        denominator=value.denominator,
        inclusive=value.inclusive,
        of=value.of,
    )
