"""Verification of TOTP codes from authenticator apps."""

import pytest
from pyotp import TOTP

from services.signin.numbers import DAY, WRONG_IN_A_DAY, App, TooManyNumbers, WrongNumber

SECRET = "JBSWY3DPEHPK3PXPJBSWY3DPEHPK3PXP"
NOW = 1_800_000_000.0
APP = App("key", "salt")


def number_at(instant: float) -> str:
    return TOTP(SECRET).at(instant)


@pytest.mark.parametrize("seconds", [-30, 0, 30])
def test_the_clock_of_a_phone_can_be_half_a_minute_off(seconds: int) -> None:
    assert APP.after_number(number_at(NOW + seconds), SECRET, NOW).step == (NOW + seconds) // 30


@pytest.mark.parametrize("seconds", [-60, 60])
def test_other_numbers_are_wrong(seconds: int) -> None:
    for number in (number_at(NOW + seconds), ""):
        with pytest.raises(WrongNumber):
            APP.after_number(number, SECRET, NOW)


def test_a_number_works_once_and_no_earlier_one_after_it() -> None:
    used = APP.after_number(number_at(NOW), SECRET, NOW)
    for seconds in (0, -30):
        with pytest.raises(WrongNumber):
            used.after_number(number_at(NOW + seconds), SECRET, NOW)
    assert used.after_number(number_at(NOW + 30), SECRET, NOW).step == used.step + 1


def test_after_ten_wrong_numbers_the_right_one_is_refused_for_a_day() -> None:
    app = APP
    for second in range(WRONG_IN_A_DAY):
        app.after_number(number_at(NOW), SECRET, NOW)
        app = app.after_wrong_number(NOW + second)
    for late in (0, DAY - 1):
        with pytest.raises(TooManyNumbers):
            app.after_number(number_at(NOW + late), SECRET, NOW + late)
    app.after_number(number_at(NOW + DAY), SECRET, NOW + DAY)
    assert len(app.after_wrong_number(NOW + 2 * DAY).wrong) == 1
