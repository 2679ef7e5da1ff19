"""Credentials, a certificate authority and a sample e-mail for mail servers that require a password."""

from pathlib import Path

import pytest

from tests.support.deployment.certificates import Authority, authority

SENDER = "notices@gongyue.example"
RECIPIENT = "a@unit.example"
EMAIL = f"To: {RECIPIENT}\r\nMessage-ID: <1@gongyue.example>\r\n\r\nx\r\n".encode()


@pytest.fixture
def trusted_ca(tmp_path: Path) -> Authority:
    return authority(tmp_path)


def with_password(url: str) -> str:
    """Add credentials to a mail server's URL, and replace its IP address with a host name that certificates can
    match.
    """
    return url.replace("//127.0.0.1", "//office:hunter2@localhost")
