"""The association as people know it: its names, its seal and its office."""

from dataclasses import dataclass

from services.notifications.domain.errors import SealRefused

SEAL_KILOBYTES = 500
"""Each new visitor loads the seal, also on a phone."""

_FORMATS = {
    "image/png": (b"\x89PNG\r\n\x1a\n", b"IEND"),
    "image/jpeg": (b"\xff\xd8\xff", b"\xff\xd9"),
}
"""How a file begins, and the mark of its end. There is no SVG, because it can contain scripts."""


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


def media_type_of(seal: bytes) -> str:
    """The type of a picture by its bytes, because the name of a file can be wrong. Raises SealRefused."""
    for media_type, (beginning, end) in _FORMATS.items():
        if seal.startswith(beginning) and end in seal:
            return media_type
    raise SealRefused(reason="format", pointers=[""])


def check_seal(seal: bytes) -> None:
    """Raises SealRefused unless the picture is a small PNG or JPEG."""
    if len(seal) > SEAL_KILOBYTES * 1024:
        raise SealRefused(reason="size", pointers=[""])
    media_type_of(seal)
