"""2FA for officers: authenticator apps, printed recovery codes, and reset codes issued by a colleague."""

from contextlib import suppress
from pathlib import Path

import pytest
from pyotp import TOTP

from services.signin.authenticators import (
    APPS_DIR,
    AuthenticatorOwner,
    AuthenticatorStore,
    authenticator_files,
)
from services.signin.codes import CodeExpired
from services.signin.second_factor import ATTEMPT_LIFETIME_SECONDS, SecondFactor
from services.signin.signer import Signer
from services.signin.totp import DAY, MAX_FAILURES_PER_DAY, TooManyTotpFailures, WrongTotpCode

LI = "li@unit.example"
OFFICER = AuthenticatorOwner(LI, LI)
ID = "the id of an attempt"


class Clock:
    """A fake clock."""

    def __init__(self) -> None:
        self.now = 1_800_000_000.0

    def __call__(self) -> float:
        return self.now


def apps_of(key_file: Path | None, clock: Clock) -> AuthenticatorStore:
    return AuthenticatorStore(Signer(key_file, issuer="https://issuer.test"), clock)


def start_challenge(key_file: Path | None, clock: Clock) -> SecondFactor:
    """Return a ``SecondFactor`` with a pending challenge for Li, who has just entered the e-mail code."""
    factor = SecondFactor(apps_of(key_file, clock), "a.example")
    factor.start_attempt(ID, OFFICER)
    return factor


def set_up(factor: SecondFactor, clock: Clock) -> TOTP:
    setup = factor.setup(ID)
    assert setup
    assert factor.redeem(ID, TOTP(setup.secret).at(clock.now))
    return TOTP(setup.secret)


def test_2fa_challenge_expires() -> None:
    clock = Clock()
    factor = start_challenge(None, clock)
    clock.now += ATTEMPT_LIFETIME_SECONDS
    assert not factor.has_attempt(ID)
    with pytest.raises(CodeExpired):
        set_up(factor, clock)


def test_authenticators_are_stored_in_memory_without_a_key_file() -> None:
    clock = Clock()
    factor = start_challenge(None, clock)
    set_up(factor, clock)
    factor.start_attempt(ID, OFFICER)
    assert factor.setup(ID) is None


def test_new_issuer_key_requires_setting_up_2fa_again(tmp_path: Path) -> None:
    clock, key_file = Clock(), tmp_path / "issuer.json"
    set_up(start_challenge(key_file, clock), clock)
    assert start_challenge(key_file, clock).setup(ID) is None
    key_file.unlink()
    set_up(start_challenge(key_file, clock), clock)


def test_corrupt_2fa_file_blocks_sign_in_and_the_error_names_the_fix(tmp_path: Path) -> None:
    clock, key_file = Clock(), tmp_path / "issuer.json"
    set_up(start_challenge(key_file, clock), clock)
    (tmp_path / APPS_DIR / LI).write_text("")
    with pytest.raises(RuntimeError, match=f"gongyue new-phone {LI}"):
        start_challenge(key_file, clock).setup(ID)
    assert list(authenticator_files(tmp_path)) == [LI], "the command finds it"


class EnrolledOfficer:
    """An officer with an authenticator app and recovery codes, who has just entered the e-mail code."""

    def __init__(self, folder: Path) -> None:
        self.clock = Clock()
        self.apps = apps_of(folder / "issuer.json", self.clock)
        self.factor = start_challenge(folder / "issuer.json", self.clock)
        self.phone = set_up(self.factor, self.clock)
        self.sheet = self.print_codes()
        self.clock.now += 60
        self.factor.start_attempt(ID, OFFICER)

    def print_codes(self) -> list[str]:
        app = self.apps.find(OFFICER)
        assert app
        return self.apps.generate_recovery_codes(OFFICER, app)

    def get_code(self) -> str:
        app = self.apps.find(OFFICER)
        assert app
        return self.apps.generate_reset_code(OFFICER, app, given_by="wang@association.example")

    def is_refused(self, typed: str, *, is_by_paper: bool = False) -> bool:
        """Start a new sign-in attempt and check whether the code ``typed`` is rejected."""
        self.factor.start_attempt(ID, OFFICER, is_recovery_code=is_by_paper)
        with suppress(WrongTotpCode):
            self.factor.redeem(ID, typed)
            return False
        return True


@pytest.fixture
def officer(tmp_path: Path) -> EnrolledOfficer:
    return EnrolledOfficer(tmp_path)


def test_recovery_code_is_single_use_and_revoked_by_a_new_set(
    officer: EnrolledOfficer, tmp_path: Path
) -> None:
    first, second, *_ = officer.sheet
    assert not any(code in (tmp_path / APPS_DIR / LI).read_text() for code in officer.sheet)
    assert [officer.is_refused(f"{first[:4]}-{first[4:]}") for _ in range(2)] == [False, True]
    new = officer.print_codes()
    assert (officer.is_refused(second), officer.is_refused(new[0])) == (True, False)


def test_totp_is_required_when_a_recovery_code_replaced_the_email_code(
    officer: EnrolledOfficer,
) -> None:
    assert officer.is_refused(officer.sheet[0], is_by_paper=True)
    assert officer.is_refused(officer.get_code(), is_by_paper=True)
    assert not officer.is_refused(officer.phone.at(officer.clock.now), is_by_paper=True)
    assert not officer.is_refused(officer.sheet[0]), "it was not used up"


def test_recovery_code_alone_cannot_set_up_2fa_after_an_operator_reset(
    officer: EnrolledOfficer, tmp_path: Path
) -> None:
    officer.factor.start_attempt(ID, OFFICER, is_recovery_code=True)
    (tmp_path / APPS_DIR / LI).unlink()
    assert not officer.factor.has_attempt(ID)


def test_lockout_blocks_recovery_codes_but_not_a_colleagues_reset_code(
    officer: EnrolledOfficer,
) -> None:
    assert all(officer.is_refused(f"{guess:012}") for guess in range(MAX_FAILURES_PER_DAY))
    with pytest.raises(TooManyTotpFailures):
        officer.is_refused(officer.sheet[0])
    assert not officer.is_refused(officer.get_code())


def test_reset_code_is_single_use_lasts_a_day_and_only_allows_2fa_setup(
    officer: EnrolledOfficer,
) -> None:
    replaced, late = officer.get_code(), officer.get_code()
    assert officer.is_refused(replaced)
    officer.clock.now += DAY
    assert officer.is_refused(late)
    code = officer.get_code()
    assert not officer.apps.consume_recovery_code(OFFICER, code), (
        "it does not stand in for the e-mail"
    )
    assert officer.factor.redeem(ID, code) is None
    assert officer.factor.setup(ID)
    assert officer.is_refused(code)


with_each_proof = pytest.mark.parametrize("proof", ["old app", "recovery code", "reset code"])


def start_replacing_the_app(officer: EnrolledOfficer, proof: str) -> str:
    """Get a reset code from a colleague, and start the setup of a new app with ``proof``. Return the reset code."""
    code = officer.get_code()
    typed = {
        "old app": officer.phone.at(officer.clock.now),
        "recovery code": officer.sheet[0],
        "reset code": code,
    }
    assert officer.factor.redeem(ID, typed[proof], is_new_phone=True) is None
    return code


@with_each_proof
def test_old_sessions_need_2fa_again_only_once_a_new_authenticator_is_set_up(
    officer: EnrolledOfficer, proof: str
) -> None:
    old = officer.apps.find(OFFICER)
    assert old

    start_replacing_the_app(officer, proof)
    assert not officer.factor.is_required(OFFICER, old.salt)

    set_up(officer.factor, officer.clock)
    assert officer.factor.is_required(OFFICER, old.salt)


@with_each_proof
def test_new_authenticator_revokes_the_old_one_and_its_recovery_and_reset_codes(
    officer: EnrolledOfficer, proof: str
) -> None:
    code = start_replacing_the_app(officer, proof)

    new = set_up(officer.factor, officer.clock)

    officer.clock.now += 60  # Both apps show a new code.
    assert all(
        map(officer.is_refused, (officer.phone.at(officer.clock.now), officer.sheet[1], code))
    )
    assert not officer.is_refused(new.at(officer.clock.now))


def test_2fa_survives_an_email_change_but_is_revoked_on_dismissal(
    officer: EnrolledOfficer, tmp_path: Path
) -> None:
    moved = OFFICER._replace(account="li@elsewhere.example")
    officer.factor.start_attempt(ID, moved)
    assert officer.factor.setup(ID) is None, "who reads the new address needs the phone"
    assert officer.factor.redeem(ID, officer.sheet[0])
    assert authenticator_files(tmp_path)[moved.account] == authenticator_files(tmp_path)[LI]

    again = moved._replace(departures=1)
    assert not officer.apps.consume_recovery_code(again, officer.sheet[1])
    officer.factor.start_attempt(ID, again)
    assert set_up(officer.factor, officer.clock).secret != officer.phone.secret
