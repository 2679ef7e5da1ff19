"""The ``/v1/<service>-personal-data`` route: the personal data that a service stores on the caller (PIPL, Art. 45)."""

from collections.abc import Awaitable, Callable, Mapping, Sequence
from datetime import date
from typing import Annotated, Literal

from fastapi import APIRouter, Depends
from pydantic import Field

from shared.db.transaction import Reader
from shared.http.access.rules import SIGNED_IN
from shared.http.context import RequestContext
from shared.http.responses.views import MEMBER_ID, URL, View, response_example
from shared.http.route import ServiceRoute
from shared.kernel.actor import Subject
from shared.kernel.personal import (
    RETENTION_EXPLANATIONS,
    KeptBecause,
    PersonalDataFinding,
    PlaceKind,
)

PersonalDataFinder = Callable[
    [Reader, Subject | None, str | None], Awaitable[Sequence[PersonalDataFinding]]
]
"""A function that finds the personal data stored for an account or an e-mail address."""


class PlaceOut(View):
    """The personal data stored in one record, with the reason and period for retaining it."""

    place: PlaceKind
    about_url: str | None
    legal_name_zh: str | None
    legal_name_en: str | None
    data: Mapping[str, str]
    kept_because: Annotated[
        KeptBecause | None,
        Field(description="Why the data is retained. Null if the record does not require it."),
    ]
    kept_until: Annotated[
        date | None,
        Field(description="The end of the retention period. Null if it depends on a future event."),
    ]
    explanation: Annotated[
        Mapping[str, str] | None,
        Field(description="Why and for how long the data is retained, keyed by language."),
    ]
    fields: Annotated[
        Sequence[str],
        Field(
            description="For the place `contact`: which of `contact_person`, `contact_email` and `contact_phone` are meant. It stays when an answer's `data` is emptied."
        ),
    ] = ()

    @classmethod
    def of(cls, finding: PersonalDataFinding, url: str) -> PlaceOut:
        """Build the response model from a ``PersonalDataFinding``. ``url`` is the public base URL."""
        explanation = RETENTION_EXPLANATIONS[finding.kept_because] if finding.kept_because else None
        return cls(
            place=finding.kind,
            about_url=finding.path and f"{url}/v1/{finding.path}",
            legal_name_zh=finding.unit_zh,
            legal_name_en=finding.unit_en,
            data=finding.values,
            kept_because=finding.kept_because,
            kept_until=finding.kept_until,
            explanation={"zh": explanation.zh, "en": explanation.en} if explanation else None,
            fields=finding.fields,
        )


class PersonalDataOut(View):
    """The personal data that one service stores about you."""

    model_config = response_example(
        {
            "object": "personal_data",
            "places": [
                {
                    "place": "mandate",
                    "about_url": f"{URL}/members/{MEMBER_ID}",
                    "legal_name_zh": "北京示例网络科技有限公司",
                    "legal_name_en": "Beijing Example Network Technology Co., Ltd.",
                    "data": {"name": "李敏"},
                    "kept_because": None,
                    "kept_until": None,
                    "explanation": None,
                    "fields": [],
                }
            ],
        }
    )

    object: Literal["personal_data"] = "personal_data"
    places: list[PlaceOut]


def personal_router(service: str, find: PersonalDataFinder) -> APIRouter:
    """Build the route that returns the personal data that ``service`` stores about the caller."""
    router = APIRouter(
        prefix=f"/v1/{service}-personal-data", tags=["Personal data"], route_class=ServiceRoute
    )

    @router.get(
        "",
        name=f"read_{service}_personal_data",
        summary="Get the personal data stored about you",
        dependencies=[Depends(SIGNED_IN)],
    )
    async def read_own(
        ctx: Annotated[RequestContext, Depends(RequestContext.of_request)],
    ) -> PersonalDataOut:
        """Returns all personal data stored for your account, and for your e-mail address if you sign in by e-mail.
        Free-text fields are not searched.
        """
        subject = ctx.own_subject
        findings = await find(ctx.db, subject, ctx.issuer.email_of(subject))
        return ctx.no_store(
            PersonalDataOut(places=[PlaceOut.of(finding, ctx.url) for finding in findings])
        )

    return router
