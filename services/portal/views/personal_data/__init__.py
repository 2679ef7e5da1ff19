"""A person's own data, and requests to delete it."""

from fastapi import APIRouter

from services.portal.views.personal_data import personal_data

ROUTERS: list[APIRouter] = [personal_data.router]
