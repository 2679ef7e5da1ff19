"""Request and response models of the address at which an officer hears that something waits."""

from typing import Annotated, Any, Literal, Self

from pydantic import Field

from shared.http.strict import Body, Email
from shared.http.views import View, sent, shown


class WriteTo(Body):
    """The address of an officer."""

    model_config = sent({"email": "li@association.example"})

    email: Email


class OfficerEmailOut(View):
    """Where an officer gets an e-mail in the morning."""

    model_config = shown(
        {"object": "officer_email", "email": "li@association.example", "refusal": None}
    )

    object: Literal["officer_email"] = "officer_email"
    email: str | None
    refusal: Annotated[
        str | None,
        Field(description="What the mail server said about the latest e-mail, if it refused it."),
    ]

    @classmethod
    def of(cls, row: Any) -> Self:
        """Convert the row of an address. None: the officer gets no e-mail."""
        return cls(email=row and row.address, refusal=row and row.refusal)
