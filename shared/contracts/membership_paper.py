"""Events that the membership service publishes about instruments of accession that are signed on paper."""

from datetime import date

from shared.contracts.base import Event


class PaperSubmitted(
    Event,
    type="membership.application.paper_submitted.v1",
    aggregate="application",
    about="application_id",
):
    """An applicant has uploaded or posted the signed instrument of accession.

    ``due_on`` is the registrars' deadline for recording it.
    """

    application_id: str
    legal_name_zh: str
    legal_name_en: str
    is_posted: bool
    due_on: date


class PaperDecided(
    Event,
    type="membership.application.paper_decided.v1",
    aggregate="application",
    about="application_id",
):
    """A registrar recorded a signed instrument of accession, or asked for another copy.

    There is one event for the contact address, and one for an applicant who signs in with another e-mail address.
    ``on`` is the first day of membership if ``is_recorded``, and otherwise the deadline for the new copy.
    """

    application_id: str
    email: str
    legal_name_zh: str
    legal_name_en: str
    is_recorded: bool
    on: date
