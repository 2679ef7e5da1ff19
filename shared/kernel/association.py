"""The association as people know it, and as the sender of e-mail: of notices, and of codes to sign in."""

from dataclasses import dataclass
from email import policy
from email.header import Header
from email.utils import parseaddr
from typing import NamedTuple

WIDTH = 70
"""The longest part of a header that each program leaves as it is."""

ANY_SERVER = policy.SMTP.clone(cte_type="7bit")


@dataclass(frozen=True, slots=True)
class Association:
    """What the secretary has set. ``seal_sha256``: of the picture."""

    name_zh: str | None = None
    name_en: str | None = None
    office_address: str | None = None
    telephone: str | None = None
    icp_number: str | None = None
    seal_sha256: str | None = None

    @property
    def signature(self) -> list[str]:
        """The lines under an e-mail."""
        telephone = self.telephone and f"电话 Telephone: {self.telephone}"
        return list(filter(None, (self.name_zh, self.name_en, self.office_address, telephone)))

    def seal_url(self, public_url: str) -> str | None:
        """The address of the picture, at which there is never another one."""
        return self.seal_sha256 and f"{public_url}/v1/association/seals/{self.seal_sha256}"


class Sender(NamedTuple):
    """Who writes. ``mailbox``: as in the settings. ``public_url``: where mail programs find the seal."""

    mailbox: str
    association: Association = Association()
    public_url: str = ""


def from_header(sender: Sender) -> bytes:
    """The header ``From``. The association's name replaces that of the settings.

    It is always encoded (RFC 2047), so that no quote, comma or line break in it has a meaning.
    """
    if sender.association.name_zh is None:
        return ANY_SERVER.fold_binary("From", ANY_SERVER.header_factory("From", sender.mailbox))
    name = Header(" ".join(sender.association.name_zh.split()), "utf-8", WIDTH, "From")
    encoded = name.encode(linesep="\r\n")
    return f"From: {encoded}\r\n <{parseaddr(sender.mailbox)[1]}>\r\n".encode()


def signed(text: str, sender: Sender) -> str:
    """The plain ``text`` of an e-mail with the association's signature, if it has one."""
    lines = sender.association.signature
    return "\n".join([text, "-- ", *lines, ""]) if lines else text
