"""Applications, imported member lists, access codes and personal data."""

from fastapi import APIRouter

from services.portal.views.joining import (
    application_actions,
    applications,
    claim_codes,
    imports,
    mandates,
    personal_data,
)

ROUTERS: list[APIRouter] = [
    mandates.router,
    application_actions.router,
    applications.router,
    imports.router,
    claim_codes.router,
    personal_data.router,
]
