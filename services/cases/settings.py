"""Settings of the cases service."""

from functools import cached_property
from typing import Self

from pydantic import Field, SecretStr, field_validator
from pydantic_settings import SettingsConfigDict

from services.cases.encryption import Sealer
from shared.kernel.keys import parse_keys
from shared.settings import Keys, ServiceSettings, SuiteSettings


class CasesSettings(ServiceSettings):
    """Settings of the cases service, read from environment variables with the prefix ``CASES_``."""

    model_config = SettingsConfigDict(env_prefix="CASES_", frozen=True)

    reports_per_day: int = Field(
        default=20,
        ge=1,
        description="Maximum number of violation reports that a member can file per day. Further reports are rejected with status 429.",
    )
    authority_key: str = Field(
        default="",
        description="The supervising authority's public key, used to encrypt oversight reports. Generate it with `gongyue oversight keys authority.pem`. If empty, these reports are rejected in production; in development they are accepted but cannot be decrypted. To rotate it, put the new key before the old one, separated by a comma: the old key is needed to decrypt answers to earlier reports.",
    )
    receipt_key: Keys = Field(
        default=SecretStr(""),
        description="Keys for signing the receipts of oversight reports: 32 random bytes each, in base64 or hexadecimal, separated by commas. The first key signs new receipts; all keys verify. All replicas need the same keys. If empty, a key is generated at startup.",
    )

    @cached_property
    def sealer(self) -> Sealer:
        """The ``Sealer`` that encrypts oversight reports and signs their receipts with the configured keys."""
        return Sealer(self.authority_key, self.receipt_key.get_secret_value())

    def accepts_oversight_reports(self, suite: SuiteSettings) -> bool:
        """Check whether oversight reports (complaints about the association) can be accepted.

        In production this requires the authority's key, so that no one relies on a report that cannot be decrypted. A
        trial installation works without the key.
        """
        return bool(self.authority_key) or suite.environment != "production"

    def refuse_open_defaults(self, suite: SuiteSettings) -> Self:
        """Validate the settings for production and return them. Raises ``ValueError`` if the receipt key is missing
        there.
        """
        if suite.environment == "production" and not self.receipt_key:
            raise ValueError("CASES_RECEIPT_KEY is required in production")
        return self

    @field_validator("authority_key")
    @classmethod
    def _check_authority_key(cls, keys: str) -> str:
        parse_keys(keys)
        return keys
