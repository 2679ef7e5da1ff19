"""One-time codes for sign-in by e-mail."""

import pytest

from services.signin.codes import (
    CODE_LIFETIME_SECONDS,
    HOUR,
    MAX_CODE_TRIES,
    MAX_EMAILS_PER_ADDRESS,
    MAX_EMAILS_PER_NETWORK,
    MAX_EMAILS_TOTAL,
    CodeExpired,
    SignInCodeStore,
    TooManyCodes,
    WrongCode,
)
from shared.kernel.actor import Role
from shared.settings import parse_officers

LI = "li@unit.example"


class Clock:
    """A fake clock."""

    def __init__(self) -> None:
        self.now = 1_800_000_000.0

    def __call__(self) -> float:
        return self.now


def wrong_code(code: str) -> str:
    """Return a code that differs from ``code``."""
    return f"{(int(code) + 1) % 10**8:08}"


@pytest.mark.parametrize("shown", ["{0}{1}", " {0} {1}\n", "{0}-{1}"])
def test_code_verifies_its_address_and_is_single_use(shown: str) -> None:
    codes = SignInCodeStore()
    id, code = codes.issue(LI)
    assert codes.redeem(id, shown.format(code[:4], code[4:])) == LI
    with pytest.raises(CodeExpired):
        codes.redeem(id, code)


def test_code_is_accepted_in_full_width_digits() -> None:
    codes = SignInCodeStore()
    id, code = codes.issue(LI)
    assert codes.redeem(id, code.translate({ord("0") + n: ord("０") + n for n in range(10)})) == LI


def test_correct_code_is_rejected_after_five_wrong_attempts() -> None:
    codes = SignInCodeStore()
    id, code = codes.issue(LI)
    for _ in range(MAX_CODE_TRIES - 1):
        with pytest.raises(WrongCode):
            codes.redeem(id, wrong_code(code))
    for typed in (wrong_code(code), code):
        with pytest.raises(CodeExpired):
            codes.redeem(id, typed)


def test_expired_code_is_rejected() -> None:
    clock = Clock()
    codes = SignInCodeStore(clock)
    id, code = codes.issue(LI)
    clock.now += CODE_LIFETIME_SECONDS
    with pytest.raises(CodeExpired):
        codes.redeem(id, code)


def test_code_is_rejected_in_another_browser() -> None:
    codes = SignInCodeStore()
    _, code = codes.issue(LI)
    other, _ = codes.issue("wang@unit.example")
    for id in ("", other):
        with pytest.raises((WrongCode, CodeExpired)):
            codes.redeem(id, code)


def request_code(codes: SignInCodeStore, address: str = LI, former: str = "") -> tuple[str, str]:
    """Issue a code and count it against the rate limits. Return the sign-in attempt's id and the code."""
    id, code = codes.issue(address, former)
    assert codes.count(id)
    return id, code


def test_resending_reuses_the_same_code() -> None:
    clock = Clock()
    codes = SignInCodeStore(clock)
    id, code = request_code(codes)
    for _ in range(2):
        clock.now += CODE_LIFETIME_SECONDS - 1
        assert request_code(codes, former=id) == (id, code)
    assert request_code(codes)[0] != id, "another browser"
    assert codes.issue("wang@unit.example", id)[0] != id
    assert codes.redeem(id, code) == LI
    assert request_code(codes, former=id)[0] != id


def test_resending_does_not_reset_the_attempt_limit() -> None:
    codes = SignInCodeStore()
    id, code = request_code(codes)
    for _ in range(MAX_CODE_TRIES - 1):
        with pytest.raises(WrongCode):
            codes.redeem(id, wrong_code(code))
        request_code(codes, former=id)
    with pytest.raises(CodeExpired):
        codes.redeem(id, wrong_code(code))
    assert request_code(codes, former=id)[0] != id


def test_unused_codes_are_rate_limited_per_email_address() -> None:
    clock = Clock()
    codes = SignInCodeStore(clock)
    for number in range(MAX_EMAILS_PER_ADDRESS):
        assert codes.count(codes.issue(LI)[0], f"place {number}")
    with pytest.raises(TooManyCodes):
        request_code(codes)
    request_code(codes, "wang@unit.example")
    clock.now += HOUR
    request_code(codes)


def test_one_network_cannot_exhaust_the_quota_of_an_email_address() -> None:
    codes = SignInCodeStore(Clock())
    for _ in range(MAX_EMAILS_PER_NETWORK):
        request_code(codes)
    for _ in range(MAX_EMAILS_PER_ADDRESS):
        with pytest.raises(TooManyCodes):
            request_code(codes)
    assert codes.count(codes.issue(LI)[0], "office")


def test_shared_email_address_can_sign_in_many_times() -> None:
    codes = SignInCodeStore()
    for _ in range(3 * MAX_EMAILS_PER_ADDRESS):
        id, _ = request_code(codes)
        request_code(codes, former=id)  # because the e-mail is slow
        codes.redeem(*request_code(codes, former=id))


def test_unused_codes_are_rate_limited_across_all_addresses() -> None:
    clock = Clock()
    codes = SignInCodeStore(clock)
    for number in range(MAX_EMAILS_TOTAL):
        request_code(codes, f"{number}@other.example")
    id, _ = codes.issue(LI)
    assert not codes.count(id)
    clock.now += HOUR
    assert codes.count(id)


def test_redeemed_codes_do_not_count_toward_the_rate_limit() -> None:
    codes = SignInCodeStore(Clock())
    for number in range(5 * MAX_EMAILS_TOTAL):
        codes.redeem(*request_code(codes, f"{number}@unit.example"))


def test_officers_setting_maps_email_addresses_to_roles() -> None:
    assert parse_officers("Li@A.example secretary,\n wang@a.example registrar operator") == {
        "li@a.example": {Role.SECRETARY},
        "wang@a.example": {Role.REGISTRAR, Role.OPERATOR},
    }
    assert parse_officers("") == {}


@pytest.mark.parametrize("text", ["li", "li@a.example", "li@a.example king", "a@b.example public"])
def test_officer_without_a_known_role_is_rejected(text: str) -> None:
    with pytest.raises(ValueError, match="GONGYUE_OFFICERS"):
        parse_officers(text)
