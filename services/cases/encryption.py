"""Cryptography for oversight reports: encrypting reports, decrypting the authority's answers, signing receipts
(Art. 24).

The cipher is HPKE (RFC 9180) with X25519, HKDF-SHA256 and AES-256-GCM. The supervising authority runs
``deploy/oversight.py`` on its own machine. This service never has the authority's private key.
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

from shared.kernel.keys import KEY_BYTES, parse_keys

_SUITE = hpke.Suite(hpke.KEM.X25519, hpke.KDF.HKDF_SHA256, hpke.AEAD.AES_256_GCM)
_INFO = b"gongyue oversight"
_CODE_BYTES = 17
_PADDING_BLOCK = 4096
_OVERHEAD = 48


@dataclass(frozen=True, slots=True)
class SealedReport:
    """An encrypted oversight report that only the supervising authority can decrypt.

    ``thread`` is the id under which the authority's answers are stored. ``reply_key`` is the reporter's public key,
    which is used to encrypt those answers.
    """

    sealed: bytes
    thread: str
    reply_key: bytes


class Sealer:
    """Encrypts oversight reports, decrypts the authority's answers and signs receipts.

    Each setting is a list of keys. The first key is current, and the others are previous keys. An empty setting is
    replaced by a random key; reports encrypted with a random authority key can never be decrypted.

    ``authority_keys`` and ``receipt_keys`` hold the public keys, current key first. ``authority_key`` is the
    authority's current key, or None if none is configured.
    """

    def __init__(self, authority_keys: str, receipt_keys: str) -> None:
        """Load the keys from the two settings. Raises ``ValueError`` if a key is malformed."""
        self._authorities = [
            X25519PublicKey.from_public_bytes(key) for key in _keys_or_random(authority_keys)
        ]
        signers = [
            Ed25519PrivateKey.from_private_bytes(key) for key in _keys_or_random(receipt_keys)
        ]
        self._signer = signers[0]

        self.authority_key = next(iter(parse_keys(authority_keys)), None)
        self.authority_keys = [key.public_bytes_raw().hex() for key in self._authorities]
        self.receipt_keys = [key.public_key().public_bytes_raw().hex() for key in signers]

    def seal(self, content: Mapping[str, Any], code: str) -> SealedReport:
        """Encrypt an oversight report for the supervising authority.

        The ciphertext is bound to the reply key, so that the answers cannot be redirected by changing that key.
        """
        plain = json.dumps(content, ensure_ascii=False).encode()
        padded = plain + b" " * (-len(plain) % _PADDING_BLOCK)

        reply_key = _reply_key(code).public_key().public_bytes_raw()
        sealed = _SUITE.encrypt(padded, self._authorities[0], _INFO + reply_key)
        return SealedReport(sealed, thread_of(code), reply_key)

    def open_answer(self, sealed: bytes, code: str, stored: Iterable[bytes] = ()) -> str | None:
        """Decrypt the supervising authority's answer to a report, with the ``code`` that the reporter got on filing.
        Return None if the authority did not encrypt it for this code.

        ``stored`` holds the authority keys that were saved with the reports. They are used only if no key is
        configured; otherwise anyone with write access to the database could forge an answer from the authority.
        """
        reply_key = _reply_key(code)
        authorities: Iterable[X25519PublicKey] = self._authorities
        if not self.authority_key:
            authorities = map(X25519PublicKey.from_public_bytes, stored)

        for authority in authorities:
            with suppress(InvalidTag):
                plain = _SUITE.decrypt(sealed, reply_key, _INFO + reply_key.exchange(authority))
                text: str = json.loads(plain)["text"]
                return text
        return None

    def receipt(self, sealed: bytes, hour: datetime) -> dict[str, str]:
        """Return a signed receipt proving that the encrypted report ``sealed`` was delivered during ``hour``."""
        signed = {
            "sha256": hashlib.sha256(sealed).hexdigest(),
            "hour": f"{hour:%Y-%m-%dT%H:%M:%SZ}",
        }
        signature = self._signer.sign(f"gongyue oversight {' '.join(signed.values())}".encode())
        return {**signed, "signature": signature.hex()}


def new_code() -> str:
    """Generate the secret code with which a reporter reads the authority's answers: 136 random bits, 28 characters."""
    return base64.b32encode(secrets.token_bytes(_CODE_BYTES)).decode().rstrip("=")


def thread_of(code: str) -> str:
    """Derive the thread id, under which a reporter's messages are stored, from their secret ``code``.

    The id does not reveal the code.
    """
    return _derive_key(code, b"thread").hex()


def is_padded(sealed: bytes) -> bool:
    """Check whether the plaintext was padded to a multiple of 4 KiB before encryption."""
    return len(sealed) % _PADDING_BLOCK == _OVERHEAD


def _reply_key(code: str) -> X25519PrivateKey:
    return X25519PrivateKey.from_private_bytes(_derive_key(code, b"reply"))


def _derive_key(code: str, purpose: bytes) -> bytes:
    hkdf = HKDF(SHA256(), length=KEY_BYTES, salt=None, info=_INFO + b" " + purpose)
    return hkdf.derive(code.encode())


def _keys_or_random(setting: str) -> Sequence[bytes]:
    return parse_keys(setting) or [secrets.token_bytes(KEY_BYTES)]
