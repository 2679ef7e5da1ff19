"""Circulars and their replies, the inbox, and questions from members."""

from fastapi import APIRouter

from services.portal.views.circulars import circulars, drafting, inbox, notices, petitions

ROUTERS: list[APIRouter] = [
    drafting.router,
    circulars.router,
    notices.router,
    inbox.router,
    petitions.router,
]
