"""Serves what people download: documents, spreadsheets, receipts and calendars."""

import asyncio
import json
from codecs import BOM_UTF8
from collections.abc import Awaitable, Callable
from functools import partial
from urllib.parse import quote, unquote
from zoneinfo import ZoneInfo

import httpx
from starlette.requests import Request
from starlette.responses import JSONResponse, PlainTextResponse, Response
from starlette.routing import Route

from services.portal.api import Api, Refused, Visitor
from services.portal.calendar import read_calendar
from services.portal.choices import Choices
from services.portal.figures import read_figures, read_report
from services.portal.file_names import with_ending
from services.portal.lists import empty_list
from services.portal.my_data import Place, workbook_of_places
from services.portal.page_data import read
from services.portal.pages import MY_DATA, REPLIES, UNIT_RECORD
from services.portal.record import Record
from services.portal.replies import workbook_of
from services.portal.schema import Calls
from services.portal.sheets import LETTERS, letters_of, name_of, read_sheet
from services.portal.sign_in import SignIn
from services.portal.words import Words
from shared.http.files import BYTES, download_headers
from shared.http.spreadsheet import CSV, XLSX
from shared.kernel.headers import media_type_in

SPREADSHEETS = {"csv": CSV, "xlsx": XLSX}

Make = Callable[[Request, Api, Words], Awaitable[Response]]


class Files:
    """The files of the pages. ``has_systems``: True if people sign in by e-mail. ``learn``: returns the calls of the API."""

    def __init__(
        self,
        http: httpx.AsyncClient,
        zone: ZoneInfo,
        sign_in: SignIn | None,
        choices: Choices,
        learn: Callable[[], Awaitable[Calls]],
        *,
        has_systems: bool,
    ) -> None:
        self._http = http
        self._zone = zone
        self._sign_in = sign_in
        self._choices = choices
        self._learn = learn
        self._has_systems = has_systems

    def routes(self) -> list[Route]:
        """The addresses of the files."""
        makers: dict[str, Make] = {
            "/files/{path:path}": self._file,
            "/sheets/{path:path}.csv": partial(self._sheet, "csv"),
            "/sheets/{path:path}.xlsx": partial(self._sheet, "xlsx"),
            "/notices/{id}/replies.xlsx": self._replies,
            "/members/{id}/record.xlsx": self._record,
            "/calendar/{secret}.ics": self._calendar,
            "/proposals/{id}/receipt.json": self._receipt,
            "/my-data.json": self._my_data,
            "/my-data.xlsx": self._my_workbook,
            "/deletion-requests/{id}/data.xlsx": self._answer,
            "/figures.csv": self._figures,
            "/report.xlsx": self._report,
            "/members.xlsx": self._empty_list,
        }
        return [Route(path, partial(self._serve, make)) for path, make in makers.items()]

    async def _serve(self, make: Make, request: Request) -> Response:
        if self._sign_in and (renewal := self._sign_in.renewal(request)):
            return renewal
        language = "en" if request.url.path.startswith("/en/") else "zh"
        visitor = self._sign_in.visitor(request) if self._sign_in else Visitor()
        try:
            return await make(
                request, Api(self._http, visitor, language), Words(language, self._zone)
            )
        except Refused as refusal:
            return PlainTextResponse(str(refusal.problem["title"]), refusal.status)

    async def _file(self, request: Request, api: Api, _: Words) -> Response:
        """A file of the API, which needs the visitor's token. The ending of a list names the spreadsheet to make of it."""
        path, _dot, ending = request.path_params["path"].rpartition(".")
        accept = {"Accept": SPREADSHEETS.get(ending, "*/*")}
        path = path if ending in SPREADSHEETS else request.path_params["path"]
        found = await api.raw("GET", path, headers=accept, params=dict(request.query_params))
        return _as_file(found)

    async def _own_words(self, api: Api) -> Words:
        """The words of the pages, with the association's sectors and provisions."""
        await self._choices.refresh(api.as_public())
        known = self._choices.of
        own = {key: name for names in known.values() for key, name in names.items()}
        own |= {f"sectors.{key}": name for key, name in known.get("sectors", {}).items()}
        return Words(api.language, self._zone, own)

    async def _sheet(self, ending: str, request: Request, api: Api, _: Words) -> Response:
        """A list with the words of its page."""
        path = request.path_params["path"]
        words = await self._own_words(api)
        content = await read_sheet(api, path, dict(request.query_params), words, ending)
        return _saved(content, await name_of(api, path, words), ending)

    async def _replies(self, request: Request, api: Api, words: Words) -> Response:
        """What members replied to a circular."""
        slip = (await read(REPLIES, api, {**request.path_params, "query": ""}))["slip"]
        name = f"{words.plain('reply_slip')} {slip['number'] or ''}".strip()
        return _saved(await asyncio.to_thread(workbook_of, slip, words), name, "xlsx")

    async def _record(self, request: Request, api: Api, _: Words) -> Response:
        """The record of a unit, as its page shows it to this visitor."""
        found = await read(UNIT_RECORD, api, {**request.path_params, "query": ""})
        record = Record(found, api.visitor, await self._own_words(api), await self._learn())
        return _saved(await asyncio.to_thread(record.workbook), record.title, "xlsx")

    async def _receipt(self, request: Request, api: Api, _: Words) -> Response:
        """The receipt of the vote that counts, as ``gongyue verify`` reads it."""
        votes = await api.get(f"proposals/{quote(request.path_params['id'], safe='')}/vote")
        return JSONResponse(votes["items"][0], headers={"Cache-Control": "no-store"})

    async def _my_data(self, _: Request, api: Api, words: Words) -> Response:
        """What all services have about the visitor, for programs."""
        found = {"account": api.visitor.sub, "places": await _own_places(api)}
        content = json.dumps(found, ensure_ascii=False, indent=2).encode()
        headers = download_headers(f"{words.plain('my_data')}.json")
        return Response(content, media_type="application/json", headers=headers)

    async def _my_workbook(self, _: Request, api: Api, words: Words) -> Response:
        """The same for people."""
        return await self._places(await _own_places(api), "deletable", words)

    async def _answer(self, request: Request, api: Api, words: Words) -> Response:
        """The answer to a request for deletion, or what it would be."""
        found = await api.get(f"deletion-requests/{quote(request.path_params['id'], safe='')}")
        free = "deleted" if found["status"] == "answered" else "to_delete"
        return await self._places(found["places"], free, words)

    async def _places(self, places: list[Place], free: str, words: Words) -> Response:
        calls = await self._learn()
        content = await asyncio.to_thread(workbook_of_places, places, free, words, calls)
        return _saved(content, words.plain("places"), "xlsx")

    async def _empty_list(self, _: Request, _api: Api, words: Words) -> Response:
        """A workbook with the columns of a member list."""
        content = empty_list(words, with_addresses=self._has_systems)
        return _saved(content, words.text("会员名单", "List of members"), "xlsx")

    async def _calendar(self, request: Request, api: Api, _: Words) -> Response:
        """A calendar, which programs read without a token."""
        secret = request.path_params["secret"]
        found = await read_calendar(api.as_public(), secret, await self._own_words(api), self._zone)
        return Response(found, media_type="text/calendar")

    async def _figures(self, request: Request, api: Api, words: Words) -> Response:
        """The figures for the board as a spreadsheet."""
        found = await read_figures(api, dict(request.query_params), words)
        return _saved(found, words.text("工作数据", "Figures for the board"), "csv")

    async def _report(self, request: Request, api: Api, words: Words) -> Response:
        """The yearly report to the authority."""
        name, content = await read_report(api, dict(request.query_params), words)
        return _saved(content, name, "xlsx")


def as_letters(found: httpx.Response, words: Words) -> Response:
    """The file that answers a form: access codes."""
    return _saved(letters_of(found.text, words), words.text(LETTERS.zh, LETTERS.en), "csv")


async def _own_places(api: Api) -> list[Place]:
    """If one service is away, there is no file, because it would look complete."""
    parts = await asyncio.gather(*map(api.get, MY_DATA.calls.values()))
    return [place for one in parts for place in one["places"]]


def _saved(content: bytes, name: str, ending: str) -> Response:
    headers = download_headers(f"{name}.{ending}")
    return Response(content, media_type=SPREADSHEETS[ending], headers=headers)


def _as_file(found: httpx.Response) -> Response:
    """A file of the API. The browser runs no scripts in it."""
    kept = ("content-type", "content-disposition")
    headers = {name: found.headers[name] for name in kept if name in found.headers}
    content, kind = found.content, media_type_in(headers.get("content-type"))
    if kind == CSV and not content.startswith(BOM_UTF8):
        content = BOM_UTF8 + content  # for Excel
    if kind == BYTES and (title := headers.get("content-disposition", "").partition("''")[2]):
        headers = {"content-type": kind, **download_headers(with_ending(unquote(title), content))}
    return Response(content, headers={**headers, "Content-Security-Policy": "sandbox"})
