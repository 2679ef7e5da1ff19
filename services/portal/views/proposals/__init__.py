"""Draft proposals, proposals and ballots."""

from fastapi import APIRouter

from services.portal.views.proposals import drafts, editor, effects, proposals

ROUTERS: list[APIRouter] = [proposals.router, editor.router, drafts.router, effects.router]
