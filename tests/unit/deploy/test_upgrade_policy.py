"""When a small server upgrades automatically."""

import pytest

from deploy.small.upgrade_policy import UpgradePolicy

KEY = "ssh-ed25519 AAAA"


@pytest.mark.parametrize(
    ("wants_automatic", "key", "mode"),
    [(True, "", "no"), (True, KEY, "signed"), (False, KEY, "no"), (False, "", "no")],
)
def test_the_answers_give_a_policy_that_survives_saving(wants_automatic, key, mode):
    policy = UpgradePolicy.chosen(wants_automatic=wants_automatic, key=key)

    assert policy.settings() == {"UPGRADE_AT_NIGHT": mode, "PUBLISHER_KEY": key}
    assert UpgradePolicy.of(policy.settings()) == policy


@pytest.mark.parametrize("mode", ["yes", "signed"])
def test_a_server_without_the_publishers_key_never_upgrades_automatically(mode):
    assert not UpgradePolicy.of({"UPGRADE_AT_NIGHT": mode}).is_automatic


@pytest.mark.parametrize("mode", ["yes", "signed"])
def test_a_server_with_the_key_keeps_its_automatic_upgrades(mode):
    assert UpgradePolicy.of({"UPGRADE_AT_NIGHT": mode, "PUBLISHER_KEY": KEY}).is_automatic
