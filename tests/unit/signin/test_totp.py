"""Verification of TOTP codes from authenticator apps."""

import pytest
from pyotp import TOTP

from services.signin.totp import (
    DAY,
    MAX_FAILURES_PER_DAY,
    Authenticator,
    TooManyTotpFailures,
    WrongTotpCode,
)

SECRET = "JBSWY3DPEHPK3PXPJBSWY3DPEHPK3PXP"
NOW = 1_800_000_000.0
APP = Authenticator("key", "salt")


def code_at(instant: float) -> str:
    return TOTP(SECRET).at(instant)


@pytest.mark.parametrize("seconds", [-30, 0, 30])
def test_clock_drift_of_30_seconds_is_tolerated(seconds: int) -> None:
    assert APP.with_totp_used(code_at(NOW + seconds), SECRET, NOW).step == (NOW + seconds) // 30


@pytest.mark.parametrize("seconds", [-60, 60])
def test_empty_code_or_code_outside_the_time_window_is_rejected(seconds: int) -> None:
    for number in (code_at(NOW + seconds), ""):
        with pytest.raises(WrongTotpCode):
            APP.with_totp_used(number, SECRET, NOW)


def test_used_code_and_earlier_codes_are_rejected() -> None:
    used = APP.with_totp_used(code_at(NOW), SECRET, NOW)
    for seconds in (0, -30):
        with pytest.raises(WrongTotpCode):
            used.with_totp_used(code_at(NOW + seconds), SECRET, NOW)
    assert used.with_totp_used(code_at(NOW + 30), SECRET, NOW).step == used.step + 1


def test_ten_wrong_codes_cause_a_one_day_lockout() -> None:
    app = APP
    for second in range(MAX_FAILURES_PER_DAY):
        app.with_totp_used(code_at(NOW), SECRET, NOW)
        app = app.with_failed_attempt(NOW + second)
    for late in (0, DAY - 1):
        with pytest.raises(TooManyTotpFailures):
            app.with_totp_used(code_at(NOW + late), SECRET, NOW + late)
    app.with_totp_used(code_at(NOW + DAY), SECRET, NOW + DAY)
    assert len(app.with_failed_attempt(NOW + 2 * DAY).wrong) == 1
