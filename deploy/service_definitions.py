"""Builds the definitions of all four services from the settings in the environment."""

from collections.abc import Sequence
from typing import Any

from pydantic import ValidationError
from pydantic_settings import BaseSettings

from services.amendments.service import amendments
from services.amendments.settings import AmendmentsSettings
from services.cases.service import cases
from services.cases.settings import CasesSettings
from services.membership.service import membership
from services.membership.settings import MembershipSettings
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from shared.service.declaration import Service
from shared.settings import SuiteSettings, settings_error_messages

DEVELOPMENT = {"environment": "development"}


def services() -> Sequence[Service]:
    """Return all services, in migration order."""
    return membership(), cases(), amendments(), notifications()


def accepts_complaints(declared: Sequence[Service]) -> bool:
    """Check whether the portal should offer the form for complaints about the association.

    The form is hidden in production if the supervising authority's key is not set. The portal must know this without an
    API call, which could show up in a log. The hub's container does not receive the environment name, so production is
    recognized by a public URL that starts with ``https:``.
    """
    return not any(
        isinstance(service.settings, CasesSettings)
        and not service.settings.authority_key
        and service.suite.public_url.lower().startswith("https:")
        for service in declared
    )


def usable_services() -> tuple[list[Service], list[str]]:
    """Return the services that can be built and the errors in their settings, without raising on invalid settings.

    This lets the remaining deployment checks run. A service is omitted if its settings are invalid even after replacing
    the bad values with defaults.
    """
    usable: list[Service] = []
    errors: list[str] = []
    suite = _load_settings(SuiteSettings, errors)
    if suite is None:  # the settings are invalid for production
        relaxed = _load_settings(SuiteSettings, [], **DEVELOPMENT)
        if relaxed is None:
            return usable, errors
        # `model_copy` skips validation, so the remaining checks can still apply the rules of production.
        suite = relaxed.model_copy(update={"environment": "production"})

    for declare, settings_class in (
        (membership, MembershipSettings),
        (cases, CasesSettings),
        (amendments, AmendmentsSettings),
        (notifications, NotificationsSettings),
    ):
        settings: Any = _load_settings(settings_class, errors)
        if settings is None:
            continue
        try:
            usable.append(declare(settings, suite))
        except ValueError as exc:  # the settings are invalid for production
            errors += settings_error_messages(exc)
            usable.append(declare(settings, suite.model_copy(update=DEVELOPMENT)))
    return usable, errors


def _load_settings[Settings: BaseSettings](
    settings_class: type[Settings], errors: list[str], **overrides: Any
) -> Settings | None:
    """Load settings from the environment, replacing invalid values with defaults.

    The validation messages are appended to ``errors``. Return None if the values are inconsistent with each other.
    """
    while True:
        try:
            return settings_class(**overrides)
        except ValidationError as exc:
            errors += settings_error_messages(exc)
            invalid_fields = [str(error["loc"][0]) for error in exc.errors() if error["loc"]]
            if not invalid_fields:
                return None
            overrides |= {
                name: settings_class.model_fields[name].get_default() for name in invalid_fields
            }
