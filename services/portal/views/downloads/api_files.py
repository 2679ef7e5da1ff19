"""Passes on a file of the API. A link cannot point to the API itself, because the token is in a cookie."""

from codecs import BOM_UTF8
from http import HTTPStatus
from urllib.parse import quote, unquote

import httpx
from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.views.downloads.file_names import media_type_of, with_extension
from services.portal.web.page import REMEMBERED_DEVICE, PublicPage
from shared.http.responses.files import BYTES, download_headers
from shared.http.responses.spreadsheet import CSV, XLSX
from shared.kernel.headers import media_type_in

router = APIRouter()
"""Mounted at ``/files``, outside the languages."""

SPREADSHEETS = {"csv": CSV, "xlsx": XLSX}


@router.get("/{path:path}", dependencies=REMEMBERED_DEVICE)
async def api_file(page: PublicPage, path: str) -> Response:
    """Download the resource at ``path`` below ``/v1``. A list with ``.csv`` or ``.xlsx`` comes in that format."""
    if any(segment in ("", ".", "..") for segment in path.split("/")):
        raise Refused(HTTPStatus.NOT_FOUND, {"code": "not_found"})

    resource, _, extension = path.rpartition(".")
    response = await page.connection.raw(
        "GET",
        quote(resource if extension in SPREADSHEETS else path),
        headers={"Accept": SPREADSHEETS.get(extension, "*/*")},
        params=dict(page.request.query_params),
    )
    return _as_file(response)


def _as_file(response: httpx.Response) -> Response:
    """Turn the API's response into a sandboxed download.

    A file of unspecified type gets an extension if it needs one, and its media type if that is safe to name.
    """
    passed_on = ("content-type", "content-disposition")
    headers = {name: response.headers[name] for name in passed_on if name in response.headers}
    content = response.content
    media_type = media_type_in(headers.get("content-type"))

    if media_type == CSV and not content.startswith(BOM_UTF8):
        content = BOM_UTF8 + content  # for Excel

    # The header has the form: attachment; filename*=UTF-8''<percent-encoded title>
    encoded_title = headers.get("content-disposition", "").partition("''")[2]
    if media_type == BYTES and encoded_title:
        name = with_extension(unquote(encoded_title), content)
        headers = {"content-type": media_type_of(name, content), **download_headers(name)}

    return Response(content, headers={**headers, "Content-Security-Policy": "sandbox"})
