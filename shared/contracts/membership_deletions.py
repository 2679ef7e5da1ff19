"""Events that the membership service publishes about the deletion of personal data."""

from datetime import date

from pydantic import Field
from pydantic.json_schema import SkipJsonSchema

from shared.contracts.base import (
    Event,
    MemberId,
)


class DataDeleted(
    Event, type="membership.deletion.made.v1", aggregate="deletion", about="deletion_id"
):
    """Personal data was deleted, and consumers must delete their copies.

    The event contains only ids and may be repeated. ``former_contacts`` lists the members whose earlier contact
    addresses must be deleted. ``last_contacts`` lists the members whose last address must be deleted as well. The
    additional field ``returning_members`` lists the former members that the deleted applications were for.
    """

    deletion_id: str
    application_ids: list[str]
    representative_ids: list[str]
    former_contacts: list[MemberId]
    last_contacts: list[MemberId]
    returning_members: SkipJsonSchema[list[MemberId]] = Field(
        default_factory=list, exclude_if=lambda ids: not ids, description="omitted if empty"
    )


class DeletionRequested(
    Event,
    type="membership.deletion_request.submitted.v1",
    aggregate="deletion_request",
    about="request_id",
):
    """A person requested the deletion of their personal data. ``due_on`` is the deadline for responding."""

    request_id: str
    due_on: date


class DeletionAnswered(
    Event,
    type="membership.deletion_request.answered.v1",
    aggregate="deletion_request",
    about="request_id",
):
    """The registrars responded to a data deletion request that the person had submitted themselves.

    ``email`` is the person's sign-in address.
    """

    request_id: str
    email: str
