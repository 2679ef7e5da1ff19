"""Lets trials and tests use other builds of PostgreSQL, RabbitMQ and nginx, as with ``make servers=pinned``."""

from pathlib import Path

from pydantic_settings import BaseSettings, SettingsConfigDict


class ProgramSettings(BaseSettings):
    model_config = SettingsConfigDict(env_prefix="GONGYUE_", env_ignore_empty=True)

    trial_programs: Path | None = None


def conda_programs() -> Path | None:
    """Return the conda environment in ``GONGYUE_TRIAL_PROGRAMS``, or None to use the installed programs."""
    return ProgramSettings().trial_programs
