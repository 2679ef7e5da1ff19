"""The event of membership about a refusal that was put right."""

from shared.contracts.base import Event


class RefusalCorrected(
    Event,
    type="membership.application.corrected.v1",
    aggregate="application",
    about="application_id",
):
    """The reasons for refusing an application were corrected, or the refusal was taken back. ``email``: the address in the application."""

    application_id: str
    email: str
    legal_name_zh: str
    legal_name_en: str
    is_reopened: bool
