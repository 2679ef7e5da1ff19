"""Officer accounts and roles, as configured in the settings and as changed by two-person approval."""

from dataclasses import replace
from typing import Any

import pytest

from services.membership.officers.domain import check_change, parse_officer_address, validate_roles
from services.membership.officers.errors import (
    AccountTaken,
    KeptInSettings,
    LastOfficer,
    NoOffice,
    NotAnAddress,
)
from shared.kernel.actor import Role, Subject
from shared.kernel.officer import Officer
from shared.settings import parse_officers

SET = parse_officers("li@a.cn secretary operator, wang@a.cn mediator, gov@a.cn authority")
NO_ROLES = frozenset[Role]()


def officer(address: str) -> Officer:
    new = Officer(id=address, subject=Subject("i", address), name=address, account=address)
    return new.with_settings(SET)


LI, WANG, GOV = map(officer, SET)
MOVED = replace(LI, account="min@a.cn", roles=frozenset({Role.REGISTRAR}))


@pytest.mark.parametrize("decided", [MOVED, replace(LI, roles=NO_ROLES)])
def test_approved_change_overrides_the_settings_until_their_entry_changes(decided: Officer) -> None:
    assert (
        decided.with_settings(parse_officers("x@a.cn mediator, LI@a.cn operator secretary"))
        == decided
    )
    changed = decided.with_settings(parse_officers("li@a.cn mediator"))
    assert (changed.account, changed.roles) == ("li@a.cn", {Role.MEDIATOR})


def test_removal_from_settings_deactivates_only_officers_configured_there() -> None:
    assert not MOVED.with_settings({}).is_in_office
    appointed = replace(MOVED, set_as=None)
    assert appointed.with_settings({}) == appointed


def test_officer_keeps_identity_when_settings_list_their_new_address() -> None:
    for text in ("min@a.cn secretary", "li@a.cn mediator, min@a.cn secretary"):
        moved = MOVED.with_settings(parse_officers(text))
        assert (moved.subject, moved.account, moved.roles) == (
            LI.subject,
            "min@a.cn",
            {"secretary"},
        )
        again = replace(moved, account="third@a.cn")
        assert again.with_settings(parse_officers(text)) == again


def test_trial_accounts_are_deactivated_once_email_sign_in_is_used() -> None:
    assert not replace(officer("dev:secretary"), roles=None).with_settings(SET).is_in_office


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
def test_forbidden_changes_to_an_officer_are_rejected(
    before: Officer, change: dict[str, Any], refusal: type[Exception]
) -> None:
    others = [one for one in (MOVED, WANG, GOV) if one.id != before.id]
    check_change(before, replace(before, name="A name"), others, by_mail=True)
    with pytest.raises(refusal):
        check_change(before, replace(before, **change), others, by_mail=True)


def test_roles_and_accounts_are_read_only_with_an_external_identity_provider() -> None:
    assert validate_roles([], None, by_mail=False) is None
    with pytest.raises(KeptInSettings):
        validate_roles([Role.SECRETARY], None, by_mail=False)
    with pytest.raises(KeptInSettings):
        check_change(LI, MOVED, [], by_mail=False)


def test_email_sign_in_requires_a_valid_address_and_a_role() -> None:
    assert parse_officer_address(" Ｌi@A.cn") == "li@a.cn"
    with pytest.raises(NotAnAddress):
        parse_officer_address("李敏")
    with pytest.raises(NoOffice):
        validate_roles([], None, by_mail=True)
