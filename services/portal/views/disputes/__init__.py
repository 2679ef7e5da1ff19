"""Disputes between members, and the conflicts of interest of case officers and mediators."""

from fastapi import APIRouter

from services.portal.views.disputes import disputes, recusals

ROUTERS: list[APIRouter] = [disputes.router, recusals.router]
