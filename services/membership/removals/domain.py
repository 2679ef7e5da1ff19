"""Rules for reducing a mandate or an officer's roles again after a restore. They never grant anything."""

from dataclasses import dataclass, replace
from datetime import datetime

from services.membership.register.domain.mandate import Mandate
from shared.kernel.actor import Scope
from shared.kernel.officer import Officer, RolesByAddress


@dataclass(frozen=True, slots=True, kw_only=True)
class MandateReduction:
    """The terms that replaced a holder's mandate for the period from ``replaced_from`` until ``replaced_until``."""

    replaced_from: datetime
    replaced_until: datetime | None
    scopes: tuple[str, ...]
    reads_all: bool
    valid_until: datetime | None


def reduced_mandate(mandate: Mandate, reduction: MandateReduction) -> Mandate:
    """Return the mandate with only what the replacement allows too. It may be left without scopes or time.

    The holder's mandates for other periods stay as they are.
    """
    if not _overlaps(mandate, reduction):
        return mandate

    scopes = mandate.scopes
    if Scope.ALL not in reduction.scopes:
        scopes = frozenset(
            scope for scope in Scope if scope in reduction.scopes and mandate.allows(scope)
        )

    valid_until = mandate.valid_until
    if reduction.valid_until and not mandate.is_over_at(reduction.valid_until):
        valid_until = reduction.valid_until

    return replace(
        mandate,
        scopes=scopes,
        valid_until=valid_until,
        reads_all=mandate.reads_all and reduction.reads_all,
        is_contact=mandate.is_contact and scopes == mandate.scopes,
    )


def _overlaps(mandate: Mandate, reduction: MandateReduction) -> bool:
    until = reduction.replaced_until
    begins_in_time = until is None or mandate.valid_from < until
    return begins_in_time and not mandate.is_over_at(reduction.replaced_from)


def without_permissions(officer: Officer, lost: set[str], named: RolesByAddress) -> Officer:
    """Return the officer without the ``lost`` roles or only case.

    If the next start would give a lost role, the officer's changed entry in ``GONGYUE_OFFICERS`` (``named``) counts as
    read. It then takes the roles that it lacks, and gives none.
    """
    started = officer.with_settings(named)
    if started.set_as != officer.set_as and not lost.isdisjoint(started.roles or ()):
        kept = frozenset(role for role in started.roles or () if officer.has(role))
        officer = replace(officer, roles=kept, set_as=started.set_as)

    return replace(
        officer,
        roles=officer.roles and frozenset(role for role in officer.roles if role not in lost),
        only_case=None if officer.only_case in lost else officer.only_case,
    )
