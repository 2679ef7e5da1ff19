"""Officer accounts and roles, as configured in the settings and as changed by two-person approval."""

from dataclasses import replace
from typing import Any

import pytest

from services.membership.officers.domain import address_typed, check_change, given_roles
from services.membership.officers.errors import (
    AccountTaken,
    KeptInSettings,
    LastOfficer,
    NoOffice,
    NotAnAddress,
)
from shared.kernel.actor import Role, Subject
from shared.kernel.officer import Officer
from shared.settings import officers_in

SET = officers_in("li@a.cn secretary operator, wang@a.cn mediator, gov@a.cn authority")
NO_ROLES = frozenset[Role]()


def officer(address: str) -> Officer:
    new = Officer(id=address, subject=Subject("i", address), name=address, account=address)
    return new.following(SET)


LI, WANG, GOV = map(officer, SET)
MOVED = replace(LI, account="min@a.cn", roles=frozenset({Role.REGISTRAR}))


@pytest.mark.parametrize("decided", [MOVED, replace(LI, roles=NO_ROLES)])
def test_what_two_officers_decided_counts_until_the_entry_changes(decided: Officer) -> None:
    assert decided.following(officers_in("x@a.cn mediator, LI@a.cn operator secretary")) == decided
    changed = decided.following(officers_in("li@a.cn mediator"))
    assert (changed.account, changed.roles) == ("li@a.cn", {Role.MEDIATOR})


def test_who_is_removed_from_the_setting_is_out_but_who_never_stood_there_stays() -> None:
    assert not MOVED.following({}).is_in_office
    appointed = replace(MOVED, set_as=None)
    assert appointed.following({}) == appointed


def test_a_new_address_in_the_setting_is_the_same_person() -> None:
    for text in ("min@a.cn secretary", "li@a.cn mediator, min@a.cn secretary"):
        moved = MOVED.following(officers_in(text))
        assert (moved.subject, moved.account, moved.roles) == (
            LI.subject,
            "min@a.cn",
            {"secretary"},
        )
        again = replace(moved, account="third@a.cn")
        assert again.following(officers_in(text)) == again


def test_the_people_of_a_trial_are_no_officers_once_people_sign_in_by_mail() -> None:
    assert not replace(officer("dev:secretary"), roles=None).following(SET).is_in_office


@pytest.mark.parametrize(
    ("before", "change", "refusal"),
    [
        (LI, {"roles": NO_ROLES}, LastOfficer),
        (LI, {"roles": frozenset({Role.OPERATOR})}, LastOfficer),
        (GOV, {"roles": NO_ROLES}, KeptInSettings),
        (GOV, {"account": "friend@a.cn"}, KeptInSettings),
        (WANG, {"roles": frozenset({Role.AUTHORITY})}, KeptInSettings),
        (WANG, {"account": "li@a.cn"}, AccountTaken),
        (WANG, {"account": "min@a.cn"}, AccountTaken),
    ],
)
def test_two_officers_cannot_decide_everything(
    before: Officer, change: dict[str, Any], refusal: type[Exception]
) -> None:
    others = [one for one in (MOVED, WANG, GOV) if one.id != before.id]
    check_change(before, replace(before, name="A name"), others, by_mail=True)
    with pytest.raises(refusal):
        check_change(before, replace(before, **change), others, by_mail=True)


def test_an_own_provider_keeps_roles_and_accounts() -> None:
    assert given_roles([], None, by_mail=False) is None
    with pytest.raises(KeptInSettings):
        given_roles([Role.SECRETARY], None, by_mail=False)
    with pytest.raises(KeptInSettings):
        check_change(LI, MOVED, [], by_mail=False)


def test_an_officer_who_signs_in_by_mail_needs_an_address_and_an_office() -> None:
    assert address_typed(" Ｌi@A.cn") == "li@a.cn"
    with pytest.raises(NotAnAddress):
        address_typed("李敏")
    with pytest.raises(NoOffice):
        given_roles([], None, by_mail=True)
