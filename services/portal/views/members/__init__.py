"""The register, representatives, certificates and terminations."""

from fastapi import APIRouter

from services.portal.views.members import (
    bulletins,
    certificates,
    declared_names,
    details,
    effects,
    endings,
    leaving,
    member,
    record,
    register,
    representatives,
    verification,
)

ROUTERS: list[APIRouter] = [
    register.router,
    member.router,
    details.router,
    declared_names.router,
    representatives.router,
    certificates.router,
    verification.router,
    record.router,
    effects.router,
    leaving.router,  # its last route takes any other path below a member
    endings.router,
    bulletins.router,
]
