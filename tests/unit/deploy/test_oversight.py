"""``gongyue oversight``: the supervising authority's tool for reading and answering reports (Art. 24)."""

import base64
import json
import subprocess
import sys
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest
from typer.testing import CliRunner

import deploy.oversight
from deploy.cli import app
from services.cases.encryption import Sealer, new_code, thread_of

HOUR = datetime(2026, 12, 17, 8, tzinfo=UTC)
HOSTILE = {"name": "../../etc/纪要.txt", "content": base64.b64encode(b"minutes").decode()}


def gongyue(*arguments: str, status: int = 0) -> str:
    """Run ``gongyue oversight``. Returns what it prints."""
    done = CliRunner().invoke(app, ["oversight", *arguments])
    assert done.exit_code == status, done.output
    return done.output


@pytest.fixture
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The authority's working folder."""
    monkeypatch.chdir(tmp_path)
    return tmp_path


def set_up_sealer(folder: Path) -> Sealer:
    """Generate the authority's key pair, and return the association's ``Sealer`` for its public key."""
    name, _, public_key = gongyue("keys", "authority.pem").strip().partition("=")
    assert name == "CASES_AUTHORITY_KEY"
    assert (folder / "authority.pem").stat().st_mode & 0o777 == 0o600
    return Sealer(public_key, "")


def save_reports(folder: Path, sealer: Sealer, code: str, *contents: dict[str, Any]) -> None:
    """Write ``reports.json`` as the authority saves it from the API."""
    items = []
    for number, content in enumerate(contents):
        report = sealer.seal(content, code)
        sealed = base64.b64encode(report.sealed).decode()
        items.append({"id": f"ovs_{number}", "hour": "2026-12-17T08:00:00Z", "sealed": sealed})
        items[-1] |= {"reply_key": report.reply_key.hex(), "thread": report.thread}
    (folder / "reports.json").write_text(json.dumps({"items": items}))


def test_the_authority_opens_and_answers_reports(folder: Path) -> None:
    sealer, code = set_up_sealer(folder), new_code()
    first = {"text": "未回避\x1b[2J", "member": "甲公司", "attachments": [HOSTILE]}
    save_reports(folder, sealer, code, first, {"complaint": "another form"})
    opened = gongyue("open", "reports.json", "--key", "authority.pem")
    assert "甲公司: 未回避\ufffd[2J" in opened
    assert '{"complaint": "another form"}' in opened
    (saved,) = folder.glob("ovs_0-1-*")
    assert saved.read_bytes() == b"minutes"

    (folder / "answer.txt").write_text("已受理", "utf-8")
    body = gongyue("answer", "reports.json", "ovs_0", "answer.txt", "--key", "authority.pem")
    assert sealer.open_answer(base64.b64decode(json.loads(body)["sealed"]), code) == "已受理"


def test_an_answer_has_the_id_of_its_report(folder: Path) -> None:
    save_reports(folder, set_up_sealer(folder), new_code(), {"text": "one"}, {"text": "two"})
    (folder / "answer.txt").write_text("已受理", "utf-8")

    body = gongyue("answer", "reports.json", "ovs_1", "answer.txt")

    assert json.loads(body)["report_id"] == "ovs_1"


def test_a_report_and_its_addition_show_the_same_label(folder: Path) -> None:
    code = new_code()
    save_reports(folder, set_up_sealer(folder), code, {"text": "one"}, {"text": "two"})

    assert gongyue("open", "reports.json").count(f"thread {thread_of(code)[:8].upper()}") == 2


def test_answer_file_must_be_utf8_and_may_have_a_bom(folder: Path) -> None:
    sealer, code = set_up_sealer(folder), new_code()
    save_reports(folder, sealer, code, {"text": "one"})
    command = ("answer", "reports.json", "ovs_0", "answer.txt", "--key", "authority.pem")
    for encoding in ("utf-8", "utf-8-sig"):
        (folder / "answer.txt").write_text("已受理", encoding)
        sealed = base64.b64decode(json.loads(gongyue(*command))["sealed"])
        assert sealer.open_answer(sealed, code) == "已受理"
    for encoding in ("utf-16", "gbk"):
        (folder / "answer.txt").write_text("已受理", encoding)
        assert "not in UTF-8" in gongyue(*command, status=2)


def test_reports_for_another_key_are_skipped(folder: Path) -> None:
    save_reports(folder, set_up_sealer(folder), new_code(), {"text": "one"}, {"text": "two"})
    gongyue("keys", "other.pem")
    opened = gongyue("open", "reports.json", "--key", "other.pem")
    assert opened.count("encrypted for another key") == 2


def test_a_forged_receipt_is_detected(folder: Path) -> None:
    sealer = Sealer("", "")
    receipt = sealer.receipt(b"sealed", HOUR)
    (folder / "receipt.json").write_text(json.dumps(receipt))
    (key,), (other,) = sealer.receipt_keys, Sealer("", "").receipt_keys
    assert "is genuine" in gongyue("receipt", "receipt.json", key)
    assert "is genuine" in gongyue("receipt", "receipt.json", other, key)
    assert "NOT genuine" in gongyue("receipt", "receipt.json", other, status=2)
    (folder / "receipt.json").write_text(json.dumps({**receipt, "hour": "2026-12-17T09:00:00Z"}))
    assert "NOT genuine" in gongyue("receipt", "receipt.json", other, key, status=2)
    assert "wrong arguments" in gongyue("receipt", "receipt.json", status=2)


def test_an_existing_key_is_not_overwritten(folder: Path) -> None:
    gongyue("keys", "authority.pem")
    key = (folder / "authority.pem").read_bytes()
    gongyue("keys", "authority.pem", status=2)
    assert (folder / "authority.pem").read_bytes() == key


def test_oversight_script_runs_standalone(folder: Path) -> None:
    """The authority can copy it to a machine that has only Python and ``cryptography``."""
    (folder / "oversight.py").write_bytes(Path(deploy.oversight.__file__).read_bytes())
    command = [sys.executable, "-I", "oversight.py", "keys", "authority.pem"]
    assert subprocess.run(command, check=True, capture_output=True).stdout.startswith(b"CASES_")
