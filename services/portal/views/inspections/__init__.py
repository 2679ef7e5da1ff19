"""Inspections, and the self-assessments with which members answer them."""

from fastapi import APIRouter

from services.portal.views.inspections import assessments, inspections, letters

ROUTERS: list[APIRouter] = [inspections.router, letters.router, assessments.router]
