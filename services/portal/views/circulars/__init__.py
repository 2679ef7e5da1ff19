"""Circulars and their replies, and the inbox."""

from fastapi import APIRouter

from services.portal.views.circulars import circulars, drafting, inbox, notices

ROUTERS: list[APIRouter] = [
    drafting.router,
    circulars.router,
    notices.router,
    inbox.router,
]
