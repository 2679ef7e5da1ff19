"""Applications, imported member lists, access codes and personal data."""

from fastapi import APIRouter

ROUTERS: list[APIRouter] = []
