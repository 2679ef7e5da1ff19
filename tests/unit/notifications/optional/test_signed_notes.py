"""Signed notes, tested with the example from Go's ``note`` package, which defines the format, and corrupted copies."""

import base64

import pytest

from services.notifications.signed_notes import LogSigningKey, NoteVerifier

SEED = base64.b64decode("AYEKFALVFGyNhPJEMzD1QIDr+Y7hfZx09iUvxdXHKDFz")[1:]
VERIFIER = "PeterNeumann+c74f20a3+ARpc2QcUPDhMQegwxbzhKqiBfsVkmqq/LDE4izWy10TW"
TEXT = (
    "If you think cryptography is the answer to your problem,\n"
    "then you don't know what your problem is.\n"
)
SIGNATURE = "— PeterNeumann x08go/ZJkuBS9UG/SffcvIAQxVBtiFupLLr8pAcElZInNIuGUgYN1FFYC2pZSNXgKvqfqdngotpRZb6KE6RyyBwJnAM="


def test_signature_matches_the_reference_implementation() -> None:
    key = LogSigningKey("PeterNeumann", SEED)
    assert key.verifier == VERIFIER
    assert key.signature(TEXT) == f"{SIGNATURE}\n"


def test_signature_from_the_reference_implementation_is_verified() -> None:
    assert NoteVerifier.parse(VERIFIER).signature_in(f"{TEXT}\n{SIGNATURE}\n") == SIGNATURE


@pytest.mark.parametrize(
    "note",
    [
        "",
        TEXT,
        f"{TEXT.replace('answer', 'cause')}\n{SIGNATURE}\n",
        f"{TEXT}\n{SIGNATURE.replace('PeterNeumann', 'PeterNewmann')}\n",
        f"{TEXT}\n{SIGNATURE.replace('x08go', 'x08gp')}\n",
        f"{TEXT}\n— PeterNeumann ?\n",
    ],
)
def test_unsigned_or_altered_note_fails_verification(note: str) -> None:
    assert NoteVerifier.parse(VERIFIER).signature_in(note) is None


@pytest.mark.parametrize(
    "key",
    ["", "PeterNeumann", VERIFIER.replace("c7", "c8"), VERIFIER[:-4], f"x+00000000+{'A' * 44}"],
)
def test_malformed_public_key_is_rejected(key: str) -> None:
    with pytest.raises(ValueError, match=r"no public key|no Ed25519 key|has an error"):
        NoteVerifier.parse(key)
