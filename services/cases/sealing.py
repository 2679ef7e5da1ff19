"""Encryption of oversight reports for the supervising authority, decryption of its answers, and signed receipts (Art. 24).

The cipher is HPKE (RFC 9180) with X25519, HKDF-SHA256 and AES-256-GCM. The authority runs ``deploy/oversight.py`` on its own
machine. This service never has its private key.
"""

import base64
import hashlib
import json
import secrets
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives import hpke
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from shared.kernel.keys import KEY_BYTES, keys_in

_SUITE = hpke.Suite(hpke.KEM.X25519, hpke.KDF.HKDF_SHA256, hpke.AEAD.AES_256_GCM)
_INFO = b"gongyue oversight"
_CODE_BYTES = 17
_STEP, _OVERHEAD = 4096, 48


@dataclass(frozen=True, slots=True)
class SealedReport:
    """An encrypted report that only the authority can open.

    ``thread``: the id under which its answers are stored. ``reply_key``: the reporter's public key, for encrypting answers.
    """

    sealed: bytes
    thread: str
    reply_key: bytes


class Sealer:
    """Encrypts reports and signs receipts with the first key of each setting. The others are former ones.

    A random key replaces an empty setting. With a random authority key, reports cannot be opened.

    ``authority_keys``, ``receipt_keys``: the public keys, the present one first. ``authority_key``: None unless one is set.
    """

    def __init__(self, authority_keys: str, receipt_keys: str) -> None:
        """Raises ValueError."""
        self._authorities = [
            X25519PublicKey.from_public_bytes(key) for key in _keys_or_random(authority_keys)
        ]
        signers = [
            Ed25519PrivateKey.from_private_bytes(key) for key in _keys_or_random(receipt_keys)
        ]
        self._signer = signers[0]
        self.authority_key = next(iter(keys_in(authority_keys)), None)
        self.authority_keys = [key.public_bytes_raw().hex() for key in self._authorities]
        self.receipt_keys = [key.public_key().public_bytes_raw().hex() for key in signers]

    def seal(self, content: Mapping[str, Any], code: str) -> SealedReport:
        """Encrypt a report for the authority.

        The encryption binds the report to its reply key, so that a changed reply key cannot redirect the answers.
        """
        plain = json.dumps(content, ensure_ascii=False).encode()
        padded = plain + b" " * (-len(plain) % _STEP)
        reply_key = _reply_key(code).public_key().public_bytes_raw()
        sealed = _SUITE.encrypt(padded, self._authorities[0], _INFO + reply_key)
        return SealedReport(sealed, thread_of(code), reply_key)

    def open_answer(self, sealed: bytes, code: str, stored: Iterable[bytes] = ()) -> str | None:
        """The text of an answer. None if the authority did not seal it for this code.

        ``stored``: the authority's keys that are stored with the reports. They count only while none is set: otherwise
        somebody who can write to the database could answer in the authority's name.
        """
        key = _reply_key(code)
        of_reports = map(X25519PublicKey.from_public_bytes, stored)
        for authority in self._authorities if self.authority_key else of_reports:
            with suppress(InvalidTag):
                plain = _SUITE.decrypt(sealed, key, _INFO + key.exchange(authority))
                text: str = json.loads(plain)["text"]
                return text
        return None

    def receipt(self, sealed: bytes, hour: datetime) -> dict[str, str]:
        """A signed proof that ``sealed`` was delivered in this hour."""
        signed = {
            "sha256": hashlib.sha256(sealed).hexdigest(),
            "hour": f"{hour:%Y-%m-%dT%H:%M:%SZ}",
        }
        signature = self._signer.sign(f"gongyue oversight {' '.join(signed.values())}".encode())
        return {**signed, "signature": signature.hex()}


def new_code() -> str:
    """A new random code for a reporter: 136 bits, 28 characters."""
    return base64.b32encode(secrets.token_bytes(_CODE_BYTES)).decode().rstrip("=")


def thread_of(code: str) -> str:
    """The id under which the answers for ``code`` are stored. It does not reveal the code."""
    return _derived(code, b"thread").hex()


def is_padded(sealed: bytes) -> bool:
    """True if the text was padded to a multiple of 4 KiB before it was sealed."""
    return len(sealed) % _STEP == _OVERHEAD


def _reply_key(code: str) -> X25519PrivateKey:
    return X25519PrivateKey.from_private_bytes(_derived(code, b"reply"))


def _derived(code: str, purpose: bytes) -> bytes:
    return HKDF(SHA256(), KEY_BYTES, None, _INFO + b" " + purpose).derive(code.encode())


def _keys_or_random(setting: str) -> Sequence[bytes]:
    return keys_in(setting) or [secrets.token_bytes(KEY_BYTES)]
