"""Circulars and their replies, and the inbox."""

from fastapi import APIRouter

from services.portal.views.circulars import (
    acknowledgements,
    circulars,
    drafting,
    emails,
    forwarding,
    inbox,
    notices,
)

ROUTERS: list[APIRouter] = [
    drafting.router,
    emails.router,
    forwarding.router,
    circulars.router,
    notices.router,
    acknowledgements.router,
    inbox.router,
]
