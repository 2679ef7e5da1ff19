"""Serves what people download: documents, spreadsheets, receipts and calendars."""

from codecs import BOM_UTF8
from collections.abc import Callable
from urllib.parse import quote
from zoneinfo import ZoneInfo

import httpx
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Route

from deploy.portal.api import Api, Refused, Visitor
from deploy.portal.calendar import read_calendar
from deploy.portal.figures import read_figures
from deploy.portal.lists import empty_list
from deploy.portal.words import Words
from shared.http.spreadsheet import CSV, XLSX

SPREADSHEETS = {"csv": CSV, "xlsx": XLSX}


class Files:
    """The files of the pages. ``visitor``: says who sends a request. ``has_systems``: True if people sign in by e-mail."""

    def __init__(
        self,
        http: httpx.AsyncClient,
        zone: ZoneInfo,
        visitor: Callable[[Request], Visitor],
        *,
        has_systems: bool,
    ) -> None:
        self._http = http
        self._zone = zone
        self._visitor = visitor
        self._has_systems = has_systems

    def routes(self) -> list[Route]:
        """The addresses of the files."""
        return [
            Route("/files/{path:path}", self._file),
            Route("/{language:str}/calendar/{secret}.ics", self._calendar),
            Route("/{language:str}/proposals/{id}/receipt.json", self._receipt),
            Route("/{language:str}/figures.csv", self._figures),
            Route("/{language:str}/members.xlsx", self._empty_list),
        ]

    async def _file(self, request: Request) -> Response:
        """A file of the API, which needs the visitor's token. The ending of a list names the spreadsheet to make of it."""
        api = Api(self._http, self._visitor(request), "zh")
        path, _, ending = request.path_params["path"].rpartition(".")
        accept = {"Accept": SPREADSHEETS.get(ending, "*/*")}
        path = path if ending in SPREADSHEETS else request.path_params["path"]
        try:
            found = await api.raw("GET", path, headers=accept, params=dict(request.query_params))
        except Refused as refusal:
            return Response(str(refusal.problem["title"]), refusal.status)
        return as_file(found)

    async def _receipt(self, request: Request) -> Response:
        """The receipt of the vote that counts, as ``gongyue verify`` reads it."""
        api = Api(self._http, self._visitor(request), request.path_params["language"])
        try:
            votes = await api.get(f"proposals/{quote(request.path_params['id'], safe='')}/vote")
        except Refused as refusal:
            return Response(str(refusal.problem["title"]), refusal.status)
        return JSONResponse(votes["items"][0], headers={"Cache-Control": "no-store"})

    async def _empty_list(self, request: Request) -> Response:
        """A workbook with the columns of a member list."""
        words = Words(request.path_params["language"], self._zone)
        content = empty_list(words, with_addresses=self._has_systems)
        headers = {"Content-Disposition": 'attachment; filename="members.xlsx"'}
        return Response(content, media_type=XLSX, headers=headers)

    async def _calendar(self, request: Request) -> Response:
        """A calendar, which programs read without a token."""
        language, secret = request.path_params["language"], request.path_params["secret"]
        api = Api(self._http, Visitor(), language)
        try:
            found = await read_calendar(api, secret, Words(language, self._zone), self._zone)
        except Refused as refusal:
            return Response(str(refusal.problem["title"]), refusal.status)
        return Response(found, media_type="text/calendar")

    async def _figures(self, request: Request) -> Response:
        """The figures for the board as a spreadsheet."""
        language = request.path_params["language"]
        api, words = Api(self._http, self._visitor(request), language), Words(language, self._zone)
        try:
            found = await read_figures(api, dict(request.query_params), words)
        except Refused as refusal:
            return Response(str(refusal.problem["title"]), refusal.status)
        headers = {"Content-Disposition": 'attachment; filename="figures.csv"'}
        return Response(found, media_type="text/csv; charset=utf-8", headers=headers)


def as_file(found: httpx.Response) -> Response:
    """A file of the API. The browser runs no scripts in it."""
    kept = ("content-type", "content-disposition")
    headers = {name: found.headers[name] for name in kept if name in found.headers}
    content = found.content
    if headers.get("content-type", "").startswith(CSV) and not content.startswith(BOM_UTF8):
        content = BOM_UTF8 + content  # for Excel
    return Response(content, headers={**headers, "Content-Security-Policy": "sandbox"})
