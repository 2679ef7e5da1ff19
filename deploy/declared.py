"""All services of the suite, with their settings from the environment."""

from collections.abc import Sequence
from typing import Any, TypeVar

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
from shared.service import Service
from shared.settings import SuiteSettings, reasons

Settings = TypeVar("Settings", bound=BaseSettings)

DEVELOPMENT = {"environment": "development"}


def services() -> Sequence[Service]:
    """The services, in the order in which they are migrated."""
    return membership(), cases(), amendments(), notifications()


def takes_complaints(declared: Sequence[Service]) -> bool:
    """Whether the pages offer to complain about the association. They must know it without a call, which a log could show.

    The hub's container is not told the environment. It knows the public address, which in production begins with https.
    """
    return not any(
        isinstance(service.settings, CasesSettings)
        and not service.settings.authority_key
        and service.suite.public_url.lower().startswith("https:")
        for service in declared
    )


def usable_services() -> tuple[list[Service], list[str]]:
    """The services, and everything that is wrong with their settings, so that all else can be tried out nevertheless.

    Services whose settings have a fault that no default can replace are left out.
    """
    usable: list[Service] = []
    wrong: list[str] = []
    suite = _read(SuiteSettings, wrong)
    if suite is None:  # production refuses them
        relaxed = _read(SuiteSettings, [], **DEVELOPMENT)
        if relaxed is None:
            return usable, wrong
        suite = relaxed.model_copy(update={"environment": "production"})
    for declare, kind in (
        (membership, MembershipSettings),
        (cases, CasesSettings),
        (amendments, AmendmentsSettings),
        (notifications, NotificationsSettings),
    ):
        settings: Any = _read(kind, wrong)
        if settings is None:
            continue
        try:
            usable.append(declare(settings, suite))
        except ValueError as refusal:  # production refuses them
            wrong += reasons(refusal)
            usable.append(declare(settings, suite.model_copy(update=DEVELOPMENT)))
    return usable, wrong


def _read(kind: type[Settings], wrong: list[str], **given: Any) -> Settings | None:
    """Settings from the environment, with defaults for wrong values, which are added to ``wrong``.

    None if the values do not fit together.
    """
    while True:
        try:
            return kind(**given)
        except ValidationError as refusal:
            wrong += reasons(refusal)
            names = [str(error["loc"][0]) for error in refusal.errors() if error["loc"]]
            if not names:
                return None
            given |= {name: kind.model_fields[name].get_default() for name in names}
