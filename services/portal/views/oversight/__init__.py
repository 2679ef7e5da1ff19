"""Complaints to the supervising authority, and the statistics of violation cases."""

from fastapi import APIRouter

from services.portal.views.oversight import oversight, statistics

ROUTERS: list[APIRouter] = [statistics.router, oversight.router]
