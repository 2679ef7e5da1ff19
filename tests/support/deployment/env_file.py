"""Generates the ``.env`` file of the Compose setup."""

import subprocess
from pathlib import Path

from tests.architecture.source_code import ROOT

OPERATOR_SETTINGS = """\
GONGYUE_PUBLIC_URL=https://gongyue.association.cn
GONGYUE_OFFICERS='li@association.cn secretary'
NOTIFICATIONS_SMTP_URL=smtp://mail.association.cn
NOTIFICATIONS_MAIL_FROM=office@association.cn
CASES_AUTHORITY_KEY=5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f5f
"""


def make_env(file: Path, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Run ``make-env`` for the settings in ``file``."""
    command = ["sh", str(ROOT / "deploy" / "docker" / "make-env"), *arguments]
    return subprocess.run(
        command, env={"ENV_FILE": str(file)}, capture_output=True, text=True, check=False
    )
