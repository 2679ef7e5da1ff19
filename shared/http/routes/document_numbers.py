"""The ``next-document-number`` routes, and the fields with which requests and responses carry a document number."""

from typing import Annotated, Literal

from fastapi import APIRouter, Depends, Query
from pydantic import Field, StringConstraints

from shared.http.access.rules import Access
from shared.http.dependencies import CurrentReader
from shared.http.responses.views import View, response_example
from shared.http.route import ServiceRoute
from shared.http.strict import PastedLine
from shared.kernel.document_numbers import (
    MAX_DOCUMENT_NUMBER_LENGTH,
    DocumentNumberIncomplete,
    DocumentNumberTaken,
    Series,
)
from shared.stores.document_numbers import next_number

NUMBER_ERRORS = (DocumentNumberIncomplete, DocumentNumberTaken)

DocumentNumberIn = Annotated[
    Annotated[PastedLine, StringConstraints(max_length=MAX_DOCUMENT_NUMBER_LENGTH)] | None,
    Field(
        description="The office's own number for this document (文号), such as `云互协〔2027〕3号`. It must be unused, and cannot be changed once the document is issued."
    ),
]
DocumentNumberOut = Annotated[
    str | None,
    Field(description="The office's own number for this document (文号), if it has one."),
]
DocumentNumberQuery = Annotated[
    PastedLine | None,
    Query(
        description="Only items with a document whose number (文号) contains this text. Brackets and spaces are ignored."
    ),
]

_DOCUMENTS = {
    Series.CIRCULARS: "a circular",
    Series.CASES: "a notice of investigation or a decision",
    Series.RESULTS: "a case result",
    Series.PROMULGATIONS: "the promulgation of an amendment",
}


class NextNumberOut(View):
    """A suggested document number (文号)."""

    model_config = response_example(
        {"object": "next_document_number", "document_number": "云互协〔2027〕4号"}
    )

    object: Literal["next_document_number"] = "next_document_number"
    document_number: Annotated[
        str | None,
        Field(
            description="Null until a first document of this kind has a number, and in a new year if the last number may contain a year that is shortened, in Chinese numerals or joined to its serial number."
        ),
    ]


def next_number_router(prefix: str, series: Series, access: Access, tag: str) -> APIRouter:
    """Build the route that suggests a number. List it before the router of ``prefix``, whose ids would match it."""
    router = APIRouter(prefix=prefix, tags=[tag], route_class=ServiceRoute)

    @router.get(
        "/next-document-number",
        name=f"suggest_number_for_{series}",
        summary=f"Suggest the document number for {_DOCUMENTS[series]}",
        dependencies=[Depends(access)],
    )
    async def suggest_number(
        db: CurrentReader,
        year: Annotated[
            int | None,
            Query(
                ge=1900, le=2199, description="The document's year. Defaults to the current one."
            ),
        ] = None,
    ) -> NextNumberOut:
        """Returns the next free number of the year, in the same form as the number that was entered last. The
        number is not reserved.
        """
        return NextNumberOut(document_number=await next_number(db, series, year))

    return router
