"""One-time codes for sign-in by e-mail."""

import pytest

from services.signin.codes import (
    HOUR,
    LIFE_SECONDS,
    MAILS,
    MAILS_FROM_ONE_PLACE,
    MAILS_TO_ONE_ADDRESS,
    TRIES,
    CodeOver,
    Codes,
    TooManyCodes,
    WrongCode,
)
from shared.kernel.actor import Role
from shared.settings import officers_in

LI = "li@unit.example"


class Clock:
    """A fake clock."""

    def __init__(self) -> None:
        self.now = 1_800_000_000.0

    def __call__(self) -> float:
        return self.now


def another(code: str) -> str:
    """Return a code that differs from ``code``."""
    return f"{(int(code) + 1) % 10**8:08}"


@pytest.mark.parametrize("shown", ["{0}{1}", " {0} {1}\n", "{0}-{1}"])
def test_a_code_proves_its_address_once(shown: str) -> None:
    codes = Codes()
    id, code = codes.issue(LI)
    assert codes.redeem(id, shown.format(code[:4], code[4:])) == LI
    with pytest.raises(CodeOver):
        codes.redeem(id, code)


def test_a_code_can_be_typed_with_a_chinese_keyboard() -> None:
    codes = Codes()
    id, code = codes.issue(LI)
    assert codes.redeem(id, code.translate({ord("0") + n: ord("０") + n for n in range(10)})) == LI


def test_after_five_wrong_codes_the_right_one_is_refused() -> None:
    codes = Codes()
    id, code = codes.issue(LI)
    for _ in range(TRIES - 1):
        with pytest.raises(WrongCode):
            codes.redeem(id, another(code))
    for typed in (another(code), code):
        with pytest.raises(CodeOver):
            codes.redeem(id, typed)


def test_an_old_code_is_refused() -> None:
    clock = Clock()
    codes = Codes(clock)
    id, code = codes.issue(LI)
    clock.now += LIFE_SECONDS
    with pytest.raises(CodeOver):
        codes.redeem(id, code)


def test_a_code_is_worth_nothing_in_another_browser() -> None:
    codes = Codes()
    _, code = codes.issue(LI)
    other, _ = codes.issue("wang@unit.example")
    for id in ("", other):
        with pytest.raises((WrongCode, CodeOver)):
            codes.redeem(id, code)


def ask(codes: Codes, address: str = LI, former: str = "") -> tuple[str, str]:
    """Issue a code and count it against the rate limits. Return the sign-in attempt's id and the code."""
    id, code = codes.issue(address, former)
    assert codes.count(id)
    return id, code


def test_whoever_asks_again_can_type_the_code_that_arrives_first() -> None:
    clock = Clock()
    codes = Codes(clock)
    id, code = ask(codes)
    for _ in range(2):
        clock.now += LIFE_SECONDS - 1
        assert ask(codes, former=id) == (id, code)
    assert ask(codes)[0] != id, "another browser"
    assert codes.issue("wang@unit.example", id)[0] != id
    assert codes.redeem(id, code) == LI
    assert ask(codes, former=id)[0] != id


def test_asking_again_gives_no_further_tries() -> None:
    codes = Codes()
    id, code = ask(codes)
    for _ in range(TRIES - 1):
        with pytest.raises(WrongCode):
            codes.redeem(id, another(code))
        ask(codes, former=id)
    with pytest.raises(CodeOver):
        codes.redeem(id, another(code))
    assert ask(codes, former=id)[0] != id


def test_an_address_gets_few_codes_that_nobody_types() -> None:
    clock = Clock()
    codes = Codes(clock)
    for number in range(MAILS_TO_ONE_ADDRESS):
        assert codes.count(codes.issue(LI)[0], f"place {number}")
    with pytest.raises(TooManyCodes):
        ask(codes)
    ask(codes, "wang@unit.example")
    clock.now += HOUR
    ask(codes)


def test_a_stranger_cannot_use_up_the_codes_of_a_person_at_another_place() -> None:
    codes = Codes(Clock())
    for _ in range(MAILS_FROM_ONE_PLACE):
        ask(codes)
    for _ in range(MAILS_TO_ONE_ADDRESS):
        with pytest.raises(TooManyCodes):
            ask(codes)
    assert codes.count(codes.issue(LI)[0], "office")


def test_all_people_of_an_office_can_use_its_address() -> None:
    codes = Codes()
    for _ in range(3 * MAILS_TO_ONE_ADDRESS):
        id, _ = ask(codes)
        ask(codes, former=id)  # because the e-mail is slow
        codes.redeem(*ask(codes, former=id))


def test_strangers_cannot_send_e_mail_to_everybody() -> None:
    clock = Clock()
    codes = Codes(clock)
    for number in range(MAILS):
        ask(codes, f"{number}@other.example")
    id, _ = codes.issue(LI)
    assert not codes.count(id)
    clock.now += HOUR
    assert codes.count(id)


def test_codes_that_people_type_do_not_use_up_the_limit() -> None:
    codes = Codes(Clock())
    for number in range(5 * MAILS):
        codes.redeem(*ask(codes, f"{number}@unit.example"))


def test_officers_are_named_by_address() -> None:
    assert officers_in("Li@A.example secretary,\n wang@a.example registrar operator") == {
        "li@a.example": {Role.SECRETARY},
        "wang@a.example": {Role.REGISTRAR, Role.OPERATOR},
    }
    assert officers_in("") == {}


@pytest.mark.parametrize("text", ["li", "li@a.example", "li@a.example king", "a@b.example public"])
def test_an_officer_without_a_known_role_is_refused(text: str) -> None:
    with pytest.raises(ValueError, match="GONGYUE_OFFICERS"):
        officers_in(text)
