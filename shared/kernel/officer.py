"""The officer (staff member) model, and the logic that applies the ``GONGYUE_OFFICERS`` setting to it.

The membership and sign-in services share this module, because they must interpret the setting identically.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace

from shared.kernel.actor import Role, Subject

RolesByAddress = Mapping[str, frozenset[Role]]
"""The parsed ``GONGYUE_OFFICERS`` setting, which maps e-mail addresses to roles."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Officer:
    """A current or former staff member of the association.

    - ``subject``: the person's permanent identity.
    - ``account``: the account that the person signs in with.
    - ``roles``: None if the roles come from the association's own identity provider.
    - ``only_case``: for an external person, the only case that they may see.
    - ``set_as``: the person's entry in ``GONGYUE_OFFICERS`` when the setting was last read.
    - ``departures``: the number of times the person has left. Each departure invalidates their authenticator app.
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
        """Whether the officer is still active. False once the officer has left."""
        return self.roles is None or bool(self.roles or self.only_case)

    @property
    def accounts(self) -> list[str]:
        """The account names that identify this officer and no other, starting with the current account."""
        address_in_setting = (self.set_as or "").split()[:1]
        return [self.account, *address_in_setting, self.subject.sub]

    def has(self, *roles: Role) -> bool:
        """Check whether the officer is known to have at least one of ``roles``."""
        return not (self.roles or frozenset()).isdisjoint(roles)

    def with_settings(self, roles_by_address: RolesByAddress) -> Officer:
        """Return the officer with the ``GONGYUE_OFFICERS`` setting applied.

        Changes made in the portal take precedence until the person's entry in the setting changes.
        """
        address = next((account for account in self.accounts if account in roles_by_address), None)
        if address is None:
            without_roles = replace(self, roles=frozenset(), only_case=None, set_as=None)
            return without_roles if self.set_as or self.roles is None else self

        entry = " ".join([address, *sorted(roles_by_address[address])])
        if entry == self.set_as:
            return self
        return replace(self, account=address, roles=roles_by_address[address], set_as=entry)

    def differs_from(self, other: Officer) -> bool:
        """Check whether ``other`` has a different sign-in account or different permissions."""
        return (
            self.account != other.account
            or (self.roles or None) != (other.roles or None)
            or self.only_case != other.only_case
        )
