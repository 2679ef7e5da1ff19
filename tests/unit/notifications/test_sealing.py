"""Encryption of secrets in the database: each is bound to its row, and keys can be replaced."""

import base64

import pytest
from hypothesis import given
from hypothesis import strategies as st

from services.notifications.encryption import KEY_BYTES, Keyring

ONE, OTHER = b"1" * KEY_BYTES, b"2" * KEY_BYTES


def encoded(*keys: bytes) -> str:
    return ",".join(base64.b64encode(key).decode() for key in keys)


@given(st.binary(), st.text())
def test_value_can_be_decrypted_for_its_row(value: bytes, row: str) -> None:
    keyring = Keyring([ONE])
    assert keyring.decrypt(keyring.encrypt(value, row), row) == value


def test_value_cannot_be_decrypted_for_another_row() -> None:
    """Write access to the table is not enough to give an endpoint the secret of another one."""
    keyring = Keyring([ONE])
    sealed = keyring.encrypt(b"secret", "whe_1")
    assert keyring.decrypt(sealed, "whe_2") is None


def test_value_cannot_be_decrypted_with_another_key() -> None:
    assert Keyring([OTHER]).decrypt(Keyring([ONE]).encrypt(b"secret", "whe_1"), "whe_1") is None


def test_rotated_key_decrypts_old_values_but_does_not_encrypt_new_ones() -> None:
    old, both = Keyring([ONE]), Keyring([OTHER, ONE])
    assert both.decrypt(old.encrypt(b"secret", "whe_1"), "whe_1") == b"secret"
    assert old.decrypt(both.encrypt(b"secret", "whe_1"), "whe_1") is None


def test_encrypting_a_value_twice_gives_different_ciphertexts() -> None:
    keyring = Keyring([ONE])
    first, second = (keyring.encrypt(b"secret", "whe_1") for _ in range(2))
    assert first != second
    assert b"secret" not in first


@pytest.mark.parametrize("place", [0, 11, 12, 20, -1])
def test_value_with_a_flipped_bit_cannot_be_decrypted(place: int) -> None:
    keyring = Keyring([ONE])
    sealed = bytearray(keyring.encrypt(b"secret", "whe_1"))
    sealed[place] ^= 1
    assert keyring.decrypt(bytes(sealed), "whe_1") is None


@pytest.mark.parametrize("length", [0, 5, 12, 20])
def test_truncated_value_cannot_be_decrypted(length: int) -> None:
    keyring = Keyring([ONE])
    assert keyring.decrypt(keyring.encrypt(b"secret", "whe_1")[:length], "whe_1") is None


@pytest.mark.parametrize("written", [encoded(ONE), ONE.hex()])
def test_keys_are_parsed_from_comma_separated_base64_or_hexadecimal(written: str) -> None:
    keyring = Keyring.parse(f" {encoded(OTHER)} , {written}")
    assert keyring.decrypt(Keyring([ONE]).encrypt(b"secret", "whe_1"), "whe_1") == b"secret"


@pytest.mark.parametrize(
    "text", ["", ",", "not base64!", "x" * 64, encoded(b"short"), encoded(ONE) + ","]
)
def test_invalid_keys_are_rejected(text: str) -> None:
    with pytest.raises(ValueError, match=r"key|hexadecimal"):
        Keyring.parse(text)


def test_generated_keys_differ() -> None:
    assert (
        Keyring.generate().decrypt(Keyring.generate().encrypt(b"secret", "whe_1"), "whe_1") is None
    )
