"""The description of a document. All its texts are plain text, and already translated."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date

from shared.kernel.letter_text import DocumentBlock, Paragraph

_OTHER_TITLE = "《[^《》]{,18}》|〈[^〈〉]{,18}〉"
"""A title within a title, if it fits on one line."""


@dataclass(frozen=True)
class IssuerSignature:
    """The association, and the date of the document as it is written below the association's name."""

    name: str
    date: str


@dataclass(frozen=True)
class Document:
    """One document as it was issued. It starts on a new page.

    Attributes:
        title: The title.
        day: The date of the document, for the properties of a Word file.
        body: The paragraphs and tables. A signed document ends with a paragraph, which stays with the signature.
        unbroken: The names that should not be split between lines, if the title has them.
        address: The postal address of one recipient.
        label: The line that marks the document as an attachment of the one before it.
        letterhead: The red heading of an official document (红头).
        heading: The black line above the title of a document without a letterhead.
        number: The document number, or else another reference.
        enclosures: The list of attachments.
        issuer: The signature of the association.
        signers: For each party that signs by hand, the labels of its lines.
        note: A remark in brackets below the signature (附注).
        imprint: The left and the right text of the closing line (版记).
    """

    title: str
    day: date
    body: Sequence[DocumentBlock]
    unbroken: Sequence[str] = ()
    address: Sequence[str] = ()
    label: str = ""
    letterhead: str = ""
    heading: str = ""
    number: str = ""
    enclosures: Sequence[Paragraph] = ()
    issuer: IssuerSignature | None = None
    signers: Sequence[Sequence[str]] = ()
    note: str = ""
    imprint: tuple[str, str] | None = None

    @property
    def title_parts(self) -> list[str]:
        """The title, split where a line should break: around known names, and around other titles in 《》."""
        names = sorted(filter(None, self.unbroken), key=len, reverse=True)
        unbroken_pattern = "|".join([_OTHER_TITLE, *(f"《?{re.escape(name)}" for name in names)])
        return list(filter(None, re.split(f"({unbroken_pattern})", self.title)))


@dataclass(frozen=True)
class Annotations:
    """What is printed with a document, apart from its text.

    Attributes:
        remark: A line in the top corner, such as “Draft”.
        heading: The heading of the notes.
        notes: The dated notes on what has happened since the issue.
        are_above_body: Whether the notes follow the title instead of the signature, so that no reader misses them.
    """

    remark: str = ""
    heading: str = ""
    notes: Sequence[str] = ()
    are_above_body: bool = False


@dataclass(frozen=True)
class Paper:
    document: Document
    annotations: Annotations = Annotations()
