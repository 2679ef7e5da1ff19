"""The register, representatives, certificates and terminations."""

from fastapi import APIRouter

ROUTERS: list[APIRouter] = []
