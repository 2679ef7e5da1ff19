"""Members' questions and requests to the association."""

from fastapi import APIRouter

from services.portal.views.petitions import petitions

ROUTERS: list[APIRouter] = [petitions.router]
