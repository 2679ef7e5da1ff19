"""Validation of settings in production."""

from typing import Any

import pytest
from pydantic import SecretStr, ValidationError

from shared.settings import OWN_ISSUER, SuiteSettings

CLOSED: dict[str, Any] = {
    "environment": "production",
    "public_url": "https://gongyue.association.cn",
    "issuer": "https://login.association.cn",
    "jwks_url": "https://login.association.cn/keys",
    "broker_url": SecretStr("amqp://membership:secret@rabbitmq/gongyue"),
}


def test_production_accepts_closed_settings() -> None:
    assert SuiteSettings(**CLOSED).environment == "production"
    by_mail = {
        "issuer": OWN_ISSUER,
        "jwks_url": "http://issuer:8000/keys",
        "officers": "a@b.cn secretary",
    }
    assert SuiteSettings(**CLOSED | by_mail).signs_in_by_mail


def test_sign_in_needs_no_broker(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("GONGYUE_BROKER_URL", "")  # as docker-compose.yml sets it for the issuer
    settings = SuiteSettings(**{name: CLOSED[name] for name in CLOSED if name != "broker_url"})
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
def test_production_refuses_an_open_setting_by_its_name(name: str, value: object) -> None:
    with pytest.raises(ValidationError) as refusal:
        SuiteSettings(**{**CLOSED, name: value})
    (error,) = refusal.value.errors()
    assert f"GONGYUE_{name.upper()}" in error["msg"]


def test_officers_need_a_second_factor_outside_development_unless_told_otherwise(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    assert SuiteSettings(**CLOSED).has_second_factor
    assert not SuiteSettings(environment="development").has_second_factor
    for value, expected in (("", True), ("true", True), ("false", False)):
        monkeypatch.setenv("GONGYUE_SECOND_FACTOR", value)
        assert SuiteSettings(**CLOSED).has_second_factor is expected
