"""Settings of the membership service, read from the ``MEMBERSHIP_*`` environment variables."""

from datetime import timedelta

from pydantic import Field
from pydantic_settings import SettingsConfigDict

from shared.lists.limits import PARSER_MEGABYTES
from shared.settings import ServiceSettings


class MembershipSettings(ServiceSettings):
    """Settings of the membership service, read from environment variables."""

    model_config = SettingsConfigDict(env_prefix="MEMBERSHIP_", frozen=True)

    claim_code_lifetime: timedelta = Field(
        default=timedelta(days=30), description="How long a claim code (access code) stays valid."
    )
    applications_in_progress: int = Field(
        default=50, ge=1, description="Maximum number of open membership applications per person."
    )
    parser_megabytes: int = Field(
        default=PARSER_MEGABYTES,
        ge=200,
        description="The memory, in MB, that reading an .ods or .xls member list may take. A larger file must be saved as .xlsx or CSV.",
    )
    development_subjects: bool = Field(
        default=False,
        description="Make the test account dev:{member id} the legal representative of every imported member. Not allowed in production.",
    )
