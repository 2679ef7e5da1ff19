"""Complaints about the association, which only the supervising authority can read.

The complainant's pages are offline pages: opening one causes no request, and its form is sent without a token.
"""

import base64
import re
import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from http import HTTPStatus
from typing import ClassVar

from fastapi import APIRouter, Response
from wtforms import ValidationError

from services.portal.api import Refused
from services.portal.client.cases.oversight import EncodedFile
from services.portal.client.endpoints import OptionalCalls
from services.portal.client.root import Client
from services.portal.web.fields import HiddenField, TextAreaField, TextField
from services.portal.web.file_fields import FileField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l
from services.portal.web.page import Back, OfflinePage, Page, PublicPage
from services.portal.web.params import OptionalBool

router = APIRouter()

MAX_FILES = 20
MAX_FILES_KILOBYTES = 700
"""With this much in Base64 and the longest text, a request stays below the API's limit of 1 MiB."""

CODE_INPUT = {"autocomplete": "off", "autocapitalize": "characters", "spellcheck": "false"}

_PASTED_REPLY = re.compile(
    r'(?:\{"report_id":")?(?P<id>ovs_[0-9a-f]{32})(?:","sealed":")?(?P<sealed>[^"]*)(?:"\})?'
)
"""A reply without its whitespace, as oversight.html shows it or as the command line prints it."""

COMPLAIN = ActionTexts(
    _l("Complain about the association"),
    _l(
        "Your complaint is encrypted, so that only the supervising authority can read it. "
        "The association cannot read it, and is not told that it exists."
    ),
    "",
    button=_l("Send to the authority"),
)
FOLLOW_UP = ActionTexts(
    _l("Read the authority’s reply"),
    _l("Enter the follow-up code that you received when you sent your complaint."),
    "",
    button=_l("Show the reply"),
)
ANSWER = ActionTexts(
    _l("Reply to a complaint about the association"),
    _l(
        "Only the complainant can read your reply, with their follow-up code. It cannot be changed "
        "afterwards, but you can send another."
    ),
    _l("Your reply has been sent. The complainant can read it with their follow-up code."),
    button=_l("Send the encrypted reply"),
)
NOT_A_REPLY = _l(
    "This is not an encrypted reply. Copy the whole result from oversight.html. "
    "If it does not start with the complaint’s ID, download that page again."
)


class ComplaintForm(Form):
    """The form for a complaint about the association.

    ``new_code`` takes the place of the idempotency key, which the API does not store for complaints.
    """

    new_code = HiddenField()
    text = TextAreaField(
        _l("What happened?"),
        _l("Say when it happened, who was involved, and what you ask the authority to do."),
        rows=10,
    )
    attachments = FileField(
        _l("Attachments"),
        _l("They are encrypted too, but their contents may show who you are."),
        max_bytes=MAX_FILES_KILOBYTES * 1024,
        multiple=True,
        required=False,
    )
    member = TextField(
        _l("Name of your organization"),
        _l("Leave blank to stay anonymous."),
        required=False,
        render_kw={"autocomplete": "off"},
    )
    code = TextField(
        _l("Earlier follow-up code"),
        _l("Only if you are adding to a complaint that you have already sent."),
        required=False,
        render_kw=CODE_INPUT,
    )

    def validate_attachments(self, field: FileField) -> None:
        if len(field.files) > MAX_FILES:
            raise ValidationError(_("Choose at most %(count)s files.", count=MAX_FILES))

    def encoded_files(self) -> list[EncodedFile]:
        return [
            EncodedFile(name=file.name, content=base64.b64encode(file.content).decode())
            for file in self.attachments.files
        ]


class FollowUpForm(Form):
    code = TextField(
        _l("Follow-up code"),
        _l("28 letters and digits. Spaces and capitals make no difference."),
        render_kw=CODE_INPUT,
    )


class SealedReplyForm(Form):
    pointers: ClassVar = {"report_id": "sealed"}

    sealed = TextAreaField(
        _l("Encrypted reply"),
        _l("Write and encrypt your reply in oversight.html, then paste the result here."),
    )

    @property
    def id_and_ciphertext(self) -> tuple[str, str]:
        """The id of the complaint for which the reply was written, and the encrypted reply. Blank if unreadable."""
        match = _PASTED_REPLY.fullmatch("".join(self.sealed.value.split()))
        return (match["id"], match["sealed"]) if match else ("", "")

    def validate_sealed(self, _field: TextAreaField) -> None:
        if not all(self.id_and_ciphertext):
            raise ValidationError(str(NOT_A_REPLY))


@router.api_route("/oversight", methods=FORM)
async def complain_to_authority(page: OfflinePage) -> Response:
    """Show or handle the form that sends an encrypted complaint to the supervising authority.

    ``OfflinePage`` sends it without a token, to hide the visitor. ``code`` is the follow-up code of an earlier
    complaint to add to. ``new_code`` keeps a repeated submission from being filed twice.
    """
    form = await page.form(ComplaintForm)
    form.new_code.data = form.new_code.value or _new_code()
    if not page.site.takes_complaints:
        status = HTTPStatus.CONFLICT if form.is_submitted else HTTPStatus.OK
        return await page.render("oversight/no_key.html", status, text=form.text.value)

    # The page with the replies posts only the code, to continue a complaint without putting the code in an address.
    if form.pressed != "continue" and (await form.is_valid() or await _was_filed(page, form)):
        with form.sending() as api, _explaining_wrong_code():
            filed = await api.oversight.file(
                form.text.value,
                form.member.value,
                form.encoded_files(),
                form.code.value,
                form.new_code.value,
            )
            names = [file.name for file in form.attachments.files]
            return await page.render(
                "oversight/sent.html", filed=filed, file_names=names, form=form
            )

    return await page.render_form(form, COMPLAIN, Back("", _("Home")), "oversight/form.html")


async def _was_filed(page: Page, form: ComplaintForm) -> bool:
    """Recognize the reload of a filed complaint, in which the browser sends each shrunk photo as an empty file."""
    if all(upload.size for upload in form.attachments.data or ()):
        return False

    api = Client(page.connection.as_public())
    if await OptionalCalls()(api.oversight.replies(form.new_code.value)) is not None:
        return True

    # An addition to an earlier complaint cannot be looked up.
    form.add_error(
        _("If you have only reloaded the page, send the form again. It is filed only once.")
    )
    return False


def _new_code() -> str:
    return base64.b32encode(secrets.token_bytes(17)).decode().rstrip("=")


@router.api_route("/oversight/follow-up", methods=FORM)
async def read_replies(page: OfflinePage) -> Response:
    form = await page.form(FollowUpForm)

    if await form.is_valid():
        with form.sending() as api, _explaining_wrong_code():
            replies = await api.oversight.replies(form.code.value)
            return await page.render(
                "oversight/replies.html", replies=replies.items, code=form.code.value
            )

    return await page.render_form(form, FOLLOW_UP, Back("oversight", COMPLAIN.label))


@router.get("/oversight-reports")
async def sealed_complaints(
    page: PublicPage, answered: OptionalBool = None, cursor: str | None = None
) -> Response:
    complaints = await page.api.oversight.listing(cursor, answered)
    return await page.render("oversight/list.html", complaints=complaints)


@router.api_route("/oversight-reports/{id}/answer", methods=FORM)
async def answer_complaint(page: PublicPage, id: str) -> Response:
    page.require("authority")
    form = await page.form(SealedReplyForm)

    if await form.is_valid():
        written_for, sealed = form.id_and_ciphertext
        with form.sending() as api, _replacing_errors("/sealed", str(NOT_A_REPLY)):
            await api.oversight.answer(id, sealed, written_for)
            return page.redirect("oversight-reports", ANSWER.done)

    back = Back("oversight-reports", _("Complaints about the association"))
    return await page.render_form(form, ANSWER, back, "oversight/answer.html", id=id)


@contextmanager
def _explaining_wrong_code() -> Iterator[None]:
    """Turn the API's refusal of a malformed or unknown follow-up code into an error on the code's field."""
    message = _("No complaint has this code. Check all 28 characters.")
    try:
        with _replacing_errors("/code", message):
            yield
    except Refused as refusal:
        if refusal.code == "not_found":
            raise _refusal_at("/code", message, refusal.status) from None
        raise


@contextmanager
def _replacing_errors(pointer: str, message: str) -> Iterator[None]:
    """Replace the API's message about the format of a field, which is written for programmers."""
    try:
        yield
    except Refused as refusal:
        if refusal.code == "answer_for_another_report":
            raise
        if any(error.get("pointer") == pointer for error in refusal.problem.get("errors") or ()):
            raise _refusal_at(pointer, message, refusal.status) from None
        raise


def _refusal_at(pointer: str, message: str, status: int) -> Refused:
    return Refused(status, {"errors": [{"pointer": pointer, "message": message}]})
