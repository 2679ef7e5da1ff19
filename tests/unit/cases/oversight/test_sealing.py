"""Encryption of oversight reports (Art. 24)."""

import base64
from dataclasses import replace
from datetime import UTC, datetime

import pytest
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey
from hypothesis import given, settings
from hypothesis import strategies as st

from deploy.oversight import check_receipt, decrypt_report, encrypt_answer, public_key_hex
from services.cases.encryption import SealedReport, Sealer, is_padded, new_code, thread_of

AUTHORITY = X25519PrivateKey.generate()
SEALER = Sealer(public_key_hex(AUTHORITY), "")
CODE = new_code()
HOUR = datetime(2026, 12, 17, 8, tzinfo=UTC)
REPORT = SEALER.seal({"text": "未回避"}, CODE)


def as_api_item(report: SealedReport) -> dict[str, str]:
    """Return a report as the API lists it for the authority."""
    sealed = base64.b64encode(report.sealed).decode()
    return {"sealed": sealed, "reply_key": report.reply_key.hex()}


@settings(max_examples=50)
@given(st.text(max_size=6000))
def test_authority_can_open_a_padded_report(text: str) -> None:
    report = SEALER.seal({"text": text}, CODE)
    assert decrypt_report(as_api_item(report), AUTHORITY) == (text, [])
    assert is_padded(report.sealed)


def test_short_reports_have_the_same_length() -> None:
    assert len(SEALER.seal({"text": "x" * 4000}, CODE).sealed) == len(REPORT.sealed)


def test_report_cannot_be_opened_with_a_wrong_key_or_a_changed_reply_key() -> None:
    with pytest.raises(InvalidTag):
        decrypt_report(as_api_item(REPORT), X25519PrivateKey.generate())
    other = SEALER.seal({"text": "未回避"}, new_code())
    with pytest.raises(InvalidTag):
        decrypt_report(as_api_item(replace(REPORT, reply_key=other.reply_key)), AUTHORITY)


@pytest.mark.parametrize("place", [0, 31, 32, 2000, -1])
def test_report_with_a_changed_bit_cannot_be_opened(place: int) -> None:
    sealed = bytearray(REPORT.sealed)
    sealed[place] ^= 1
    with pytest.raises(InvalidTag):
        decrypt_report(as_api_item(replace(REPORT, sealed=bytes(sealed))), AUTHORITY)


def test_answer_decrypts_only_with_the_code_and_only_if_from_the_authority() -> None:
    answer, forged = (
        base64.b64decode(encrypt_answer("已受理", as_api_item(REPORT), key))
        for key in (AUTHORITY, X25519PrivateKey.generate())
    )
    assert SEALER.open_answer(answer, CODE) == "已受理"
    assert SEALER.open_answer(answer, new_code()) is None
    assert SEALER.open_answer(forged, CODE) is None
    assert is_padded(answer)


def rotation() -> tuple[Sealer, Sealer, X25519PrivateKey]:
    """Return the sealers before and after a rotation of all keys, and the authority's new key.

    The old keys are listed after the new ones.
    """
    new_key, old_receipts, new_receipts = X25519PrivateKey.generate(), "1a" * 32, "2b" * 32
    before = Sealer(public_key_hex(AUTHORITY), old_receipts)
    after = Sealer(
        f"{public_key_hex(new_key)},{public_key_hex(AUTHORITY)}", f"{new_receipts},{old_receipts}"
    )
    return before, after, new_key


def test_an_old_answer_opens_only_while_the_old_key_is_listed() -> None:
    before, after, new_key = rotation()
    earlier = as_api_item(before.seal({"text": "未回避"}, CODE))
    answer = base64.b64decode(encrypt_answer("已受理", earlier, AUTHORITY))

    assert after.open_answer(answer, CODE) == "已受理"
    assert Sealer(public_key_hex(new_key), "").open_answer(answer, CODE) is None


def test_a_report_after_a_rotation_is_encrypted_for_the_new_key() -> None:
    _, after, new_key = rotation()

    assert decrypt_report(as_api_item(after.seal({"text": "又未回避"}, CODE)), new_key) == (
        "又未回避",
        [],
    )


def test_receipts_from_before_and_after_a_rotation_can_be_verified() -> None:
    before, after, _ = rotation()

    check_receipt(before.receipt(b"sealed", HOUR), after.receipt_keys[1])
    check_receipt(after.receipt(b"sealed", HOUR), after.receipt_keys[0])


def test_codes_are_unique_and_each_code_has_its_own_thread() -> None:
    assert len({new_code() for _ in range(1000)}) == 1000
    assert REPORT.thread == thread_of(CODE) != thread_of(new_code())


@pytest.mark.parametrize("key", ["5f", "no digits", "5f" * 33])
def test_malformed_keys_are_refused(key: str) -> None:
    for keys in ((key, ""), ("", key)):
        with pytest.raises(ValueError, match=r"key|hexadecimal"):
            Sealer(*keys)
