"""Rotating the key that encrypts webhook secrets does not affect members."""

from services.notifications.encryption import Keyring
from services.notifications.endpoints.store import read_secrets
from services.notifications.service import notifications
from services.notifications.settings import NotificationsSettings
from tests.support.notifications.endpoint_owners import owners_of, path_of
from tests.support.notifications.office import NotificationsOffice, settings_of
from tests.support.notifications.webhook_delivery import WEBHOOK_KEYS
from tests.support.suite import SUITE
from tests.support.timers import run_timer

NEW = "1a" * 32


async def test_all_secrets_are_reencrypted_so_that_the_old_key_can_be_removed(
    office: NotificationsOffice,
) -> None:
    unit = await office.add_member()
    async with owners_of(office) as owners:
        endpoint = await owners.endpoint(unit)
        await owners.of(unit).post(f"{path_of(endpoint)}/secret-rotation", {"compromised": False})

    async with office.database.read() as db:
        before = await read_secrets(db, settings_of(office).keyring, endpoint["id"])
        # The new key cannot decrypt the secrets yet.
        assert await read_secrets(db, Keyring.parse(NEW), endpoint["id"]) == []
    # The endpoint has its current secret and a former one.
    assert [secret.until is None for secret in before] == [True, False]

    for keys, encrypted in (
        (f"{NEW},{WEBHOOK_KEYS}", 2),  # both secrets are re-encrypted
        (f"{NEW},{WEBHOOK_KEYS}", 0),  # a second run has nothing to do
        (f"{NEW},{NEW},{WEBHOOK_KEYS}", 0),  # a repeated key is not an older key
    ):
        settings = NotificationsSettings.model_validate({"webhook_keys": keys})
        service = notifications(settings, SUITE)
        assert await run_timer(service, office.database, "seal_again") == encrypted

    async with office.database.read() as db:
        assert await read_secrets(db, Keyring.parse(NEW), endpoint["id"]) == before


def test_the_reencryption_timer_is_not_registered_without_a_second_key() -> None:
    for keys in ("", NEW, f"{NEW},{NEW}"):
        service = notifications(NotificationsSettings.model_validate({"webhook_keys": keys}), SUITE)
        assert "seal_again" not in {timer.name for timer in service.all_timers()}
