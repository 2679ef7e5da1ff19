"""Request bodies and responses for oversight reports.

Keys and digests are hexadecimal digits. Sealed (encrypted) bytes are base64.
"""

import base64
import re
from datetime import datetime
from typing import Annotated, Any, Self

from pydantic import BeforeValidator, Field, StringConstraints, model_validator
from pydantic_core import PydanticCustomError

from services.cases.sealing import SealedReport
from shared.http.bodies import LARGE_BODY_BYTES
from shared.http.strict import PROSE_LENGTH, Body, Line, ProseToSeal
from shared.http.views import View, sent
from shared.kernel.credit_code import normalised

Base64 = Annotated[
    str,
    StringConstraints(
        pattern=r"^([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$",
        max_length=LARGE_BODY_BYTES,
    ),
]
Hex = Annotated[str, StringConstraints(pattern="^[0-9a-f]{64}$")]

_SEALED_BY_CLIENT = {"sealed", "thread", "reply_key"}

_CODE = "[A-Z2-7]{28}"
_LOOK_ALIKES = str.maketrans("018", "OIB")


def _as_issued(typed: object) -> object:
    """A code in the form in which it was issued, from any spelling. What is no code stays as it is, and is refused."""
    if not isinstance(typed, str) or len(typed) > PROSE_LENGTH:
        return typed
    code = normalised(typed).translate(_LOOK_ALIKES)
    return code if re.fullmatch(_CODE, code) else typed


class AttachmentIn(Body):
    """A file that belongs to the report."""

    name: Line
    content: Base64


class FileOversightReport(Body):
    """Send either `text`, optionally with `member` and `attachments`, or only `sealed`, `thread` and `reply_key`.

    To write again about the same matter, add the `code`, or use the same `thread` and `reply_key`.
    """

    model_config = sent({"text": "秘书处未回避。The secretariat did not recuse itself."})

    text: ProseToSeal = Field(default_factory=str)
    member: Annotated[Line, Field(description="The name of your unit, optional.")] = Field(
        default_factory=str
    )
    attachments: list[AttachmentIn] = Field(default_factory=list, max_length=20)
    code: Annotated[
        str,
        StringConstraints(pattern=f"^({_CODE})?$"),
        BeforeValidator(_as_issued),
        Field(description="To write again, the code of your earlier report."),
    ] = Field(default_factory=str)
    sealed: Annotated[
        Base64, Field(description="HPKE message: encapsulated key, then ciphertext.")
    ] = Field(default_factory=str)
    thread: Hex = Field(default_factory=str)
    reply_key: Annotated[
        Hex, Field(description="Your public X25519 key, which encrypts answers.")
    ] = Field(default_factory=str)

    @model_validator(mode="after")
    def _check_form(self) -> Self:
        given = self.model_fields_set
        if given != _SEALED_BY_CLIENT and (given & _SEALED_BY_CLIENT or "text" not in given):
            raise PydanticCustomError("two_forms", "Send either a text or a sealed report")
        return self

    def content(self) -> SealedReport | dict[str, Any]:
        """The report as its author sealed it, or the content that the service must seal."""
        if self.text:
            return self.model_dump(exclude={*_SEALED_BY_CLIENT, "code"})
        sealed, reply_key = base64.b64decode(self.sealed), bytes.fromhex(self.reply_key)
        return SealedReport(sealed, self.thread, reply_key)


class FollowUp(Body):
    """The code that you received when you filed the report. Case, width, spaces and hyphens do not matter."""

    model_config = sent({"code": "A" * 28})

    code: Annotated[str, StringConstraints(pattern=f"^{_CODE}$"), BeforeValidator(_as_issued)]


class AnswerOversightReport(Body):
    """An answer, sealed with `gongyue oversight answer`."""

    sealed: Base64


class OversightKeysOut(View):
    """Public keys."""

    authority_key: Annotated[str, Field(description="X25519. It encrypts reports.")]
    receipt_key: Annotated[str, Field(description="Ed25519. It verifies receipts.")]
    former_receipt_keys: Annotated[
        list[str], Field(description="They verify earlier receipts, the latest key first.")
    ]


class ReceiptOut(View):
    """Proof of delivery. `signature` signs the text `gongyue oversight {sha256} {hour}`."""

    sha256: Annotated[str, Field(description="The SHA-256 of the sealed bytes.")]
    hour: str
    signature: str


class FiledOut(View):
    """The code and the receipt are shown only once.

    Both prove that the report is yours. Show the receipt only to the authority, and the code to no one.
    """

    code: Annotated[str | None, Field(description="Null if you have one already.")]
    receipt: ReceiptOut


class OversightReportOut(View):
    """A sealed report. To decrypt a page of reports, save it and run `gongyue oversight open`."""

    id: str
    hour: datetime
    thread: Annotated[str, Field(description="The same for all messages of one reporter.")]
    reply_key: str
    sealed: str
    is_answered: Annotated[bool, Field(description="True if the authority has answered it.")]

    @classmethod
    def of(cls, row: Any) -> "OversightReportOut":
        """The response for a row."""
        sealed = base64.b64encode(row.sealed).decode()
        return cls.from_row(row, reply_key=row.reply_key.hex(), sealed=sealed)


class AnswerOut(View):
    """An answer of the authority."""

    hour: datetime
    text: Annotated[str | None, Field(description="Null if it was not sealed for this code.")]
