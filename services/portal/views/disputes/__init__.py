"""Disputes, inspections, conflicts of interest, and complaints about members and about the association."""

from fastapi import APIRouter

from services.portal.views.disputes import (
    assessments,
    disputes,
    inspections,
    oversight,
    recusals,
    reports,
    reports_letters,
    statistics,
)

ROUTERS: list[APIRouter] = [
    disputes.router,
    inspections.router,
    assessments.router,
    recusals.router,
    statistics.router,
    oversight.router,
    reports_letters.router,
    reports.router,
]
