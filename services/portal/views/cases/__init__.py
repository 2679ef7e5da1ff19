"""Complaints, violation cases and their published results."""

from fastapi import APIRouter

ROUTERS: list[APIRouter] = []
