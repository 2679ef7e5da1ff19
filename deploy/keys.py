"""Checks that the configured keys match a backup, parts of which are unusable without them.

A backup does not contain the keys themselves, only a check value for each.
"""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

import sqlalchemy as sa

from services.cases.settings import CasesSettings
from services.notifications.encryption import Keyring
from services.notifications.settings import NotificationsSettings
from shared.db.transaction import Reader
from shared.service.declaration import Service

WEBHOOK_KEYS = "NOTIFICATIONS_WEBHOOK_KEYS"

_ROW = "backup"
_SECRETS = sa.text("SELECT endpoint_id, sealed FROM webhook_secrets")


@dataclass(frozen=True, slots=True)
class KeySetting:
    """A setting that holds a cryptographic key.

    ``check`` is a check value that identifies the key without revealing a secret. ``fits(check)`` returns whether a
    stored check value belongs to this key.
    """

    setting: str
    is_set: bool
    check: str
    fits: Callable[[str], bool]


def keys_of(services: Sequence[Service]) -> Iterator[KeySetting]:
    """Yield the settings with the cryptographic keys that the stored data of ``services`` depends on.

    ``check`` identifies a key without revealing it, and ``fits`` tests a stored check value against the setting.
    """
    for service in services:
        settings = service.settings
        if isinstance(settings, CasesSettings):
            sealer = settings.sealer
            # Both check values are public keys, which the service also publishes.
            authority_keys = sealer.authority_keys
            receipt_keys = sealer.receipt_keys
            if settings.authority_key:  # this key is optional
                yield KeySetting(
                    "CASES_AUTHORITY_KEY",
                    is_set=True,
                    check=authority_keys[0],
                    fits=authority_keys.__contains__,
                )
            yield KeySetting(
                "CASES_RECEIPT_KEY",
                is_set=bool(settings.receipt_key),
                check=receipt_keys[0],
                fits=receipt_keys.__contains__,
            )

        elif isinstance(settings, NotificationsSettings):
            yield KeySetting(
                WEBHOOK_KEYS,
                is_set=bool(settings.webhook_keys),
                # The check value is an empty message that only the same key can decrypt.
                check=settings.keyring.encrypt(b"", _ROW).hex(),
                fits=partial(_can_decrypt, settings),
            )
            if settings.log_seeds:  # the log can be continued with a different key
                yield KeySetting(
                    "NOTIFICATIONS_LOG_KEYS", is_set=True, check="", fits=lambda _: True
                )


def key_check_values(services: Sequence[Service]) -> dict[str, str]:
    """Return the check value of each configured key, by setting name."""
    return {key.setting: key.check for key in keys_of(services) if key.is_set}


def missing_key_settings(checks: Mapping[str, str], services: Sequence[Service]) -> list[str]:
    """Return the names of unset key settings that are either always required or listed in a backup's ``checks``."""
    needed = {*checks, *(key.setting for key in keys_of(services))}
    return sorted(needed - key_check_values(services).keys())


def mismatched_key_settings(checks: Mapping[str, str], services: Sequence[Service]) -> list[str]:
    """Return the names of settings whose keys do not match a backup's ``checks``. Unset keys are not compared."""
    return [
        key.setting
        for key in keys_of(services)
        if key.is_set and key.setting in checks and not key.fits(checks[key.setting])
    ]


def _can_decrypt(settings: NotificationsSettings, check: str) -> bool:
    return settings.keyring.decrypt(bytes.fromhex(check), _ROW) is not None


async def webhook_secrets_without_key(db: Reader, keyring: Keyring) -> tuple[int, int]:
    """Return two counts of stored webhook secrets: those that no key decrypts, and those that need a previous key."""
    rows = await db.rows(_SECRETS)
    former = keyring.former
    undecryptable = sum(1 for row in rows if keyring.decrypt(row.sealed, row.endpoint_id) is None)
    if not former:
        return undecryptable, 0

    on_former_key = sum(
        1 for row in rows if former.decrypt(row.sealed, row.endpoint_id) is not None
    )
    return undecryptable, on_former_key


def require_matching_webhook_keys(connection: sa.Connection, service: Service) -> None:
    """Raise ``ValueError`` if webhook secrets are stored and the configured keys decrypt none of them."""
    settings = service.settings
    if isinstance(settings, NotificationsSettings) and settings.webhook_keys:
        rows = connection.execute(_SECRETS).all()
        if rows and not any(settings.keyring.decrypt(row.sealed, row.endpoint_id) for row in rows):
            raise ValueError(
                f"{WEBHOOK_KEYS} cannot decrypt any stored webhook secret. Use the value from before the backup."
                " If it is lost, add --other-keys; members will then need new secrets for their webhooks."
            )
