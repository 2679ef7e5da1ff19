"""The text of the convention, its interpretations, rules and founding, and public holidays."""

from fastapi import APIRouter

from services.portal.views.convention import (
    days_off,
    founding,
    imports,
    interpretations,
    rulebook,
    text,
)

ROUTERS: list[APIRouter] = [
    text.router,
    imports.router,
    interpretations.router,
    rulebook.router,
    founding.router,
    days_off.router,
]
