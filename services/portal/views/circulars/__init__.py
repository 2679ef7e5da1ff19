"""Circulars and their replies, the inbox, and questions from members."""

from fastapi import APIRouter

from services.portal.views.circulars import petitions

ROUTERS: list[APIRouter] = [petitions.router]
