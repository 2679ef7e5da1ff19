"""The description of an e-mail, which ``shared.emails`` lays out."""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from shared.kernel.letter_text import DocumentBlock
from shared.kernel.text import Text


@dataclass(frozen=True, slots=True)
class EmailSection:
    """The title and the text of an e-mail in one language."""

    title: str
    blocks: Sequence[DocumentBlock]


@dataclass(frozen=True, slots=True, kw_only=True)
class EmailContent:
    """What an e-mail says to all its recipients.

    Attributes:
        sections: The Chinese section, followed by the English one if there is any.
        number: The document number.
        warning: A line above the title, such as the mark of a test.
        code: A one-time code, in large digits below the first title.
        request: The lines above the button, which say what to do by when.
        button: The label of the button, and the English line below it.
    """

    subject: str
    sections: Sequence[EmailSection]
    number: str | None = None
    warning: str = ""
    code: str = ""
    attachments: Sequence[str] = ()
    issued_on: date | None = None
    request: Sequence[str] = ()
    button: Text | None = None
