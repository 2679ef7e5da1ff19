"""Violation cases and their published results."""

from fastapi import APIRouter

from services.portal.views.cases import (
    cases,
    effects,
    erasure,
    error_marks,
    incoming_letters,
    opening,
    postings,
    procedure,
    results,
    rulings,
)

ROUTERS: list[APIRouter] = [
    opening.router,
    cases.router,
    rulings.router,
    effects.router,
    incoming_letters.router,
    error_marks.router,
    postings.router,
    procedure.router,
    erasure.router,
    results.router,
]
