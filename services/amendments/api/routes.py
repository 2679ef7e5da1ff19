"""All routes of the amendments service."""

from fastapi import APIRouter

from services.amendments.api import convention, drafts, founding, interpretations, proposals, texts
from services.amendments.api.desk import READERS
from services.amendments.store.agenda import coming
from services.amendments.store.figures import FIGURES
from shared.http.agenda import agenda_router
from shared.http.figures import figures_router

ROUTERS: tuple[APIRouter, ...] = (
    convention.router,
    texts.router,
    founding.router,
    interpretations.router,
    drafts.router,
    proposals.router,
    proposals.votes_router,
    agenda_router("amendments", READERS, coming),
    figures_router("amendments", FIGURES),
)
