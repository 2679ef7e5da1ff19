"""Spreadsheets of lists, and files of the API that need the visitor's token."""

from fastapi import APIRouter

from services.portal.views.downloads import exports

ROUTERS: list[APIRouter] = [exports.router]
