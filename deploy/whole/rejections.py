"""Error responses of admission control.

As at the gateway, API clients get a problem document (RFC 9457) and browsers get a short HTML page.
"""

from starlette.datastructures import Headers
from starlette.responses import HTMLResponse, JSONResponse, Response
from starlette.types import Scope

from shared.http.errors.problems import MEDIA_TYPE, BodyTooLarge, BodyTooSlow, Unavailable
from shared.http.server.framing import MAX_DRAIN_BYTES
from shared.kernel.errors import NotFound, Refusal, TooOften
from shared.kernel.headers import prefers

_MEGABYTES = MAX_DRAIN_BYTES // 1024**2
_TEXTS = {
    404: ("Not Found", "页面不存在。", "Page not found."),
    408: (
        "Request Timeout",
        "网络太慢或已中断。",
        "The connection was too slow or was interrupted.",
    ),
    413: (
        "Content Too Large",
        f"内容超过 {_MEGABYTES} MB。",
        f"This is larger than {_MEGABYTES} MB.",
    ),
    429: (
        "Too Many Requests",
        "请求过多，请稍后再试。",
        "Too many requests. Please try again in a minute.",
    ),
    503: (
        "Service Unavailable",
        "当前访问人数过多，请稍后再试。",
        "The site is busy. Please try again in a minute.",
    ),
}
_RELOAD = (
    "您填写的内容没有提交。刷新本页即可再次提交。",
    "Nothing was sent. Reload this page to send it again.",
)
_GO_BACK = (
    "您填写的内容没有提交。请返回上一页，选择较小的文件。",
    "Nothing was sent. Go back, and choose a smaller file.",
)
_HEADERS = {408: {"Connection": "close"}, 429: {"Retry-After": "1"}, 503: {"Retry-After": "5"}}
_ERRORS: dict[int, type[Refusal]] = {
    404: NotFound,
    408: BodyTooSlow,
    413: BodyTooLarge,
    429: TooOften,
    503: Unavailable,
}
_CORS = {"Access-Control-Allow-Origin": "*", "Access-Control-Expose-Headers": "Retry-After"}
_PAGE = """\
<!doctype html><html lang="zh-CN"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>{zh} {en}</title><main><h1>{zh}<br><span lang="en">{en}</span></h1>{more}</main></html>
"""


def rejection_response(scope: Scope, status: int) -> Response:
    """Build the error response for a request that was rejected unprocessed: HTML for browsers, otherwise JSON."""
    phrase, zh, en = _TEXTS[status]
    headers = {"Cache-Control": "no-store", **_HEADERS.get(status, {})}

    if not prefers(Headers(scope=scope).get("accept"), "text/html"):
        problem = {"type": "about:blank", "title": phrase, "status": status}
        problem |= {"code": _ERRORS[status].code, "detail": f"{zh} {en}"}
        return JSONResponse(problem, status, headers | _CORS, MEDIA_TYPE)

    advice = ""
    if scope["method"] == "POST" and status != 404:
        advice_zh, advice_en = _GO_BACK if status == 413 else _RELOAD
        advice = f'<p>{advice_zh}<br><span lang="en">{advice_en}</span></p>'
    return HTMLResponse(_PAGE.format(zh=zh, en=en, more=advice), status, headers)
