"""``gongyue verify`` with inclusion proofs of the public log: known test vectors and corrupted proofs."""

import base64
from codecs import BOM_UTF8
from hashlib import sha256
from itertools import pairwise
from pathlib import Path

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from typer.testing import CliRunner

from deploy.cli import app
from deploy.tools.log_proof import (
    LOG,
    WITNESS,
    TrustedKey,
    VerificationError,
    compute_root,
    is_proof,
    parse_key,
    run,
)
from tests.support.notifications.merkle_vectors import ENTRIES, KNOWN_ROOTS

KNOWN_PATHS = {
    (0, 1): (),
    (0, 8): (
        "96a296d224f285c67bee93c30f8a309157f0daa35dc5b87e410b78630a09cfc7",
        "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e",
        "6b47aaf29ee3c2af9af889bc1fb9254dabd31177f16232dd6aab035ca39bf6e4",
    ),
    (5, 8): (
        "bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b",
        "ca854ea128ed050b41b35ffc1b87b8eb2bde461e9e3b5596ece6b9d5975a0ae0",
        "d37ee418976dd95753c1c73862b9398fa2a2cf9b4ff0fdfe8b30cd95209614b7",
    ),
    (1, 5): (
        "6e340b9cffb37a989ca544e6bb780a2c78901d3fb33738768511a30617afa01d",
        "5f083f0a1a33ca076a95279832580db3e0ef4584bdff1f54c8a360f50de3031e",
        "bc1a0643b12e4d2d7c77918f44e0f4f79a838b6cf9ec5b5c283e1f4d88599e6b",
    ),
}
"""Inclusion paths in the Certificate Transparency test tree, keyed by (index, tree size)."""

KNOWN_KEY = "PeterNeumann+c74f20a3+ARpc2QcUPDhMQegwxbzhKqiBfsVkmqq/LDE4izWy10TW"
"""The example key of the Go package ``note``, which defines the key format."""

ORIGIN, WITNESS_NAME = "log.example/v1/log/1", "witness.example"
ORIGINAL = b'{"id":"ntc_1"}'
NAME = "notice/ntc_1"
SIGNED_AT = 1_800_000_000


class Signer:
    """A signing key of a log or a witness."""

    def __init__(self, name: str, kind: int, seed: int) -> None:
        self._private = Ed25519PrivateKey.from_private_bytes(bytes([seed]) * 32)
        self.key = TrustedKey(name, kind, self._private.public_key().public_bytes_raw())
        public = base64.b64encode(bytes([kind]) + self.key.public).decode()
        self.verifier = f"{name}+{self.key.id.hex()}+{public}"

    def line(self, text: str, at: int = SIGNED_AT) -> str:
        time = b""
        if self.key.kind == WITNESS:
            time, text = at.to_bytes(8), f"cosignature/v1\ntime {at}\n{text}"
        signed = self.key.id + time + self._private.sign(text.encode())
        return f"— {self.key.name} {base64.b64encode(signed).decode()}\n"


THE_LOG, A_WITNESS = Signer(ORIGIN, LOG, 1), Signer(WITNESS_NAME, WITNESS, 2)
BOTH = [THE_LOG.verifier, A_WITNESS.verifier]


def text_of(encoded: bytes) -> str:
    return base64.b64encode(encoded).decode()


def a_proof(name: str = sha256(NAME.encode()).hexdigest(), *signers: Signer) -> str:
    """Return an inclusion proof for the first entry of a two-entry log."""
    entry = f"{name} {sha256(ORIGINAL).hexdigest()}".encode()
    other = sha256(b"\0other").digest()
    root = sha256(b"\1" + sha256(b"\0" + entry).digest() + other).digest()
    text = f"{ORIGIN}\n2\n{text_of(root)}\n"
    lines = "".join(signer.line(text) for signer in signers or (THE_LOG, A_WITNESS))
    return f"c2sp.org/tlog-proof@v1\nextra {text_of(entry)}\nindex 0\n{text_of(other)}\n\n{text}\n{lines}"


@pytest.mark.parametrize(("index", "size"), KNOWN_PATHS)
def test_the_paths_of_the_known_tree_lead_to_its_roots(index: int, size: int) -> None:
    path = [bytes.fromhex(part) for part in KNOWN_PATHS[index, size]]
    assert compute_root(ENTRIES[index], index, size, path).hex() == KNOWN_ROOTS[size]
    with pytest.raises(VerificationError, match="too many"):
        compute_root(ENTRIES[index], index, size, [*path, bytes(32)])


def test_a_known_key_is_read() -> None:
    key = parse_key(KNOWN_KEY)
    assert (key.name, key.kind, key.id.hex()) == ("PeterNeumann", LOG, "c74f20a3")


def test_report_lists_the_signers_and_the_witness_timestamp() -> None:
    is_proved, lines = run(a_proof().encode(), BOTH, ORIGINAL, NAME)
    assert is_proved
    assert lines == [
        f"{NAME} {sha256(ORIGINAL).hexdigest()}",
        f"This is entry 0 of 2 in the log {ORIGIN}.",
        f"The log {ORIGIN} has signed.",
        f"The witness {WITNESS_NAME} has signed at 2027-01-15 08:00:00 UTC.",
        "The original is unchanged: its SHA-256 is the one in the entry.",
        "Not checked: whether what was recorded is true.",
    ]


def test_without_a_signature_nothing_is_proved() -> None:
    other = Signer("other.example", WITNESS, 3)
    another_log = Signer("log.example/v1/log/2", LOG, 1)
    for keys in ([], [other.verifier], [THE_LOG.verifier, other.verifier], [another_log.verifier]):
        is_proved, lines = run(a_proof().encode(), keys)
        assert not is_proved
        assert lines[1].startswith("NOTHING IS PROVED")


def test_one_key_of_the_log_and_one_witness_are_enough() -> None:
    old, away = Signer(ORIGIN, LOG, 4), Signer("away.example", WITNESS, 5)
    is_proved, lines = run(a_proof().encode(), [old.verifier, *BOTH, away.verifier])
    assert is_proved
    assert "away.example has not signed." in lines


def test_the_report_says_what_was_not_checked() -> None:
    _, by_log = run(a_proof().encode(), [THE_LOG.verifier])
    _, by_witness = run(a_proof().encode(), [A_WITNESS.verifier])
    assert f"Not checked: the signatures of {WITNESS_NAME}." in "\n".join(by_log)
    assert "whether others see the same log" in "\n".join(by_log)
    assert "what the entry is about" in "\n".join(by_log)
    assert f"whether {ORIGIN} is the log of the association" in "\n".join(by_witness)


def test_proof_with_windows_line_endings_or_byte_order_mark_is_accepted() -> None:
    text = a_proof().replace("\n", "\r\n")
    for saved in (
        text.encode(),
        BOM_UTF8 + text.encode(),
        text[:-2].encode(),
    ):
        assert is_proof(saved)
        assert run(saved, BOTH, ORIGINAL, NAME)[0]


def test_proof_in_utf16_is_refused_for_its_encoding() -> None:
    saved = a_proof().encode("utf-16")

    is_valid, lines = run(saved, BOTH)

    assert is_proof(saved)
    assert not is_valid
    assert "not in UTF-8" in "\n".join(lines)


def test_a_change_of_any_character_is_detected() -> None:
    proof = a_proof()
    for place, character in enumerate(proof.rstrip("\n")):
        for other in {"A", "0", "\n", " ", "\x0b", "é"} - {character}:
            changed = proof[:place] + other + proof[place + 1 :]
            assert not run(changed.encode(), BOTH)[0], changed


def test_a_proof_without_one_of_its_lines_is_refused() -> None:
    lines = a_proof().splitlines(keepends=True)
    for place in range(len(lines)):
        assert not run("".join(lines[:place] + lines[place + 1 :]).encode(), BOTH)[0]
    for place, _ in enumerate(pairwise(lines)):
        swapped = [*lines[:place], lines[place + 1], lines[place], *lines[place + 2 :]]
        if place != len(lines) - 2:  # the signatures may come in any order
            assert not run("".join(swapped).encode(), BOTH)[0]


@pytest.mark.parametrize(
    ("old", "new", "error"),
    [
        ("index 0", "index 2", "entry 2 is not among the first 2"),
        ("index 0", "index 1", "the entry is not in the log"),
        ("index 0", "index 00", "'00' is no number"),
        ("extra ", "extra !", "the entry is not in base64"),
        ("extra ", "extra QUFB", "its entry is no name"),
        ("\n2\n", "\n3\n", "hashes are missing"),
        ("\n2\n", "\n1\n", "it has too many hashes"),
        ("— ", "鈥? ", "Save the proof with `curl -o`"),
        (ORIGIN, "log.example/v1\t", "there is a control character"),
        ("@v1", "@v12", "its lines are in another order"),
    ],
)
def test_report_explains_how_the_proof_is_corrupted(old: str, new: str, error: str) -> None:
    is_proved, lines = run(a_proof().replace(old, new, 1).encode(), BOTH)
    assert not is_proved
    assert error in lines[0]


def test_a_forged_signature_and_an_absurd_time_are_refused() -> None:
    text = a_proof().partition("\n\n")[2].rpartition("\n\n")[0] + "\n"
    for wrong in (A_WITNESS.line("other\n"), A_WITNESS.line(text, at=2**64 - 1)):
        proof = a_proof().replace(A_WITNESS.line(text), wrong)
        assert "the signature of witness.example is wrong" in run(proof.encode(), BOTH)[1][0]


def test_mismatched_original_file_or_entry_name_is_rejected() -> None:
    assert "another file" in run(a_proof().encode(), BOTH, ORIGINAL + b"\n")[1][0]
    assert "not about notice/ntc_2" in run(a_proof().encode(), BOTH, ORIGINAL, "notice/ntc_2")[1][0]
    assert run(a_proof("register/17").encode(), BOTH, ORIGINAL, "register/17")[0]


@pytest.mark.parametrize("key", ["", "x", "a+b", KNOWN_KEY[:-1], KNOWN_KEY.replace("c7", "c8")])
def test_a_damaged_key_is_refused(key: str) -> None:
    is_proved, lines = run(a_proof().encode(), [*BOTH, key])
    assert not is_proved
    assert "key" in lines[0]


def test_command_distinguishes_log_proofs_from_ballot_records(tmp_path: Path) -> None:
    proof, original, ballot = (tmp_path / name for name in ("proof", "original", "ballot"))
    proof.write_text(a_proof())
    original.write_bytes(ORIGINAL)
    ballot.write_text("{}")
    keys = [part for key in BOTH for part in ("--key", key)]

    def status(*arguments: object) -> int:
        return CliRunner().invoke(app, ["verify", *map(str, arguments)]).exit_code

    assert status(proof, *keys, "--original", original, "--name", NAME) == 0
    assert status(proof) == 1
    assert status(proof, "--seal", "0") == 2
    assert status(ballot, *keys) == 2
    assert status(ballot) == 1
