"""An officer, and what ``GONGYUE_OFFICERS`` makes of one. Membership and sign-in must read the setting alike."""

from collections.abc import Mapping
from dataclasses import dataclass, replace

from shared.kernel.actor import Role, Subject

Named = Mapping[str, frozenset[Role]]
"""The roles by address in ``GONGYUE_OFFICERS``."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Officer:
    """A person who works for the organ, or did so.

    ``subject``: who it is, for ever. ``account``: what it signs in with. ``roles``: None if they come from the association's
    own provider. ``only_case``: a person from outside sees this case and nothing else. ``set_as``: the person's entry in
    ``GONGYUE_OFFICERS`` when it was read last. ``departures``: how often the person has left, which ends the authenticator app.
    """

    id: str
    subject: Subject
    name: str
    account: str
    roles: frozenset[Role] | None = frozenset()
    only_case: str | None = None
    set_as: str | None = None
    departures: int = 0
    version: int = 0

    @property
    def is_in_office(self) -> bool:
        """False for somebody who has left."""
        return self.roles is None or bool(self.roles or self.only_case)

    @property
    def accounts(self) -> list[str]:
        """The accounts that mean this person and no other officer, the present one first."""
        return [self.account, *(self.set_as or "").split()[:1], self.subject.sub]

    def has(self, *roles: Role) -> bool:
        """Whether the officer is known to have one of ``roles``."""
        return not (self.roles or frozenset()).isdisjoint(roles)

    def following(self, named: Named) -> "Officer":
        """The officer under these settings. What was decided on the page counts until the person's entry changes."""
        address = next((one for one in self.accounts if one in named), None)
        if address is None:
            gone = replace(self, roles=frozenset(), only_case=None, set_as=None)
            return gone if self.set_as or self.roles is None else self
        entry = " ".join([address, *sorted(named[address])])
        if entry == self.set_as:
            return self
        return replace(self, account=address, roles=named[address], set_as=entry)

    def differs_from(self, other: "Officer") -> bool:
        """Whether the two differ in who can sign in, or in what the person can do."""
        mine = self.account, self.roles or None, self.only_case
        return mine != (other.account, other.roles or None, other.only_case)
