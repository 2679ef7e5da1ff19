"""Error pages. A form that cannot be shown again keeps its input on a page of its own."""

from contextlib import suppress
from difflib import get_close_matches
from http import HTTPStatus
from typing import Any

from fastapi import FastAPI, Request
from fastapi.exceptions import RequestValidationError
from fastapi.responses import RedirectResponse, Response
from starlette.exceptions import HTTPException
from starlette.middleware import Middleware
from starlette.middleware.exceptions import ExceptionMiddleware

from services.portal.api import Refused
from services.portal.client.endpoints import AwaitsApproval
from services.portal.languages import LANGUAGES
from services.portal.return_addresses import language_prefix_of
from services.portal.sign_in.flow import SignInRefused
from services.portal.sign_in.renewal import sign_in_address
from services.portal.web.file_fields import UploadsField
from services.portal.web.form_data import UnreadableForm
from services.portal.web.i18n import _, using_language
from services.portal.web.menu import MENU
from services.portal.web.navigation import is_opened_by_person
from services.portal.web.page import Page, Redirect, load_visitor, page_of, reading_form
from services.portal.web.refusals import ActionUnavailable, TooManyRows, message_of
from services.portal.web.site import Site
from shared.http.errors.problems import language_of
from shared.logs import get_logger, request_id

log = get_logger(__name__)

_FINAL_STATUSES = (
    HTTPStatus.FORBIDDEN,
    HTTPStatus.NOT_FOUND,
    HTTPStatus.METHOD_NOT_ALLOWED,
    HTTPStatus.CONFLICT,
)
_MENU_PATHS = sorted({link.path for section in MENU for link in section.links})


def install(app: FastAPI) -> None:
    """Register the handlers that turn exceptions into redirects and error pages."""

    @app.exception_handler(Redirect)
    async def redirect(_request: Request, error: Redirect) -> Response:
        return RedirectResponse(error.to, HTTPStatus.SEE_OTHER)

    @app.exception_handler(AwaitsApproval)
    async def awaits_approval(request: Request, pending: AwaitsApproval) -> Response:
        done = _("Submitted for approval. It takes effect once a second staff member approves it.")
        return page_of(request).redirect(pending.path, done)

    @app.exception_handler(Refused)
    async def refused(request: Request, refusal: Refused) -> Response:
        page = page_of(request)

        # Some records are public, but their forms are not. Signing in may be all that is missing.
        is_form_withheld = isinstance(refusal, ActionUnavailable) and not page.visitor.token
        # A remembered device finds no message but those about circulars.
        is_missing_message = refusal.status == HTTPStatus.NOT_FOUND and page.path.startswith(
            "inbox/"
        )
        if is_form_withheld or (is_missing_message and page.visitor.is_remembered):
            refusal = Refused(HTTPStatus.UNAUTHORIZED, {"code": "sign_in_required"})

        if refusal.status == HTTPStatus.UNAUTHORIZED and not page.is_offline:
            if response := _redirect_to_sign_in(page):
                return response
            await page.site.association.refresh()
        return error_page(page, refusal)

    @app.exception_handler(RequestValidationError)
    async def invalid_address(request: Request, error: RequestValidationError) -> Response:
        if any(detail["loc"][0] == "path" for detail in error.errors()):
            return await missing_page(page_of(request))
        refusal = Refused(HTTPStatus.UNPROCESSABLE_ENTITY, {"code": "invalid_request"})
        return error_page(page_of(request), refusal)

    app.exception_handler(HTTPException)(http_error)

    @app.exception_handler(Exception)
    async def crashed(request: Request, error: Exception) -> Response:
        log.error("page failed", exc_info=error)
        problem = {"detail": _("Something went wrong on our side.")}
        return error_page(page_of(request), Refused(HTTPStatus.INTERNAL_SERVER_ERROR, problem))


def _redirect_to_sign_in(page: Page) -> Response | None:
    """Send a visitor who lacks a token, or whose token is not enough, to sign in. Return None to show the error.

    A remembered device is asked for a code. Any other token that the API rejects is renewed once.
    """
    request = page.request
    if page.site.sign_in is None:
        return None
    if page.visitor.token and not page.visitor.is_remembered:
        return page.site.sign_in.renewal.at_once(
            request, accepts_remembered=page.accepts_remembered
        )
    if request.method != "GET" or not is_opened_by_person(request):
        return None

    accepts_remembered = page.accepts_remembered and not page.visitor.is_remembered
    address = sign_in_address(page.address, accepts_remembered=accepts_remembered)
    return RedirectResponse(address, HTTPStatus.SEE_OTHER)


def sign_in_refusals(site: Site) -> Middleware:
    """Return middleware that shows a ``SignInRefused`` as a page, in the language of the page that was wanted."""

    async def show(request: Request, refusal: SignInRefused) -> Response:
        language = language_prefix_of(refusal.to)
        if language not in LANGUAGES:
            language = language_of(request.headers.get("accept-language", ""), otherwise="zh")

        with using_language(language):
            page = Page(request, site)
            page.address = refusal.to
            return await page.render(
                "sign_in_refused.html", HTTPStatus.FORBIDDEN, reason=refusal.reason
            )

    handlers: dict[type[Exception], Any] = {SignInRefused: show}
    return Middleware(ExceptionMiddleware, handlers=handlers)


async def http_error(request: Request, error: HTTPException) -> Response:
    """Show an error of routing or form parsing as a page. A form that was sent to an unknown address keeps its text."""
    is_gone = error.status_code in (HTTPStatus.NOT_FOUND, HTTPStatus.METHOD_NOT_ALLOWED)
    if is_gone and request.method == "POST" and (response := await moved_form(request, error)):
        return response
    if error.status_code == HTTPStatus.NOT_FOUND:
        return await missing_page(page_of(request))

    code = "form_unreadable" if isinstance(error, UnreadableForm) else "invalid_request"
    refusal = Refused(error.status_code, {"code": code})
    response = error_page(page_of(request), refusal)
    response.headers.update(error.headers or {})
    return response


def address_too_long(request: Request) -> Response:
    """Render the 414 page. Its links do not repeat the address."""
    page = page_of(request)
    page.address = "/"
    return error_page(page, Refused(HTTPStatus.REQUEST_URI_TOO_LONG, {"code": "address_too_long"}))


def error_page(page: Page, refusal: Refused) -> Response:
    """Render a refusal without calling the API. If a form was submitted, the page shows its input again."""
    logged_id = refusal.problem.get("request_id") or request_id.get()
    # An "offline" page hides who visits it, as for complaints about the association, so it is not logged.
    if refusal.is_temporary and "request_id" not in refusal.problem and not page.is_offline:
        log.warning("page unavailable", status=refusal.status)  # no service has logged this id

    context = {"refusal": refusal, "message": message_of(refusal), "request_id": logged_id}
    if page.formdata:
        context |= {"typed": _input_of(page)}
        if _is_resending_pointless(refusal):
            parent_path = page.path.rpartition("/")[0]
            context |= {"to": refusal.problem.get("to") or parent_path}
            return page.render_now("too_late.html", refusal.status, **context)
        return page.render_now("unsent.html", refusal.status, **context)

    if isinstance(refusal, ActionUnavailable):
        return page.render_now("unavailable.html", refusal.status, **context)
    return page.render_now("error.html", refusal.status, **context)


def _is_resending_pointless(refusal: Refused) -> bool:
    """Check whether sending the same form again is pointless."""
    if isinstance(refusal, TooManyRows):
        return True
    return refusal.status in _FINAL_STATUSES and refusal.code != "acts_for_another"


async def moved_form(request: Request, error: HTTPException) -> Response | None:
    """Show the text of a form that was sent to an unknown address. Return None if there is no form."""
    page = page_of(request)
    page.is_offline = True  # hide the visitor: the form may be a complaint about the association

    with suppress(Refused, HTTPException):
        async with reading_form(page):
            if page.formdata:
                to = page.path if page.has_page(page.path) else ""
                response = error_page(
                    page, Refused(error.status_code, {"code": "form_moved", "to": to})
                )
                response.headers.update(error.headers or {})
                return response
    return None


async def missing_page(page: Page) -> Response:
    """Render the 404 page, which suggests a menu entry with a similar path."""
    if page.visitor.token and not (page.me or page.is_offline):
        with suppress(Refused):
            await load_visitor(page)

    similar = get_close_matches(page.path[:50].lower(), _MENU_PATHS, n=1, cutoff=0.7)
    return await page.render(
        "missing.html", HTTPStatus.NOT_FOUND, similar=similar, request_id=request_id.get()
    )


def _input_of(page: Page) -> list[tuple[str, Any]]:
    """Return the submitted fields, in which files that have been uploaded since are replaced by their ids."""
    fields = page.current_form.walk() if page.current_form else ()
    uploads = {field.name: field.uploaded for field in fields if isinstance(field, UploadsField)}
    stored = {(name, file.title) for name, files in uploads.items() for file in files}

    submitted = page.formdata.multi_items() if page.formdata else []
    inputs: list[tuple[str, Any]] = []
    for name, value in submitted:
        is_replaced = (
            name in uploads if isinstance(value, str) else (name, value.filename) in stored
        )
        if not is_replaced:
            inputs.append((name, value))

    for name, files in uploads.items():
        inputs += [(name, f"{file.id} {file.title}") for file in files]
    return inputs
