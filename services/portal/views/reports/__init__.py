"""Complaints about members, which the API calls reports."""

from fastapi import APIRouter

from services.portal.views.reports import letters, reports

ROUTERS: list[APIRouter] = [letters.router, reports.router]
