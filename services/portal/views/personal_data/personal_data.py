"""A visitor's own personal data, and requests to delete it."""

import asyncio
import json
from collections.abc import Sequence

from fastapi import APIRouter, Response

from services.portal.client.models import Service
from services.portal.client.personal_data import DeletionRequest, PersonalDataRecord
from services.portal.views.joining.files import heading
from services.portal.views.personal_data.places import place_entries
from services.portal.views.personal_data.workbook import places_workbook
from services.portal.web.fields import CheckboxesField, Option, RadioField, TextAreaField, TextField
from services.portal.web.forms import FORM, ActionTexts, Form
from services.portal.web.i18n import _, _l, pgettext
from services.portal.web.page import Back, Page, PublicPage
from services.portal.web.progress import Stage, progress_line
from shared.http.responses.spreadsheet import XLSX
from shared.kernel.headers import JSON

router = APIRouter()

OTHER_SERVICES: tuple[Service, ...] = ("amendments", "cases", "notifications")

NEW = ActionTexts(
    _l("Request deletion"),
    _l(
        "The registrars answer within 15 working days. They delete what the association does not have to keep, and "
        "explain why and for how long the rest is retained. The request can be withdrawn until then."
    ),
    _l("The request has been submitted. The answer will appear on this page."),
    button=_l("Submit the request"),
)
PERSON = ActionTexts(
    _l("Choose the person"),
    _l(
        "Several contact persons have used this mailbox. The request shows and deletes only the data of the person "
        "whom you choose. Do not pass this page on."
    ),
    _l("The request now shows this person’s data."),
    button=_l("Save"),
)
DELETION = ActionTexts(
    _l("Delete and answer"),
    _l(
        "First verify that the e-mail address belongs to the person. Once a second registrar approves, everything "
        "marked “Will be deleted” is deleted permanently. The person’s own past applications lose all their names "
        "and files."
    ),
    _l("The request has been answered."),
)
CLOSING = ActionTexts(
    _l("Close without deleting"),
    _l(
        "Nothing is deleted. The person can read your reasons, and can make a new request. The answer is "
        "final."
    ),
    _l("The request has been closed. Nothing was deleted."),
)
WITHDRAWAL = ActionTexts(
    _l("Withdraw the deletion request"),
    _l(
        "Nothing is deleted. The registrars can read your reasons. You can make a new request later."
    ),
    CLOSING.done,
)


class OwnRequestForm(Form):
    person_email = TextField(
        _l("Another e-mail address of yours"),
        _l("Data under this account is always included. The registrars verify any other address."),
        input_type="email",
        required=False,
    )


class RegistrarRequestForm(Form):
    whose = RadioField(
        _l("Whose data is it?"),
        choices={"other": _l("A person who has asked by letter or phone"), "own": _l("My own")},
        default="other",
    )
    person_email = TextField(
        _l("The person’s e-mail address"), input_type="email", when=("whose", "other")
    )
    person_account = TextField(
        _l("The person’s account"),
        _l("The user name with which they sign in. Enter this, the e-mail address, or both."),
        required=False,
        when=("whose", "other"),
    )


class PersonChoiceForm(Form):
    people = CheckboxesField(
        _l("Whose data is it?"),
        _l(
            "Tick several if one person is listed more than once, or none if the person is not listed."
        ),
        required=False,
    )


class DeletionClosingForm(Form):
    reasons = TextAreaField(
        _l("Reasons"), _l("They are stored permanently, so do not name anybody."), rows=4
    )


@router.get("/my-data")
async def my_data(page: PublicPage) -> Response:
    read_own_data = page.api.personal_data.own
    parts = await asyncio.gather(
        read_own_data("membership"),
        *(page.optional(read_own_data(service)) for service in OTHER_SERVICES),
    )

    places = [place for part in parts if part for place in part.places]
    entries = place_entries(places, page.formats)
    return await page.render("personal_data/my_data.html", entries=entries, new=NEW)


@router.get("/my-data.json")
async def my_data_as_json(page: PublicPage) -> Response:
    places = [place.model_dump(mode="json") for place in await _all_own_places(page)]
    document = {"account": page.visitor.sub, "places": places}
    content = json.dumps(document, ensure_ascii=False, indent=2).encode()
    return page.download(content, _("My personal data") + ".json", JSON)


@router.get("/my-data.xlsx")
async def my_data_as_workbook(page: PublicPage) -> Response:
    return await _download_places(page, await _all_own_places(page), _("Can be deleted"))


@router.get("/deletion-requests")
async def request_list(page: PublicPage, cursor: str | None = None) -> Response:
    requests, _approval_banners = await asyncio.gather(
        page.api.personal_data.requests(cursor),
        page.load_approval_requests("membership", "deletion-requests"),
    )
    return await page.render("personal_data/list.html", requests=requests, new=NEW)


@router.api_route("/deletion-requests/new", methods=FORM)
async def new_request(page: PublicPage) -> Response:
    """Show or handle the form that requests a deletion. A registrar can also enter another person's request."""
    page.require("signed-in")

    form: OwnRequestForm | RegistrarRequestForm
    if page.has_role("registrar"):
        form = await page.form(RegistrarRequestForm)
        form.person_account.is_omitted = page.site.signs_in_by_mail
        account = form.person_account.value
        back = Back("deletion-requests", _("Deletion requests"))
        form.person_email.required = not account
    else:
        form = await page.form(OwnRequestForm)
        account = ""
        back = Back("my-data", _("My personal data"))

    if await form.is_valid():
        with form.sending() as api:
            request = await api.personal_data.submit(form.person_email.value, account)
            return page.redirect(f"deletion-requests/{request.id}", NEW.done)

    return await page.render_form(form, NEW, back)


@router.get("/deletion-requests/{id}")
async def request_page(page: PublicPage, id: str) -> Response:
    request, _approval_banners = await asyncio.gather(
        page.api.personal_data.request(id),
        page.load_approval_requests("membership", f"deletion-requests/{id}"),
    )
    return await page.render(
        "personal_data/request.html",
        request=request,
        stages=_stages_of(request),
        entries=place_entries(request.places, page.formats),
        actions={"person": PERSON, "deletion": DELETION, "closing": _closing_action(page, request)},
    )


@router.get("/deletion-requests/{id}/data.xlsx")
async def request_as_workbook(page: PublicPage, id: str) -> Response:
    request = await page.api.personal_data.request(id)
    is_answered = request.status == "answered"
    outcome = pgettext("personal data", "Deleted") if is_answered else _("Will be deleted")
    return await _download_places(page, request.places, outcome)


@router.api_route("/deletion-requests/{id}/person", methods=FORM)
async def choose_person(page: PublicPage, id: str) -> Response:
    """Show or handle the form on which a registrar chooses among the contact persons at a shared mailbox."""
    request = await page.api.personal_data.request(id)
    page.require("registrar")
    people = (await page.api.personal_data.people(id)).items

    chosen = [person.id for person in people if person.is_chosen]
    form = await page.form(PersonChoiceForm, request, "person", people=chosen)
    form.people.choices = {
        person.id: Option(person.name or _("Name not recorded"), _(", ").join(person.phones))
        for person in people
    }

    if await form.is_valid():
        with form.sending() as api:
            await api.personal_data.choose_people(id, form.people.value)
            return page.redirect(f"deletion-requests/{id}", PERSON.done)

    return await page.render_form(form, PERSON, _back_to(request))


@router.api_route("/deletion-requests/{id}/deletion", methods=FORM)
async def delete_data(page: PublicPage, id: str) -> Response:
    """Confirm and carry out a deletion request. The form lists the personal data that need not be retained."""
    request = await page.api.personal_data.request(id)
    if request.awaits_choice:
        return page.redirect(f"deletion-requests/{id}/person")

    form = await page.form(Form, request, "deletion")

    if await form.is_valid():
        with form.sending() as api:
            await api.personal_data.delete(id)
            return page.redirect(f"deletion-requests/{id}", DELETION.done)

    to_delete = [place for place in request.places if not place.kept_because]
    return await page.render_form(
        form,
        DELETION,
        _back_to(request),
        "personal_data/deletion.html",
        request=request,
        entries=place_entries(to_delete, page.formats),
    )


@router.api_route("/deletion-requests/{id}/closing", methods=FORM)
async def close_request(page: PublicPage, id: str) -> Response:
    request = await page.api.personal_data.request(id)
    form = await page.form(DeletionClosingForm, request, "closing")

    if await form.is_valid():
        with form.sending() as api:
            await api.personal_data.close(id, form.reasons.value)
            return page.redirect(f"deletion-requests/{id}", CLOSING.done)

    return await page.render_form(form, _closing_action(page, request), _back_to(request))


def _stages_of(request: DeletionRequest) -> list[Stage]:
    labels = {"submitted": pgettext("stage", "Submitted")}
    if request.status == "closed":
        labels["end"] = pgettext("application stage", "Closure")
    else:
        labels["end"] = pgettext("stage", "Answer")

    dates = {"submitted": request.created_at, "end": request.ended_at}
    return progress_line(labels, None if request.ended_at else "end", dates)


def _closing_action(page: Page, request: DeletionRequest) -> ActionTexts:
    return WITHDRAWAL if request.person_account == page.visitor.sub else CLOSING


def _back_to(request: DeletionRequest) -> Back:
    return Back(f"deletion-requests/{request.id}", _("Request to delete personal data"))


async def _all_own_places(page: Page) -> list[PersonalDataRecord]:
    """Return the places in all services that hold the visitor's personal data.

    Fail if a service is unavailable, because the file would look complete.
    """
    services: tuple[Service, ...] = ("membership", *OTHER_SERVICES)
    parts = await asyncio.gather(*map(page.api.personal_data.own, services))
    return [place for part in parts for place in part.places]


async def _download_places(
    page: Page, places: Sequence[PersonalDataRecord], outcome: str
) -> Response:
    content = await asyncio.to_thread(places_workbook, places, outcome, page.formats)
    return page.download(content, heading("place") + ".xlsx", XLSX)
