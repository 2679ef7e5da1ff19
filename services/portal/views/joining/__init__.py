"""Applications, imported member lists, access codes and personal data."""

from fastapi import APIRouter

from services.portal.views.joining import mandates

ROUTERS: list[APIRouter] = [mandates.router]
