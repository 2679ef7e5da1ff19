"""The form field for the office's own document number (文号)."""

from collections.abc import Awaitable, Callable

from services.portal.client.endpoints import Optionals
from services.portal.client.models import NextNumber
from services.portal.web.fields import TextField
from services.portal.web.i18n import _l
from services.portal.web.page import Page

_LABEL = _l("Document number")


def circular_number_field() -> TextField:
    hint = _l(
        "Your office’s own number, such as YIA/2027/1. It cannot be changed once the circular is sent."
    )
    return TextField(_LABEL, hint, required=False)


def case_number_field() -> TextField:
    hint = _l(
        "Your office’s own number, such as YIA-CASE/2027/1. It cannot be changed later. Use this prefix only for "
        "letters in cases, so that gaps in other numbers do not reveal them."
    )
    return TextField(_LABEL, hint, required=False)


def result_number_field() -> TextField:
    hint = _l(
        "Your office’s own number, such as YIA-RESULT/2027/1. It cannot be changed later. All members see it, so do "
        "not use the prefix of the letters in cases: gaps would reveal confidential ones."
    )
    return TextField(_LABEL, hint, required=False)


def promulgation_number_field() -> TextField:
    hint = _l(
        "Your office’s own number for the announcement, such as YIA-NOTICE/2027/1. It cannot be changed later."
    )
    return TextField(_LABEL, hint, required=False)


async def suggested(page: Page, read: Callable[[], Awaitable[NextNumber]]) -> str | None:
    """Return the next number for a form that has not been submitted. An external decision-maker gets none."""
    found = await Optionals()(read()) if page.formdata is None else None
    return found.document_number if found else None
