"""Draft proposals, proposals and ballots."""

from fastapi import APIRouter

ROUTERS: list[APIRouter] = []
