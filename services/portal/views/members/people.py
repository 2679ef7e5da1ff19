"""Groups a member's authorizations by their holder, so that a page shows each person or system once."""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime

from services.portal.client.membership.representatives import Representative


@dataclass(frozen=True)
class Holder:
    """A person or system with its current or next authorization, and those that begin later."""

    first: Representative
    later: Sequence[Representative]


def holders_in(authorizations: Iterable[Representative]) -> list[Holder]:
    """Return those who represent the member or will do so."""
    running = (
        [authorization for authorization in own if authorization.status != "ended"]
        for own in _by_account(authorizations)
    )
    return [Holder(own[0], own[1:]) for own in running if own]


def former_holders_in(authorizations: Iterable[Representative]) -> list[Representative]:
    """Return the last authorization of each former representative. One that never began counts only if it is alone."""
    return [
        next(filter(_has_begun, reversed(own)), own[-1])
        for own in _by_account(authorizations)
        if all(authorization.status == "ended" for authorization in own)
    ]


def later_than(
    authorization: Representative, authorizations: Iterable[Representative]
) -> Sequence[Representative]:
    """Return the same holder's later authorizations, which end or change together with a current one."""
    if authorization.status != "valid":
        return []
    holders = holders_in(authorizations)
    return next((holder.later for holder in holders if holder.first.id == authorization.id), [])


def extended_until(
    authorization: Representative, later: Sequence[Representative]
) -> datetime | None:
    """Return the end of an authorization, including the extensions with the same permissions that follow at once."""
    end = authorization.removed_at or authorization.valid_until
    for extension in later:
        is_same = (extension.kind, extension.scopes) == (authorization.kind, authorization.scopes)
        if is_same and extension.valid_from == end:
            end = extension.valid_until
    return end


def _by_account(authorizations: Iterable[Representative]) -> list[list[Representative]]:
    groups = defaultdict(list)
    for authorization in authorizations:
        groups[authorization.subject.issuer, authorization.subject.sub].append(authorization)
    return [sorted(own, key=lambda held: held.valid_from) for own in groups.values()]


def _has_begun(authorization: Representative) -> bool:
    return authorization.removed_at is None or authorization.valid_from < authorization.removed_at
