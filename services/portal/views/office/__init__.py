"""Staff, approvals, webhooks, settings, statistics and operations."""

from fastapi import APIRouter

from services.portal.views.office import approvals, officers

ROUTERS: list[APIRouter] = [approvals.router, officers.router]
