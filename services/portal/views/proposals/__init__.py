"""Draft proposals, proposals and ballots."""

from fastapi import APIRouter

from services.portal.views.proposals import drafts, editor, proposals

ROUTERS: list[APIRouter] = [proposals.router, editor.router, drafts.router]
