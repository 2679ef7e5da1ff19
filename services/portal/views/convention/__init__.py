"""The text of the convention, its interpretations, rules and founding, and public holidays."""

from fastapi import APIRouter

ROUTERS: list[APIRouter] = []
