"""Response model for uploaded documents."""

from datetime import datetime
from typing import Annotated, Literal

from pydantic import Field

from services.cases.docket.schemas.views import DIGEST, LONG_AGO, URL
from shared.http.responses.views import View, response_example


class DocumentOut(View):
    """An uploaded document. It is deleted after a day unless it is attached to a docket entry."""

    model_config = response_example(
        {
            "id": "doc_019a0c5f3b7e7c4d8a21f0e5d6c7b8d1",
            "object": "document",
            "url": f"{URL}/documents/doc_019a0c5f3b7e7c4d8a21f0e5d6c7b8d1",
            "sha256": DIGEST,
            "size": 48213,
            "media_type": "application/pdf",
            "existing": False,
            "created_at": LONG_AGO,
            "erased_at": None,
            "erased_because": None,
            "erasure_waits_until": None,
        }
    )

    id: str
    object: Literal["document"] = "document"
    url: str
    sha256: str
    size: int
    media_type: str
    existing: bool
    created_at: datetime
    erased_at: datetime | None
    erased_because: str | None
    erasure_waits_until: Annotated[
        datetime | None,
        Field(
            description="The deadline for a second officer to approve a pending erasure request. Null if there is no such request."
        ),
    ]
