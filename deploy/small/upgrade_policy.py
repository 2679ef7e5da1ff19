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
        return cls.chosen(wants_automatic=mode in ("signed", "yes"), key=key)

    @classmethod
    def chosen(cls, *, wants_automatic: bool, key: str) -> Self:
        """Return the policy that the operator has asked for. Automatic upgrades need a key."""
        return cls(is_automatic=wants_automatic and bool(key), key=key)

    def settings(self) -> dict[str, str]:
        """Return the settings for this policy."""
        return {AT_NIGHT: "signed" if self.is_automatic else "no", PUBLISHER_KEY: self.key}
