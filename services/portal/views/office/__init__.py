"""Staff, approvals, webhooks, settings, statistics and operations."""

from fastapi import APIRouter

ROUTERS: list[APIRouter] = []
