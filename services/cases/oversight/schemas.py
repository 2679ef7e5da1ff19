"""Request and response models for oversight reports.

Keys and digests are hex-encoded. Encrypted (sealed) bytes are base64-encoded.
"""

import base64
import re
from datetime import datetime
from typing import Annotated, Any, Self

from pydantic import BeforeValidator, Field, StringConstraints, model_validator
from pydantic_core import PydanticCustomError

from services.cases.encryption import SealedReport
from shared.http.bodies.reading import LARGE_BODY_BYTES
from shared.http.responses.views import View, request_example
from shared.http.strict import PROSE_LENGTH, Body, ProseToSeal, SingleLine
from shared.kernel.credit_code import normalize_code
from shared.kernel.ids import id_pattern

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


def _normalize_code(typed: object) -> object:
    """Normalize a reporter's code as typed to the form in which it was issued.

    Input that is not a valid code is returned unchanged, so that validation rejects it.
    """
    if not isinstance(typed, str) or len(typed) > PROSE_LENGTH:
        return typed
    code = normalize_code(typed).translate(_LOOK_ALIKES)
    return code if re.fullmatch(_CODE, code) else typed


class AttachmentIn(Body):
    """A file attached to an oversight report."""

    name: SingleLine
    content: Base64


class FileOversightReport(Body):
    """A complaint about the association, either as plain text or already encrypted.

    Send either `text`, optionally with `member` and `attachments`, or only `sealed`, `thread` and `reply_key`. To
    follow up on an earlier report, add its `code`, or use the same `thread` and `reply_key`.
    """

    model_config = request_example({"text": "秘书处未回避。The secretariat did not recuse itself."})

    text: ProseToSeal = Field(default_factory=str)
    member: Annotated[
        SingleLine, Field(description="The name of your organization (optional).")
    ] = Field(default_factory=str)
    attachments: list[AttachmentIn] = Field(default_factory=list, max_length=20)
    code: Annotated[
        str,
        StringConstraints(pattern=f"^({_CODE})?$"),
        BeforeValidator(_normalize_code),
        Field(description="The code of your earlier report, if this message follows up on it."),
    ] = Field(default_factory=str)
    new_code: Annotated[
        str,
        StringConstraints(pattern=f"^({_CODE})?$"),
        Field(
            description="A new random code, which makes a retry safe: only one message is filed with it. Unless you send `code`, it becomes the code of the report."
        ),
    ] = Field(default_factory=str)
    sealed: Annotated[
        Base64,
        Field(description="The HPKE message: the encapsulated key, followed by the ciphertext."),
    ] = Field(default_factory=str)
    thread: Hex = Field(default_factory=str)
    reply_key: Annotated[
        Hex,
        Field(
            description="Your public X25519 key, which the authority uses to encrypt its answers."
        ),
    ] = Field(default_factory=str)

    @model_validator(mode="after")
    def _check_form(self) -> Self:
        fields = self.model_fields_set
        is_encrypted = fields == _SEALED_BY_CLIENT
        is_plain_text = "text" in fields and fields.isdisjoint(_SEALED_BY_CLIENT)
        if not (is_encrypted or is_plain_text):
            raise PydanticCustomError("two_forms", "Send either plain text or an encrypted report")
        return self

    def content(self) -> SealedReport | dict[str, Any]:
        """Return the report as encrypted by its author, or the plaintext content that the service must encrypt."""
        if self.text:
            return self.model_dump(exclude={*_SEALED_BY_CLIENT, "code", "new_code"})
        sealed = base64.b64decode(self.sealed)
        reply_key = bytes.fromhex(self.reply_key)
        return SealedReport(sealed, self.thread, reply_key)


class FollowUp(Body):
    """A request for the authority's answers, with the code that you received when you filed the oversight report.

    Letter case, full-width or half-width forms, spaces and hyphens in the code make no difference.
    """

    model_config = request_example({"code": "A" * 28})

    code: Annotated[str, StringConstraints(pattern=f"^{_CODE}$"), BeforeValidator(_normalize_code)]


class AnswerOversightReport(Body):
    """The supervising authority's answer to an oversight report, encrypted with `gongyue oversight answer`."""

    model_config = request_example(
        {
            "sealed": "5apcH3FOfjZmMj9xo8nKc4p4MOTVVetoerGTWuc3d3tM0p219/c8X/4D1p1FMF0vDx2hJTDZe6ZAOja59mSG"
        }
    )

    sealed: Base64
    report_id: Annotated[
        str | None,
        Field(
            pattern=id_pattern("ovs"),
            description="The report for which the answer was encrypted. The answer is refused under any other report.",
        ),
    ] = None


class OversightKeysOut(View):
    """The public keys for encrypting oversight reports and verifying their receipts."""

    authority_key: Annotated[
        str, Field(description="The supervising authority's X25519 key, used to encrypt reports.")
    ]
    receipt_key: Annotated[str, Field(description="The Ed25519 key that verifies receipts.")]
    former_receipt_keys: Annotated[
        list[str], Field(description="Previous keys, which verify earlier receipts. Newest first.")
    ]


class ReceiptOut(View):
    """Proof that an oversight report was delivered. `signature` is the signature of the text
    `gongyue oversight {sha256} {hour}`.
    """

    sha256: Annotated[str, Field(description="The SHA-256 hash of the encrypted report.")]
    hour: str
    signature: str


class FiledOut(View):
    """The secret code and the receipt for a newly filed oversight report. They are shown only once.

    Both prove that the report is yours. Show the receipt only to the authority, and never share the code.
    """

    code: Annotated[
        str | None,
        Field(description="The code for reading the answers. Null if you already have one."),
    ]
    receipt: ReceiptOut
    is_repeated: Annotated[
        bool,
        Field(
            description="Whether a message had already been filed with this `new_code`. If so, nothing was stored, and the receipt is the first message's."
        ),
    ] = False


class OversightReportOut(View):
    """An encrypted oversight report. To decrypt a page of reports, save it and run `gongyue oversight open`."""

    id: str
    hour: datetime
    thread: Annotated[
        str,
        Field(
            description="The thread id, which is shared by all messages of one reporter. The tools show its first eight characters."
        ),
    ]
    reply_key: str
    sealed: str
    is_answered: Annotated[
        bool, Field(description="Whether the authority has answered the report.")
    ]

    @classmethod
    def of(cls, row: Any) -> OversightReportOut:
        sealed = base64.b64encode(row.sealed).decode()
        return cls.from_row(row, reply_key=row.reply_key.hex(), sealed=sealed)


class AnswerOut(View):
    """The supervising authority's decrypted answer to an oversight report."""

    hour: datetime
    text: Annotated[
        str | None,
        Field(description="The text of the answer, or null if it was not encrypted for this code."),
    ]
