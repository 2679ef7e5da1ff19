"""Completes an operator's settings for production, and divides them so that each component gets only its own."""

import os
import secrets
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from urllib.parse import quote, urlsplit

from pydantic_settings import BaseSettings

from deploy.gateway.settings import GatewaySettings, PeerSettings
from deploy.service_definitions import usable_services
from services.amendments.settings import AmendmentsSettings
from services.cases.settings import CasesSettings
from services.membership.settings import MembershipSettings
from services.notifications.settings import NotificationsSettings
from shared.settings import SERVICE_NAMES, SuiteSettings, settings_error_messages

Settings = Mapping[str, str]

ADMINISTRATOR = "GONGYUE_DATABASE_ADMINISTRATOR_URL"
BROKER = "GONGYUE_BROKER_URL"
MANAGEMENT = "GONGYUE_BROKER_MANAGEMENT_URL"
ENVIRONMENT = "GONGYUE_ENVIRONMENT"
CA_FILE = "GONGYUE_CA_FILE"

_PREFIXES = tuple(name.upper() for name in SERVICE_NAMES)
_BROKER_PASSWORDS = tuple(f"{prefix}_BROKER_PASSWORD" for prefix in _PREFIXES)
GENERATED = (
    "CASES_RECEIPT_KEY",
    "NOTIFICATIONS_WEBHOOK_KEYS",
    "NOTIFICATIONS_LOG_KEYS",
    *(f"{prefix}_DATABASE_PASSWORD" for prefix in _PREFIXES),
    *_BROKER_PASSWORDS,
)
_REQUIRED_MAIL = ("NOTIFICATIONS_SMTP_URL", "NOTIFICATIONS_MAIL_FROM")
_MAIL = (*_REQUIRED_MAIL, "NOTIFICATIONS_SMTP_CONNECTIONS")
_SETTINGS_CLASSES: Mapping[str, type[BaseSettings]] = {
    "membership": MembershipSettings,
    "cases": CasesSettings,
    "amendments": AmendmentsSettings,
    "notifications": NotificationsSettings,
}


def names_of(*settings_classes: type[BaseSettings]) -> list[str]:
    """Return the environment variables that the settings classes read."""
    return [
        f"{settings_class.model_config['env_prefix']}{name}".upper()
        for settings_class in settings_classes
        for name in settings_class.model_fields
    ]


def secrets_for(existing: Settings) -> dict[str, str]:
    """Return all passwords and keys. Only those that ``existing`` lacks are generated."""
    return {name: existing.get(name) or secrets.token_hex(32) for name in GENERATED}


def complete_for_production(operator_settings: Settings) -> dict[str, str]:
    """Add the production defaults and the database URLs to ``operator_settings``, which includes the secrets.

    Raises ``ValueError`` with a message that names each missing or invalid setting.
    """
    settings = {
        ENVIRONMENT: "production",
        "GONGYUE_LOG_JSON": "true",
        **operator_settings,
    }
    if errors := [*_unknown_or_missing(settings)]:
        raise ValueError("\n".join(errors))

    for name in SERVICE_NAMES:
        variable = f"{name.upper()}_DATABASE_URL"
        if not settings.get(variable):
            database = f"gongyue_{name}"
            password = settings[f"{name.upper()}_DATABASE_PASSWORD"]
            settings[variable] = _as_user(
                settings[ADMINISTRATOR], database, password, path=f"/{database}"
            )

    if errors := _validation_errors(settings):
        raise ValueError("\n".join(errors))
    return settings


def _unknown_or_missing(settings: Settings) -> Iterator[str]:
    """Yield an error message for each unknown or missing setting, and for a mode other than production."""
    known = {
        *names_of(SuiteSettings, PeerSettings, GatewaySettings, *_SETTINGS_CLASSES.values()),
        *GENERATED,
        ADMINISTRATOR,
        MANAGEMENT,
    }
    yield from (f"{name} is not a setting" for name in settings if name not in known)
    if settings[ENVIRONMENT] != "production":
        yield f"{ENVIRONMENT} must be production. For a trial, run: gongyue up --services"

    needed = ["GONGYUE_PUBLIC_URL", BROKER]
    # Without an external identity provider, users sign in by e-mail.
    if not settings.get("GONGYUE_ISSUER"):
        needed += ["GONGYUE_OFFICERS", *_REQUIRED_MAIL]
    if not all(settings.get(f"{prefix}_DATABASE_URL") for prefix in _PREFIXES):
        needed.append(ADMINISTRATOR)
    yield from (f"{name} is missing" for name in needed if not settings.get(name))


def _validation_errors(settings: Settings) -> list[str]:
    with _only_environment(settings):
        _, errors = usable_services()
        for settings_class in (PeerSettings, GatewaySettings):
            try:
                settings_class()
            except ValueError as error:
                errors += settings_error_messages(error)
    return errors


@contextmanager
def _only_environment(settings: Settings) -> Iterator[None]:
    """Replace the environment, so that the settings are read exactly as the components will read them."""
    environment = os.environ  # noqa: TID251 - the settings classes read it
    before = dict(environment)
    environment.clear()
    environment.update(settings)
    try:
        yield
    finally:
        environment.clear()
        environment.update(before)


def _as_user(url: str, user: str, password: str, path: str | None = None) -> str:
    parts = urlsplit(url)
    netloc = f"{user}:{quote(password, safe='')}@{parts.netloc.rpartition('@')[2]}"
    return parts._replace(netloc=netloc, path=path or parts.path).geturl()


def by_component(settings: Settings) -> dict[str, dict[str, str]]:
    """Return the settings that each component needs. ``hub`` serves the pages, and ``topology`` sets up RabbitMQ. Only
    migrations, ``topology`` and ``commands`` get an administrator's URL.

    The pages and the gateway build the services' routes without their keys, which production mode would refuse.
    """

    def only(*names: str) -> dict[str, str]:
        return {name: settings[name] for name in names if name in settings}

    suite = [name for name in names_of(SuiteSettings) if name != BROKER]
    public = [name for name in suite if name != ENVIRONMENT]
    components = {
        "commands": dict(settings),
        "topology": only(BROKER, MANAGEMENT, CA_FILE, "GONGYUE_SERVICES", *_BROKER_PASSWORDS),
        "gateway": only(*names_of(PeerSettings, GatewaySettings)),
        "hub": only(*public, *names_of(PeerSettings), "CASES_AUTHORITY_KEY"),
    }
    if not settings.get("GONGYUE_ISSUER"):
        components["issuer"] = only(*suite, *names_of(PeerSettings), *_MAIL)

    for name, settings_class in _SETTINGS_CLASSES.items():
        broker = settings[BROKER]
        if settings.get(MANAGEMENT):  # the topology then creates a user for each service
            broker = _as_user(broker, name, settings[f"{name.upper()}_BROKER_PASSWORD"])
        components[name] = {**only(*suite, *names_of(settings_class)), BROKER: broker}
        components[f"migrate-{name}"] = only(f"{name.upper()}_DATABASE_URL", ADMINISTRATOR, CA_FILE)
    return components
