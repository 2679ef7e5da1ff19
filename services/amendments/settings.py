"""Settings of the amendments service."""

from typing import Annotated

from pydantic import Field
from pydantic_settings import SettingsConfigDict

from shared.settings import ServiceSettings


class AmendmentsSettings(ServiceSettings):
    """Settings of the amendments service, read from environment variables with the prefix ``AMENDMENTS_``."""

    model_config = SettingsConfigDict(env_prefix="AMENDMENTS_", frozen=True)

    country: Annotated[
        str,
        Field(
            pattern="^[a-z]{2}$",
            description="Country of the association (two-letter ISO 3166-1 code), used in the Akoma Ntoso XML export.",
        ),
    ] = "cn"
