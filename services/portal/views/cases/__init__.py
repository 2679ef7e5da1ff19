"""Violation cases and their published results."""

from fastapi import APIRouter

from services.portal.views.cases import erasure, opening, results

ROUTERS: list[APIRouter] = [opening.router, erasure.router, results.router]
