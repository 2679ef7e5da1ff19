"""The settings that decide whether new releases are installed automatically, and whose signature they need."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Self

AT_NIGHT = "UPGRADE_AT_NIGHT"
PUBLISHER_KEY = "PUBLISHER_KEY"


@dataclass(frozen=True, slots=True)
class UpgradePolicy:
    """Whether new releases are installed automatically, and whose signature they need.

    ``key`` is the publisher's public SSH key. If it is empty, upgrades are not verified.
    """

    is_automatic: bool
    key: str

    @classmethod
    def of(cls, settings: Mapping[str, str]) -> Self:
        """Read the policy from the server's settings."""
        mode = settings.get(AT_NIGHT)
        key = settings.get(PUBLISHER_KEY, "")
        is_automatic = mode == "yes" or (mode == "signed" and bool(key))
        return cls(is_automatic, key)

    @property
    def is_automatic_unsigned(self) -> bool:
        """Whether unverified releases install themselves. Only servers from before 0.3.0 have this policy."""
        return self.is_automatic and not self.key

    def changed(self, *, wants_automatic: bool, key: str) -> Self:
        """Return the policy that the operator has asked for. Switching automatic upgrades on needs a key."""
        may_be_automatic = bool(key) or self.is_automatic_unsigned
        return type(self)(is_automatic=wants_automatic and may_be_automatic, key=key)

    def settings(self) -> dict[str, str]:
        """Return the settings for this policy.

        Earlier releases upgrade automatically only if the value is ``yes``. After a rollback to one of them, a server
        that requires signatures therefore does not upgrade automatically.
        """
        automatic = "signed" if self.key else "yes"
        return {AT_NIGHT: automatic if self.is_automatic else "no", PUBLISHER_KEY: self.key}
