"""Home pages, deadlines, search and the menu."""

from fastapi import APIRouter

from services.portal.views.home import menu

ROUTERS: list[APIRouter] = [menu.router]
