"""The keys without which parts of a backup cannot be used. The file does not contain them, only a check of each."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

import sqlalchemy as sa

from services.cases.settings import CasesSettings
from services.notifications.sealing import Keyring
from services.notifications.settings import NotificationsSettings
from shared.db.transaction import Reader
from shared.service import Service

WEBHOOK_KEYS = "NOTIFICATIONS_WEBHOOK_KEYS"

_ROW = "backup"
_SECRETS = sa.text("SELECT endpoint_id, sealed FROM webhook_secrets")


@dataclass(frozen=True, slots=True)
class Key:
    """A setting with a key. ``check`` says nothing about a secret. ``fits(check)``: whether the key is that of a check."""

    setting: str
    is_set: bool
    check: str
    fits: Callable[[str], bool]


def keys_of(services: Sequence[Service]) -> Iterator[Key]:
    """The keys that the data of ``services`` need."""
    for service in services:
        settings = service.settings
        if isinstance(settings, CasesSettings):
            sealer = settings.sealer
            # Both checks are public keys, which the service also publishes.
            authority, receipts = sealer.authority_keys, sealer.receipt_keys
            if settings.authority_key:  # a deployment can be without it
                yield Key("CASES_AUTHORITY_KEY", True, authority[0], authority.__contains__)
            is_set = bool(settings.receipt_key)
            yield Key("CASES_RECEIPT_KEY", is_set, receipts[0], receipts.__contains__)
        elif isinstance(settings, NotificationsSettings):
            yield Key(
                WEBHOOK_KEYS,
                bool(settings.webhook_keys),
                settings.keyring.seal(b"", _ROW).hex(),
                partial(_opens, settings),
            )
            if settings.log_seeds:  # another key can go on with the log
                yield Key("NOTIFICATIONS_LOG_KEYS", True, "", lambda _: True)


def checks_of(services: Sequence[Service]) -> dict[str, str]:
    """The checks of the keys that are set, by setting."""
    return {key.setting: key.check for key in keys_of(services) if key.is_set}


def not_set(checks: Mapping[str, str], services: Sequence[Service]) -> list[str]:
    """The settings that are empty, although every deployment needs them, or that of ``checks`` had them."""
    needed = {*checks, *(key.setting for key in keys_of(services))}
    return sorted(needed - checks_of(services).keys())


def others_than(checks: Mapping[str, str], services: Sequence[Service]) -> list[str]:
    """The settings whose keys are not those of ``checks``. Keys that are not set cannot be compared."""
    return [
        key.setting
        for key in keys_of(services)
        if key.is_set and key.setting in checks and not key.fits(checks[key.setting])
    ]


def _opens(settings: NotificationsSettings, check: str) -> bool:
    return settings.keyring.open(bytes.fromhex(check), _ROW) is not None


async def webhook_secrets_without_key(db: Reader, keyring: Keyring) -> tuple[int, int]:
    """How many stored webhook secrets no key opens, and how many only a former one opens."""
    rows = await db.rows(_SECRETS)
    former = keyring.former
    return (
        sum(keyring.open(row.sealed, row.endpoint_id) is None for row in rows),
        sum(former.open(row.sealed, row.endpoint_id) is not None for row in rows) if former else 0,
    )


def refuse_other_webhook_keys(connection: sa.Connection, service: Service) -> None:
    """Raise ValueError if the keys of notifications open none of its stored webhook secrets."""
    settings = service.settings
    if isinstance(settings, NotificationsSettings) and settings.webhook_keys:
        rows = connection.execute(_SECRETS).all()
        if rows and not any(settings.keyring.open(row.sealed, row.endpoint_id) for row in rows):
            raise ValueError(
                f"{WEBHOOK_KEYS} opens none of the stored webhook secrets. Use the value from before the backup."
                " If it is lost, add --other-keys, and members need new secrets for their webhooks."
            )
