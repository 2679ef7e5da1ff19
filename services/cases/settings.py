"""Settings of the cases service."""

from functools import cached_property
from typing import Self

from pydantic import Field, SecretStr, field_validator
from pydantic_settings import SettingsConfigDict

from services.cases.sealing import Sealer
from shared.kernel.keys import keys_in
from shared.settings import Keys, ServiceSettings, SuiteSettings


class CasesSettings(ServiceSettings):
    """Settings with the prefix ``CASES_``."""

    model_config = SettingsConfigDict(env_prefix="CASES_", frozen=True)

    reports_per_day: int = Field(
        20, ge=1, description="Reports that a unit can file per day. Further ones get status 429."
    )
    authority_key: str = Field(
        "",
        description="The supervising authority's public key, from `gongyue oversight keys authority.pem`. It encrypts oversight reports."
        " Without it, production refuses them, and development takes them although nobody can open them."
        " Put a new key before the former one, separated by a comma: the former one opens the answers to earlier reports.",
    )
    receipt_key: Keys = Field(
        SecretStr(""),
        description="Keys that sign receipts for oversight reports: 32 random bytes each, in base64 or hexadecimal, separated by commas."
        " The first key signs, all verify. All replicas need the same keys. If empty, the service generates a key at start.",
    )

    @cached_property
    def sealer(self) -> Sealer:
        """Encrypts oversight reports and signs their receipts."""
        return Sealer(self.authority_key, self.receipt_key.get_secret_value())

    def takes_oversight_reports(self, suite: SuiteSettings) -> bool:
        """False if somebody would rely on a report that nobody can open. A trial can be played without a key."""
        return bool(self.authority_key) or suite.environment != "production"

    def refuse_open_defaults(self, suite: SuiteSettings) -> Self:
        """Return these settings. Raises ``ValueError`` if the key for receipts is missing in production."""
        if suite.environment == "production" and not self.receipt_key:
            raise ValueError("CASES_RECEIPT_KEY is needed in production")
        return self

    @field_validator("authority_key")
    @classmethod
    def _check_authority_key(cls, keys: str) -> str:
        keys_in(keys)
        return keys
