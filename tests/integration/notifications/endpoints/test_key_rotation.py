"""Rotating the key that encrypts webhook secrets does not affect members."""

import pytest_asyncio

from services.notifications.encryption import Keyring
from services.notifications.endpoints.store import read_secrets
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from tests.support.notifications.endpoint_owners import path_of
from tests.support.notifications.office import NotificationsOffice, settings_of
from tests.support.notifications.webhook_delivery import WEBHOOK_KEYS
from tests.support.suite import SUITE
from tests.support.timers import run_timer

NEW = "1a" * 32


@pytest_asyncio.fixture(loop_scope="session")
async def endpoint_id(office: NotificationsOffice) -> str:
    """An endpoint with a current secret and a former one, both encrypted with the old key."""
    api = office.as_member(await office.add_member())
    body = {"target_url": "http://hooks.unit.example/"}
    endpoint = await api.post("/v1/webhook-endpoints", body, expect=201)
    await api.post(f"{path_of(endpoint)}/secret-rotation", {"compromised": False})
    return str(endpoint["id"])


async def reencrypt(office: NotificationsOffice, *keys: str) -> int:
    """Run the timer with these keys, newest first. Return the number of re-encrypted secrets."""
    settings = NotificationsSettings.model_validate({"webhook_keys": ",".join(keys)})
    return await run_timer(notifications(settings, SUITE), office.database, "seal_again")


async def test_all_secrets_are_reencrypted_once_so_that_the_old_key_can_be_removed(
    office: NotificationsOffice, endpoint_id: str
) -> None:
    async with office.database.read() as db:
        before = await read_secrets(db, settings_of(office).keyring, endpoint_id)
        assert await read_secrets(db, Keyring.parse(NEW), endpoint_id) == []
    assert [secret.until is None for secret in before] == [True, False], "current and former"

    assert await reencrypt(office, NEW, WEBHOOK_KEYS) == 2
    assert await reencrypt(office, NEW, WEBHOOK_KEYS) == 0
    assert await reencrypt(office, NEW, NEW, WEBHOOK_KEYS) == 0, "a repeated key is no older key"

    async with office.database.read() as db:
        assert await read_secrets(db, Keyring.parse(NEW), endpoint_id) == before


def test_the_reencryption_timer_is_not_registered_without_a_second_key() -> None:
    for keys in ("", NEW, f"{NEW},{NEW}"):
        service = notifications(NotificationsSettings.model_validate({"webhook_keys": keys}), SUITE)
        assert "seal_again" not in {timer.name for timer in service.all_timers()}
