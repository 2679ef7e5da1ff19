"""When a small server upgrades automatically, and how far it can roll back."""

import pytest

from deploy.small.releases import is_rollback_supported
from deploy.small.upgrade_policy import UpgradePolicy

KEY = "ssh-ed25519 AAAA"
NEW, MANUAL, UNSIGNED = {}, {"UPGRADE_AT_NIGHT": "no"}, {"UPGRADE_AT_NIGHT": "yes"}
SIGNED = {"UPGRADE_AT_NIGHT": "signed", "PUBLISHER_KEY": KEY}


@pytest.mark.parametrize(
    ("before", "wants_automatic", "key", "mode"),
    [
        (NEW, True, "", "no"),
        (NEW, True, KEY, "signed"),
        (NEW, False, KEY, "no"),
        (MANUAL, True, "", "no"),
        (UNSIGNED, True, "", "yes"),
        (UNSIGNED, True, KEY, "signed"),
        (UNSIGNED, False, "", "no"),
        (SIGNED, True, "", "no"),
    ],
)
def test_the_answers_give_a_policy_that_survives_saving(before, wants_automatic, key, mode):
    policy = UpgradePolicy.of(before).changed(wants_automatic=wants_automatic, key=key)
    assert policy.settings() == {"UPGRADE_AT_NIGHT": mode, "PUBLISHER_KEY": key}
    assert UpgradePolicy.of(policy.settings()) == policy
    assert policy.is_automatic_unsigned == (mode == "yes")


def test_deleting_the_key_from_the_file_stops_automatic_upgrades():
    assert not UpgradePolicy.of({"UPGRADE_AT_NIGHT": "signed"}).is_automatic


@pytest.mark.parametrize(
    ("running", "earlier", "is_supported"),
    [
        ("0.4.2", "0.4.0", True),
        ("0.4.2", "0.3.0", True),
        ("0.10.0", "0.9.3", True),
        ("0.5.0", "0.3.9", False),
        ("0.10.0", "0.1.0", False),
        ("1.0.0", "0.3.0", False),
    ],
)
def test_a_rollback_is_supported_back_to_the_previous_minor_version(running, earlier, is_supported):
    assert is_rollback_supported(running, earlier) is is_supported
