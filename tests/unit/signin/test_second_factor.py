"""2FA for officers: authenticator apps, printed recovery codes, and reset codes issued by a colleague."""

from contextlib import suppress
from pathlib import Path

import pytest
from pyotp import TOTP

from services.signin.apps import APPS, Apps, Holder, files_in
from services.signin.codes import CodeOver
from services.signin.numbers import DAY, WRONG_IN_A_DAY, TooManyNumbers, WrongNumber
from services.signin.second_factor import LIFE_SECONDS, SecondFactor
from services.signin.signer import Signer

LI = "li@unit.example"
OFFICER = Holder(LI, LI)
ID = "the id of an attempt"


class Clock:
    """A fake clock."""

    def __init__(self) -> None:
        self.now = 1_800_000_000.0

    def __call__(self) -> float:
        return self.now


def apps_of(key_file: Path | None, clock: Clock) -> Apps:
    return Apps(Signer(key_file, issuer="https://issuer.test"), clock)


def asked(key_file: Path | None, clock: Clock) -> SecondFactor:
    """Return a ``SecondFactor`` with a pending challenge for Li, who has just entered the e-mail code."""
    factor = SecondFactor(apps_of(key_file, clock), "a.example")
    factor.ask(ID, OFFICER)
    return factor


def set_up(factor: SecondFactor, clock: Clock) -> TOTP:
    setup = factor.setup(ID)
    assert setup
    assert factor.redeem(ID, TOTP(setup.secret).at(clock.now))
    return TOTP(setup.secret)


def test_who_waits_too_long_begins_again() -> None:
    clock = Clock()
    factor = asked(None, clock)
    clock.now += LIFE_SECONDS
    assert not factor.is_asked(ID)
    with pytest.raises(CodeOver):
        set_up(factor, clock)


def test_without_a_folder_apps_are_kept_in_memory() -> None:
    clock = Clock()
    factor = asked(None, clock)
    set_up(factor, clock)
    factor.ask(ID, OFFICER)
    assert factor.setup(ID) is None


def test_an_issuer_with_another_key_asks_for_another_app(tmp_path: Path) -> None:
    clock, key_file = Clock(), tmp_path / "issuer.json"
    set_up(asked(key_file, clock), clock)
    assert asked(key_file, clock).setup(ID) is None
    key_file.unlink()
    set_up(asked(key_file, clock), clock)


def test_a_damaged_file_lets_nobody_in_and_the_error_says_what_to_do(tmp_path: Path) -> None:
    clock, key_file = Clock(), tmp_path / "issuer.json"
    set_up(asked(key_file, clock), clock)
    (tmp_path / APPS / LI).write_text("")
    with pytest.raises(RuntimeError, match=f"gongyue new-phone {LI}"):
        asked(key_file, clock).setup(ID)
    assert list(files_in(tmp_path)) == [LI], "the command finds it"


class Li:
    """An officer with an authenticator app and recovery codes, who has just entered the e-mail code."""

    def __init__(self, folder: Path) -> None:
        self.clock = Clock()
        self.apps = apps_of(folder / "issuer.json", self.clock)
        self.factor = asked(folder / "issuer.json", self.clock)
        self.phone = set_up(self.factor, self.clock)
        self.sheet = self.print_codes()
        self.clock.now += 60
        self.factor.ask(ID, OFFICER)

    def print_codes(self) -> list[str]:
        app = self.apps.find(OFFICER)
        assert app
        return self.apps.print_codes(OFFICER, app)

    def get_code(self) -> str:
        app = self.apps.find(OFFICER)
        assert app
        return self.apps.give_code(OFFICER, app)

    def is_refused(self, typed: str, *, is_by_paper: bool = False) -> bool:
        """Start a new sign-in attempt and check whether the code ``typed`` is rejected."""
        self.factor.ask(ID, OFFICER, is_by_paper=is_by_paper)
        with suppress(WrongNumber):
            self.factor.redeem(ID, typed)
            return False
        return True


@pytest.fixture
def li(tmp_path: Path) -> Li:
    return Li(tmp_path)


def test_a_printed_code_counts_once_and_until_the_next_sheet(li: Li, tmp_path: Path) -> None:
    first, second, *_ = li.sheet
    assert not any(code in (tmp_path / APPS / LI).read_text() for code in li.sheet)
    assert [li.is_refused(f"{first[:4]}-{first[4:]}") for _ in range(2)] == [False, True]
    new = li.print_codes()
    assert (li.is_refused(second), li.is_refused(new[0])) == (True, False)


def test_after_a_printed_code_for_the_mail_only_the_app_counts(li: Li) -> None:
    assert li.is_refused(li.sheet[0], is_by_paper=True)
    assert li.is_refused(li.get_code(), is_by_paper=True)
    assert not li.is_refused(li.phone.at(li.clock.now), is_by_paper=True)
    assert not li.is_refused(li.sheet[0]), "it was not used up"


def test_the_paper_alone_sets_up_no_app_when_the_operator_ends_the_old_one(
    li: Li, tmp_path: Path
) -> None:
    li.factor.ask(ID, OFFICER, is_by_paper=True)
    (tmp_path / APPS / LI).unlink()
    assert not li.factor.is_asked(ID)


def test_guesses_block_printed_codes_too_until_a_colleague_helps(li: Li) -> None:
    assert all(li.is_refused(f"{guess:012}") for guess in range(WRONG_IN_A_DAY))
    with pytest.raises(TooManyNumbers):
        li.is_refused(li.sheet[0])
    assert not li.is_refused(li.get_code())


def test_the_code_of_a_colleague_counts_once_for_a_day_and_only_for_a_new_phone(li: Li) -> None:
    replaced, late = li.get_code(), li.get_code()
    assert li.is_refused(replaced)
    li.clock.now += DAY
    assert li.is_refused(late)
    code = li.get_code()
    assert not li.apps.take_printed(OFFICER, code), "it does not stand in for the e-mail"
    assert li.factor.redeem(ID, code) is None
    assert li.factor.setup(ID)
    assert li.is_refused(code)


@pytest.mark.parametrize("proof", ["old phone", "sheet", "colleague"])
def test_a_new_phone_ends_the_old_app_with_its_sessions_and_codes(li: Li, proof: str) -> None:
    old, code = li.apps.find(OFFICER), li.get_code()
    assert old
    typed = {"old phone": li.phone.at(li.clock.now), "sheet": li.sheet[0], "colleague": code}
    assert li.factor.redeem(ID, typed[proof], is_new_phone=True) is None
    assert not li.factor.is_missing(OFFICER, old.salt), "only with its first number"
    new = set_up(li.factor, li.clock)
    assert li.factor.is_missing(OFFICER, old.salt)
    li.clock.now += 60
    assert all(map(li.is_refused, (li.phone.at(li.clock.now), li.sheet[1], code)))
    assert not li.is_refused(new.at(li.clock.now))


def test_app_and_codes_follow_to_a_new_address_and_end_with_a_dismissal(
    li: Li, tmp_path: Path
) -> None:
    moved = OFFICER._replace(account="li@elsewhere.example")
    li.factor.ask(ID, moved)
    assert li.factor.setup(ID) is None, "who reads the new address needs the phone"
    assert li.factor.redeem(ID, li.sheet[0])
    assert files_in(tmp_path)[moved.account] == files_in(tmp_path)[LI]

    again = moved._replace(departures=1)
    assert not li.apps.take_printed(again, li.sheet[1])
    li.factor.ask(ID, again)
    assert set_up(li.factor, li.clock).secret != li.phone.secret
