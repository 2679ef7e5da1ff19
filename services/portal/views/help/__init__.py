"""Help for staff and for members' representatives."""

from fastapi import APIRouter

from services.portal.views.help import chapters

ROUTERS: list[APIRouter] = [chapters.router]
