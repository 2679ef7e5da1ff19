"""Validation of settings in production."""

from typing import Any

import pytest
from pydantic import SecretStr, ValidationError

from shared.settings import OWN_ISSUER, SuiteSettings

SECURE_SETTINGS: dict[str, Any] = {
    "environment": "production",
    "public_url": "https://gongyue.association.cn",
    "issuer": "https://login.association.cn",
    "jwks_url": "https://login.association.cn/keys",
    "broker_url": SecretStr("amqp://membership:secret@rabbitmq/gongyue"),
}


def test_production_accepts_secure_settings() -> None:
    assert SuiteSettings(**SECURE_SETTINGS).environment == "production"
    by_mail = {
        "issuer": OWN_ISSUER,
        "jwks_url": "http://issuer:8000/keys",
        "officers": "a@b.cn secretary",
    }
    assert SuiteSettings(**SECURE_SETTINGS | by_mail).signs_in_by_mail


def test_sign_in_needs_no_broker(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GONGYUE_BROKER_URL", "")  # as docker-compose.yml sets it for the issuer
    settings = SuiteSettings(
        **{name: SECURE_SETTINGS[name] for name in SECURE_SETTINGS if name != "broker_url"}
    )
    with pytest.raises(ValueError, match="GONGYUE_BROKER_URL is needed"):
        settings.broker()


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("test_clock", True),
        ("public_url", "http://gongyue.association.cn"),
        ("public_url", "https://localhost"),
        ("issuer", "https://issuer.gongyue.invalid"),
        ("jwks_url", "http://login.association.cn/keys"),
        ("broker_url", SecretStr("amqp://guest:guest@rabbitmq/")),
    ],
)
def test_production_rejects_an_insecure_setting_and_names_it(name: str, value: object) -> None:
    with pytest.raises(ValidationError) as refusal:
        SuiteSettings(**{**SECURE_SETTINGS, name: value})
    (error,) = refusal.value.errors()
    assert f"GONGYUE_{name.upper()}" in error["msg"]


def test_2fa_is_required_by_default_outside_development(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    assert SuiteSettings(**SECURE_SETTINGS).has_second_factor
    assert not SuiteSettings(environment="development").has_second_factor
    for value, expected in (("", True), ("true", True), ("false", False)):
        monkeypatch.setenv("GONGYUE_SECOND_FACTOR", value)
        assert SuiteSettings(**SECURE_SETTINGS).has_second_factor is expected
