"""Request and response models for the address of an officer's morning e-mail about unread notices."""

from typing import Annotated, Any, Literal, Self

from pydantic import Field

from shared.http.responses.views import View, request_example, response_example
from shared.http.strict import Body, Email


class WriteTo(Body):
    """The address at which an officer wants to receive the morning e-mail about unread notices."""

    model_config = request_example({"email": "li@association.example"})

    email: Email


class OfficerEmailOut(View):
    """The address at which an officer receives a morning e-mail when there are new unread notices."""

    model_config = response_example(
        {"object": "officer_email", "email": "li@association.example", "refusal": None}
    )

    object: Literal["officer_email"] = "officer_email"
    email: str | None
    refusal: Annotated[
        str | None,
        Field(
            description="The mail server's response if it rejected the latest e-mail, otherwise null."
        ),
    ]

    @classmethod
    def of(cls, row: Any) -> Self:
        """Build the response from an officer's address row. ``row`` is None if the officer gets no morning e-mail."""
        if row is None:
            return cls(email=None, refusal=None)
        return cls(email=row.address, refusal=row.refusal)
