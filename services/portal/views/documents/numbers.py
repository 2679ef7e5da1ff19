"""The form field for the office's own document number (文号)."""

from collections.abc import Awaitable, Callable
from typing import Any

from services.portal.client.endpoints import OptionalCalls
from services.portal.client.models import NextNumber
from services.portal.client.root import Client
from services.portal.web.fields import TextField
from services.portal.web.i18n import _, _l
from services.portal.web.page import Page
from shared.kernel.document_numbers import DocumentNumber, DocumentNumberIncomplete


class NumberField(TextField):
    """A document number. It cannot be changed later, so the form asks if its year is not that of the document.

    For a document with a later date, the view sets ``year`` and ``suggestion`` before it validates the form.
    """

    def __init__(self, hint: str, **options: Any) -> None:
        super().__init__(_l("Document number"), hint, required=False, **options)
        self.year: int | None = None
        self.suggestion: str | None = None
        self.asks_to_keep = False
        self.is_kept = False

    def process(self, formdata: Any, *args: Any, **kwargs: Any) -> None:
        super().process(formdata, *args, **kwargs)
        self.is_kept = (
            bool(formdata and self.data) and formdata.get(f"{self.name}:keep") == self.data
        )

    async def prepare(self, api: Client) -> None:
        """Reject a number from another year than the document's, unless the user has chosen to keep it."""
        try:
            number_year = DocumentNumber.parse(self.value).named_year
        except DocumentNumberIncomplete:  # the API explains this
            return
        if number_year is None:
            return

        document_year = self.year or (await api.public.register()).as_of.year
        if number_year == document_year:
            return

        self.asks_to_keep = True
        if not self.is_kept:
            message = _(
                "This number is of %(named)s, but the document is dated %(year)s.",
                named=number_year,
                year=document_year,
            )
            if self.suggestion:
                message = _(
                    "%(message)s The next number is %(number)s.",
                    message=message,
                    number=self.suggestion,
                )
            self.process_errors = [message]


def circular_number_field() -> NumberField:
    hint = _l(
        "Your office’s own number, such as YIA/2027/1. It cannot be changed once the circular is sent."
    )
    return NumberField(hint)


def case_number_field() -> NumberField:
    hint = _l(
        "Your office’s own number, such as YIA-CASE/2027/1. It cannot be changed later. Use this prefix only for "
        "letters in cases, so that gaps in other numbers do not reveal them."
    )
    return NumberField(hint)


def result_number_field() -> NumberField:
    hint = _l(
        "Your office’s own number, such as YIA-RESULT/2027/1. It cannot be changed later. All members see it, so do "
        "not use the prefix of the letters in cases: gaps would reveal confidential ones."
    )
    return NumberField(hint)


def promulgation_number_field() -> NumberField:
    hint = _l(
        "Your office’s own number for the announcement, such as YIA-NOTICE/2027/1. It cannot be changed later."
    )
    return NumberField(hint)


async def suggested_document_number(
    page: Page, read: Callable[[], Awaitable[NextNumber]]
) -> str | None:
    """Return the next number for a form that has not been submitted. An external decision-maker gets none."""
    next_number = await OptionalCalls()(read()) if page.formdata is None else None
    return next_number.document_number if next_number else None
