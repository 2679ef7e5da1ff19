"""Claim codes."""

from datetime import datetime

import pytest

from services.membership.mandates.domain.claim_codes import ClaimCode, check_release, digest_of
from services.membership.mandates.errors import AlreadyReleased, ClaimCodeNotValid, ClaimedByIssuer
from services.membership.members.errors import SecondRegistrarNeeded
from shared.kernel.actor import Subject
from tests.unit.membership.examples import CHAIR, DAY, HOUR, NOW, OTHER_REGISTRAR, REGISTRAR

CODE = "7Q0M1-ABCDE-FGHJK-MNPQR-STVWX-Y"


def code(released_by: Subject | None = OTHER_REGISTRAR) -> ClaimCode:
    """Build a claim code that one registrar has just issued and, by default, another has approved."""
    return ClaimCode(
        "clm_1",
        "mem_1",
        digest_of(CODE),
        batch_id="clm_1",
        reasons=None,
        issued_by=REGISTRAR,
        issued_at=NOW,
        expires_at=NOW + DAY,
        released_by=released_by,
    )


@pytest.mark.parametrize(
    "typed",
    [CODE, CODE.lower(), CODE.replace("-", " "), CODE.replace("-", ""), "７QOMl" + CODE[5:]],
)
def test_case_separators_and_look_alike_characters_do_not_matter(typed: str) -> None:
    assert digest_of(typed) == digest_of(CODE)


def test_different_codes_have_different_digests() -> None:
    assert digest_of(CODE[:-1] + "Z") != digest_of(CODE)
    assert len(digest_of(CODE)) == 64


def test_a_code_works_only_once() -> None:
    issued = code()
    issued.redeem(CHAIR, NOW + HOUR)
    assert issued.used_at == NOW + HOUR
    with pytest.raises(ClaimCodeNotValid) as refusal:
        issued.redeem(CHAIR, NOW + HOUR)
    assert refusal.value.facts == {"reason": "used"}


@pytest.mark.parametrize(("now", "in_time"), [(NOW + DAY - HOUR, True), (NOW + DAY, False)])
def test_a_code_expires(now: datetime, in_time: bool) -> None:
    issued = code()
    if in_time:
        issued.redeem(CHAIR, now)
        return
    with pytest.raises(ClaimCodeNotValid) as refusal:
        issued.redeem(CHAIR, now)
    assert refusal.value.facts == {"reason": "expired"}


def test_a_newer_code_invalidates_an_unused_one() -> None:
    issued = code()
    issued.superseded_at = NOW + HOUR
    with pytest.raises(ClaimCodeNotValid) as refusal:
        issued.redeem(CHAIR, NOW + HOUR)
    assert refusal.value.facts == {"reason": "superseded"}


@pytest.mark.parametrize("registrar", [REGISTRAR, OTHER_REGISTRAR])
def test_issuing_and_approving_registrars_cannot_redeem_the_code(registrar: Subject) -> None:
    with pytest.raises(ClaimedByIssuer):
        code().redeem(registrar, NOW)


def test_code_works_only_after_a_second_registrar_approves_it() -> None:
    with pytest.raises(ClaimCodeNotValid) as refusal:
        code(released_by=None).redeem(CHAIR, NOW)
    assert refusal.value.facts == {"reason": "not_released"}
    with pytest.raises(SecondRegistrarNeeded):
        check_release(REGISTRAR, None, REGISTRAR)
    check_release(REGISTRAR, None, OTHER_REGISTRAR)
    with pytest.raises(AlreadyReleased):
        check_release(REGISTRAR, OTHER_REGISTRAR, OTHER_REGISTRAR)
