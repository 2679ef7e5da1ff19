"""Decrypt complaints about the association (oversight reports) and encrypt the answers (Art. 24).

    gongyue oversight keys authority.pem                       generate a private key, and print the public key as a
                                                               setting for the association
    gongyue oversight open reports.json --key authority.pem    decrypt the reports saved from GET /v1/oversight-reports
    gongyue oversight answer reports.json ID answer.txt        print the body for POST /v1/oversight-reports/ID/answer
    gongyue oversight receipt receipt.json RECEIPT_KEY...      verify that the association signed the receipt with one
                                                               of the keys from GET /v1/oversight-reports/key

Run this tool on the supervising authority's own machine. It needs only the Python package cryptography (47 or later),
so it also runs without Gongyue installed: python oversight.py keys authority.pem
"""

import argparse
import base64
import json
import re
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any
from unicodedata import category

from cryptography.exceptions import InvalidSignature, InvalidTag
from cryptography.hazmat.primitives import hpke
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PublicKey
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    NoEncryption,
    PrivateFormat,
    load_pem_private_key,
)

SUITE = hpke.Suite(hpke.KEM.X25519, hpke.KDF.HKDF_SHA256, hpke.AEAD.AES_256_GCM)
INFO = b"gongyue oversight"
PADDING_BYTES = 4096

Report = Mapping[str, Any]


def generate_key(file: Path) -> X25519PrivateKey:
    """Generate an X25519 private key and write it to ``file``. Raise ``FileExistsError`` if the file exists."""
    file.touch(mode=0o600, exist_ok=False)
    key = X25519PrivateKey.generate()
    file.write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    return key


def read_key(file: Path) -> X25519PrivateKey:
    """Load the private key from a PEM file. Raise ``ValueError`` if the file does not contain an X25519 key."""
    key = load_pem_private_key(file.read_bytes(), None)
    if not isinstance(key, X25519PrivateKey):
        raise ValueError(f"{file} does not contain an X25519 key")
    return key


def public_key_hex(key: X25519PrivateKey) -> str:
    """Return the public key in hexadecimal, as the ``CASES_AUTHORITY_KEY`` setting expects it."""
    return key.public_key().public_bytes_raw().hex()


def decrypt_report(report: Report, key: X25519PrivateKey) -> tuple[str, list[tuple[str, bytes]]]:
    """Decrypt an oversight report and return its text and its attachments as ``(name, content)`` pairs.

    Raise ``InvalidTag`` if the report was encrypted for a different key.
    """
    info = INFO + bytes.fromhex(report["reply_key"])
    plain = SUITE.decrypt(base64.b64decode(report["sealed"]), key, info)

    try:
        content = json.loads(plain)
        files = content.get("attachments", ())
        member = f"{content['member']}: " if content.get("member") else ""
        text = member + content["text"]
        return text, [(str(file["name"]), base64.b64decode(file["content"])) for file in files]
    except (AttributeError, LookupError, RecursionError, TypeError, ValueError):
        return plain.decode(errors="replace"), []  # a third-party client used its own format


def encrypt_answer(text: str, report: Report, key: X25519PrivateKey) -> str:
    """Encrypt an answer to an oversight report for the reporter, and return the ciphertext in base64.

    The encryption also proves to the reporter that the holder of ``key`` wrote the answer.
    """
    reply_key = X25519PublicKey.from_public_bytes(bytes.fromhex(report["reply_key"]))
    plain = json.dumps({"text": text}).encode()
    padded = plain + b" " * (-len(plain) % PADDING_BYTES)
    return base64.b64encode(
        SUITE.encrypt(padded, reply_key, INFO + key.exchange(reply_key))
    ).decode()


def thread_label(report: Report) -> str:
    """Return the short label that a report shares with its additions."""
    return str(report["thread"])[:8].upper()


def check_receipt(receipt: Mapping[str, str], *receipt_keys: str) -> None:
    """Verify that the association signed ``receipt`` with one of ``receipt_keys``, or raise ``InvalidSignature``."""
    signed = f"gongyue oversight {receipt['sha256']} {receipt['hour']}"
    for receipt_key in receipt_keys:
        key = Ed25519PublicKey.from_public_bytes(bytes.fromhex(receipt_key))
        with suppress(InvalidSignature):
            key.verify(bytes.fromhex(receipt["signature"]), signed.encode())
            return
    raise InvalidSignature


def _decrypt_all(file: Path, key: X25519PrivateKey) -> Iterator[str]:
    """Decrypt all reports in ``file`` and yield the lines to print. Attachments are saved in the same directory."""
    for report in _reports(file).values():
        yield f"\n{report['id']}, {report['hour']}, thread {thread_label(report)}"
        try:
            text, attachments = decrypt_report(report, key)
        except InvalidTag:
            yield "This report was encrypted for another key."
            continue

        yield text
        for number, (name, content) in enumerate(attachments, 1):
            safe_name = re.sub(r"[^\w.-]", "_", f"{report['id']}-{number}-{name[-50:]}")
            file.with_name(safe_name).write_bytes(content)
            yield f"Attachment: {safe_name}"


def _reports(file: Path) -> dict[str, Report]:
    return {report["id"]: report for report in json.loads(file.read_bytes())["items"]}


def _read_text(file: Path) -> str:
    """Read a text file in UTF-8. Raise ``ValueError`` for other encodings."""
    try:
        return file.read_text("utf-8-sig")
    except UnicodeDecodeError:
        raise ValueError(f"{file} is not in UTF-8. Save it again with this encoding") from None


def _run(command: Sequence[str], key_file: Path) -> Iterator[str]:
    """Run a subcommand, and yield the lines to print."""
    match command:
        case "keys", file:
            yield f"CASES_AUTHORITY_KEY={public_key_hex(generate_key(Path(file)))}"
        case "open", reports_file:
            yield from _decrypt_all(Path(reports_file), read_key(key_file))
        case "answer", reports_file, report_id, answer_file:
            report = _reports(Path(reports_file)).get(report_id)
            if report is None:
                raise ValueError("the file has no report with this id")
            sealed = encrypt_answer(_read_text(Path(answer_file)), report, read_key(key_file))
            yield json.dumps({"report_id": report_id, "sealed": sealed})
        case "receipt", receipt_file, *keys if keys:
            check_receipt(json.loads(Path(receipt_file).read_bytes()), *keys)
            yield "The receipt is genuine."
        case _:
            raise ValueError("unknown command or wrong arguments, see --help")


def _without_control_characters(text: str) -> str:
    return "".join(
        character if character in "\n\t" or category(character)[0] != "C" else "\ufffd"
        for character in text
    )


def main(arguments: Sequence[str]) -> None:
    """Parse the arguments and run one subcommand. Exit with status 2 if it fails."""
    parser = argparse.ArgumentParser(
        "gongyue oversight",
        description=__doc__,
        formatter_class=argparse.RawDescriptionHelpFormatter,
    )
    parser.add_argument("command", nargs="+")
    parser.add_argument(
        "--key", type=Path, default="authority.pem", help="file with your private key"
    )
    args = parser.parse_intermixed_args(arguments)

    try:
        for line in _run(args.command, args.key):
            sys.stdout.write(_without_control_characters(line) + "\n")
    except InvalidSignature:
        parser.error("the receipt is NOT genuine")
    except (OSError, ValueError, LookupError) as error:
        parser.error(str(error))


if __name__ == "__main__":
    main(sys.argv[1:])
