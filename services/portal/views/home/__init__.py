"""Home pages, deadlines, search and the menu."""

from fastapi import APIRouter

from services.portal.views.home import agenda, download_offer, home, search, signed_out

ROUTERS: list[APIRouter] = [
    home.router,
    agenda.router,
    search.router,
    download_offer.router,
    signed_out.router,
]
