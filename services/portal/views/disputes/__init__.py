"""Disputes, inspections, conflicts of interest, and complaints about the association."""

from fastapi import APIRouter

ROUTERS: list[APIRouter] = []
