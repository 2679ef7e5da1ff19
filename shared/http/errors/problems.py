"""Converts application errors and unexpected exceptions to problem responses (RFC 9457).

The responses never echo request input and never contain an exception's message.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Any, ClassVar

from fastapi import Request
from fastapi.exceptions import RequestValidationError
from fastapi.responses import JSONResponse
from sqlalchemy.exc import DBAPIError
from sqlalchemy.exc import TimeoutError as PoolTimeout
from starlette.applications import Starlette
from starlette.exceptions import HTTPException
from starlette.responses import Response
from starlette.routing import Route

from shared.db.errors import sqlstate_of
from shared.http.errors.field_problems import validation_message
from shared.http.head import HeadMiddleware
from shared.http.minimal_state import app_state
from shared.http.strict import UnreadableBody
from shared.kernel.errors import Conflict, Forbidden, Invalid, NotFound, Refusal, TooOften
from shared.kernel.text import Language, Text
from shared.kernel.versions import Outdated
from shared.logs import get_logger, request_id

log = get_logger(__name__)

MEDIA_TYPE = "application/problem+json"
MAX_REPORTED_ERRORS = 50

_FIELD_NAME = re.compile(r"[A-Za-z0-9_-]{1,64}")


class SignInRequired(Refusal):
    """You are not signed in, or your session has expired.

    The request has no valid bearer token. The reason why a token is invalid appears only in the service's log, not in
    the response.
    """

    zh = "您尚未登录，或登录已过期。"
    title = Text("请先登录", "Please sign in")


class PreconditionRequired(Refusal):
    """Send the ``ETag`` of the version that you read in the ``If-Match`` header, so that you do not overwrite someone
    else's changes.
    """

    zh = "请将所读版本的 ETag 作为 If-Match 发送，以免覆盖他人的修改。"
    title = Text("请附 If-Match", "If-Match is required")


class StillRunning(Refusal):
    """This request was already submitted and is still being processed. Please wait a moment.

    The first request with this ``Idempotency-Key`` has not finished yet.
    """

    zh = "您刚才提交的内容正在处理，请稍候。"
    title = Text("正在处理，请勿重复提交", "The first request is still being processed")


class KeyUsedDifferently(Refusal):
    """This ``Idempotency-Key`` was already used for a different request. Use a new key for each request.

    ``first_url`` is the resource that the first request created or changed, or null if there is none.
    """

    zh = "此 Idempotency-Key 已用于另一请求。每个请求须使用新的键。"
    title = Text("幂等键已用于不同内容", "The idempotency key was used for a different request")


class KeyMalformed(Refusal):
    """An ``Idempotency-Key`` must have 1 to 255 visible ASCII characters."""

    zh = "Idempotency-Key 须为1至255个可见的 ASCII 字符。"
    title = Text("幂等键格式不符", "The idempotency key is malformed")


class TableTooLong(Refusal):
    """The list has more than ``most`` items and cannot be exported as one spreadsheet. Apply a filter first."""

    zh = "列表超过 ``most`` 条，无法一次导出。请先筛选再导出。"
    title = Text("列表过长", "The list is too long")


class CursorInvalid(Refusal):
    """This pagination cursor was not issued to you for this list and these filters."""

    zh = "分页游标与当前用户、列表或筛选条件不符。"
    title = Text("分页游标无效", "The cursor is not valid")


class BodyTooLarge(Refusal):
    """The submitted content exceeds the limit of ``most_kilobytes`` kB."""

    zh = "提交的内容超过上限 ``most_kilobytes`` kB。"
    title = Text("提交的内容过大", "The request body is too large")

    def __init__(self, most_bytes: int) -> None:
        super().__init__(most_kilobytes=most_bytes // 1024)


class HeadersTooLarge(Refusal):
    """The request has more than 100 headers, or its headers exceed 16 KiB."""

    zh = "请求头超过100项或16 KiB。"
    title = Text("请求头过大", "The request headers are too large")


class BodyTooSlow(Refusal):
    """The request body was sent too slowly, or the transfer was interrupted."""

    zh = "网络过慢或连接中断，内容未能提交。"
    title = Text("提交超时", "Timeout while receiving the body")


class MediaTypeUnsupported(Refusal):
    """The media type or encoding of the request body is not supported. This resource accepts only uncompressed
    ``media_types``.

    JSON must be encoded in UTF-8.
    """

    zh = "该资源不接受此媒体类型或编码，只接受未压缩的 ``media_types``。JSON 须为 UTF-8。"
    title = Text("不支持的媒体类型", "Unsupported media type")


class NotAcceptable(Refusal):
    """The resource is not available in any media type listed in your ``Accept`` header. Available types:
    ``media_types``.
    """

    zh = "该资源没有 Accept 请求头所列的格式。可用格式：``media_types``。"
    title = Text("没有可接受的格式", "No acceptable media type")


class BodyUnreadable(Refusal):
    """The request body is not valid UTF-8 or JSON, contains a duplicate key, is nested too deeply, or is a malformed
    form.
    """

    zh = "请求体不是有效的 UTF-8 或 JSON，或含有重复的名称，或嵌套过深，或表单格式有误。"
    title = Text("请求体无法读取", "The request body cannot be parsed")


class InvalidRequest(Refusal):
    """Some information is missing or invalid.

    A field, a parameter or the body does not match the documented format. ``errors`` lists each error and its location.
    """

    zh = "部分内容未填写或填写有误。"
    title = Text("填写有误", "The request is not valid")


class MethodNotAllowed(Refusal):
    """The resource does not support this method."""

    zh = "该资源不支持此方法。"
    title = Text("不支持此方法", "The method is not allowed")


class Unavailable(Refusal):
    """The service cannot handle the request at the moment. Try again later.

    This happens, for example, when the database is down.
    """

    zh = "系统暂时无法处理，请稍后重试。"
    title = Text("服务暂不可用", "Temporarily unavailable")
    reasons: ClassVar = {
        "busy": Text(
            "服务器正忙，暂时无法读取文件。请一分钟后重试。",
            "The server is too busy to read this file now. Try again in a minute.",
        )
    }


class InternalFault(Refusal):
    """An unexpected error occurred, and nothing was changed. If it happens again, report the request id."""

    zh = "系统出错，本次操作未生效。如再次出现，请将请求编号告知系统管理员。"
    title = Text("系统出错", "Internal error")


STATUS: Mapping[type[Refusal], int] = {
    NotFound: 404,
    Forbidden: 403,
    Conflict: 409,
    Invalid: 422,
    TooOften: 429,
    SignInRequired: 401,
    PreconditionRequired: 428,
    Outdated: 412,
    StillRunning: 409,
    KeyUsedDifferently: 422,
    KeyMalformed: 400,
    TableTooLong: 400,
    CursorInvalid: 400,
    BodyTooLarge: 413,
    HeadersTooLarge: 431,
    BodyTooSlow: 408,
    MediaTypeUnsupported: 415,
    BodyUnreadable: 400,
    InvalidRequest: 422,
    MethodNotAllowed: 405,
    NotAcceptable: 406,
    Unavailable: 503,
    InternalFault: 500,
}


_HEADERS: Mapping[type[Refusal], Mapping[str, str]] = {
    SignInRequired: {"WWW-Authenticate": 'Bearer realm="gongyue"'},
    StillRunning: {"Retry-After": "1"},
    Unavailable: {"Retry-After": "5"},
}


_QUALITY = re.compile(r"[01](\.\d{0,3})?")

_TRANSIENT_SQLSTATE_CLASSES = (
    "08",  # connection exception
    "40",  # transaction rollback, such as a deadlock
    "53",  # insufficient resources
    "55",  # object not in prerequisite state, such as a lock timeout
    "57",  # operator intervention, such as a shutdown or a statement timeout
)


def status_of(refusal: type[Refusal]) -> int:
    """Return the HTTP status code for an error class."""
    return next(STATUS[base] for base in refusal.__mro__ if base in STATUS)


def language_of(accept_language: str, otherwise: Language = "en") -> Language:
    """Return the language that ``Accept-Language`` prefers, ``zh`` or ``en``, or ``otherwise`` if it lists neither."""
    preferred = otherwise
    highest_weight = 0.0
    for part in accept_language.lower().split(","):
        tag, _, quality = part.replace(" ", "").partition(";q=")
        weight = float(quality) if _QUALITY.fullmatch(quality) else 1.0
        if tag[:2] in ("zh", "en") and weight > highest_weight:
            preferred = "zh" if tag[:2] == "zh" else "en"
            highest_weight = weight
    return preferred


def problem(request: Request, refusal: Refusal) -> Response:
    """Build the problem response (RFC 9457) for an error, in the caller's language."""
    error_class = type(refusal)
    language = language_of(request.headers.get("accept-language", ""))

    body: dict[str, Any] = {
        **refusal.facts,
        "type": f"{app_state(request.app).public_url}/docs/problems/{refusal.code}",
        "title": refusal.title.in_language(language),
        "status": status_of(error_class),
        "detail": refusal.explained(language),
        "code": refusal.code,
    }
    if refusal.errors:
        body["errors"] = [_format_error(error, refusal, language) for error in refusal.errors]
    if (current_request_id := request_id.get()) is not None:
        body["request_id"] = current_request_id

    headers = {
        "Content-Language": "zh-CN" if language == "zh" else "en",
        "Vary": "Accept-Language",
    }
    headers |= next((_HEADERS[base] for base in error_class.__mro__ if base in _HEADERS), {})
    if isinstance(refusal, TooOften):
        headers["Retry-After"] = str(refusal.retry_after)
    if "authorization" in request.headers and isinstance(refusal, SignInRequired):
        headers["WWW-Authenticate"] += ', error="invalid_token"'
    if status_of(error_class) in (401, 403, 404):
        headers["Cache-Control"] = "no-store"

    return JSONResponse(body, status_code=body["status"], media_type=MEDIA_TYPE, headers=headers)


def invalid_request(exc: RequestValidationError) -> InvalidRequest:
    """Convert FastAPI's request validation error to an ``InvalidRequest`` error."""
    errors = exc.errors()[:MAX_REPORTED_ERRORS]
    return InvalidRequest(errors=[_with_location(error, exc.body) for error in errors])


def refusal_for(error: BaseException) -> Refusal:
    """Return the error to report for an unexpected exception: Unavailable if it is transient, otherwise
    InternalFault.
    """
    if isinstance(error, PoolTimeout | ConnectionError | TimeoutError):
        return Unavailable()
    if isinstance(error, DBAPIError) and error.connection_invalidated:
        return Unavailable()
    if sqlstate_of(error)[:2] in _TRANSIENT_SQLSTATE_CLASSES:
        return Unavailable()
    return InternalFault()


def install(app: Starlette) -> None:
    """Install exception handlers that turn all application and framework errors into problem responses.

    This also makes every GET route of ``app`` accept HEAD.
    """
    app.add_middleware(HeadMiddleware)
    # The redirect would use the Host header, which the caller controls.
    app.router.redirect_slashes = False

    async def on_refusal(request: Request, refusal: Exception) -> Response:
        assert isinstance(refusal, Refusal)
        return problem(request, refusal)

    async def on_unreadable(request: Request, error: Exception) -> Response:
        assert isinstance(error, UnreadableBody)
        error_class = InvalidRequest if error.is_well_formed else BodyUnreadable
        return problem(
            request, error_class(errors=[{"pointer": error.pointer, "code": error.code}])
        )

    async def on_invalid(request: Request, error: Exception) -> Response:
        assert isinstance(error, RequestValidationError)
        return problem(request, invalid_request(error))

    async def on_http(request: Request, error: Exception) -> Response:
        assert isinstance(error, HTTPException)
        errors_by_status = {404: NotFound, 405: MethodNotAllowed, 415: MediaTypeUnsupported}
        error_class = errors_by_status.get(error.status_code, InvalidRequest)
        response = problem(request, error_class())
        if error_class is MethodNotAllowed:
            response.headers["Allow"] = _allow_header(request, error.headers or {})
        return response

    app.add_exception_handler(Refusal, on_refusal)
    app.add_exception_handler(UnreadableBody, on_unreadable)
    app.add_exception_handler(RequestValidationError, on_invalid)
    app.add_exception_handler(HTTPException, on_http)


def _allow_header(request: Request, error_headers: Mapping[str, str]) -> str:
    """Return the ``Allow`` header value, listing all HTTP methods that the requested path supports.

    ``error_headers`` holds the headers of Starlette's 405 error, which list only the methods of the first matching route, and
    none for a static file.
    """
    methods = set(error_headers.get("Allow", "GET").split(", "))
    for route in request.app.router.routes:
        if isinstance(route, Route) and route.path_regex.match(request.scope["path"]):
            methods.update(route.methods or ())

    if "GET" in methods:
        methods.add("HEAD")
    return ", ".join(sorted(methods))


def _format_error(
    error: Mapping[str, Any], refusal: Refusal, language: Language
) -> Mapping[str, object]:
    """Format one entry of a problem response's ``errors`` list: its location, code and localized message.

    If the entry has an ``of`` key, the message comes from that error instead of ``refusal``.
    """
    refusal = error.get("of", refusal)
    code = str(error["code"])
    limits = error.get("limits", {})
    if isinstance(refusal, InvalidRequest | BodyUnreadable):
        message = validation_message(code, limits, language)
    else:
        message = refusal.explained(language, code)

    location = {
        name: value for name, value in error.items() if name not in ("code", "limits", "of")
    }
    return {**location, "code": code.replace(" ", "_"), "message": message}


class KnownKey(str):
    """A key in the location of a validation error that the service itself has defined, though it is no field name."""

    __slots__ = ()


def _with_location(error: Mapping[str, Any], body: Any) -> dict[str, Any]:
    """Convert a Pydantic validation error to a dict with its location, code and limits.

    The JSON pointer is cut off before any key that cannot be a field name, because such a key is caller input.
    """
    source, *path = error["loc"]
    segments = list(
        takewhile(
            lambda segment: isinstance(segment, KnownKey) or _FIELD_NAME.fullmatch(str(segment)),
            path,
        )
    )
    if source == "body":
        segments = list(_segments_in_body(segments, body))
        escaped = (
            str(segment).replace("~", "~0").replace("/", "~1") for segment in segments
        )  # RFC 6901
        location = {"pointer": "".join(f"/{segment}" for segment in escaped)}
    else:
        location = {"parameter": str(segments[0]) if segments else str(source)}
    return {**location, "code": error["type"], "limits": error.get("ctx", {})}


def _segments_in_body(path: Sequence[int | str], body: Any) -> Iterator[int | str]:
    """Yield the segments of a Pydantic error location that are actual keys or indexes in ``body``.

    The last segment is included even if it is absent, because it can be a missing field. Filtering is needed because,
    for a union, Pydantic also adds the name of the alternative that it tried.
    """
    for number, segment in enumerate(path, 1):
        try:
            body = body[segment]
        except TypeError, KeyError, IndexError:
            is_missing_field = number == len(path) and isinstance(body, dict)
            if not is_missing_field:
                continue
        yield segment
