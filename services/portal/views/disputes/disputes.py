"""Disputes between members: the list, the page of a dispute, and its actions."""

import asyncio
from collections.abc import Iterable
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus
from typing import Any

from fastapi import APIRouter, Response

from services.portal.api import Refused
from services.portal.client.cases.disputes import (
    Dispute,
    DisputeEntry,
    OfferAction,
    PlainAction,
    StatementAction,
)
from services.portal.client.cases.violation_cases import CaseFilter
from services.portal.client.endpoints import all_pages
from services.portal.client.models import Text
from services.portal.documents.party_labels import labels_for_new_offer
from services.portal.views.disputes import dispute_forms as forms
from services.portal.views.disputes import offers
from services.portal.views.disputes.dispute_forms import ACTIONS
from services.portal.views.matters import (
    ListFilter,
    StatementForm,
    docket_proof,
    last_entry,
    name_of_member,
    running_deadline,
)
from services.portal.web.fields import DateField, Option
from services.portal.web.forms import FORM, Action, Form
from services.portal.web.i18n import _, localized
from services.portal.web.page import Back, CurrentPage, Page
from services.portal.web.refusals import ActionUnavailable
from shared.http.paging import MAX_PAGE_SIZE
from shared.kernel.ids import short_id
from shared.kernel.text import shortened

router = APIRouter(prefix="/disputes")


@dataclass(frozen=True)
class File:
    """A dispute with its whole docket."""

    dispute: Dispute
    docket: list[DisputeEntry]

    @property
    def path(self) -> str:
        return f"disputes/{self.dispute.id}"

    @property
    def names(self) -> dict[str | None, Text]:
        return {party.member_id: party.name for party in self.dispute.parties}

    @property
    def offers(self) -> dict[int, offers.Offer]:
        return offers.offers_in(self.dispute, self.docket)

    def actions_for(self, member: str | None) -> dict[str, Action]:
        consents = offers.consents_to_mediation(self.docket)
        is_asked = any(consents.get(one) for one in self.dispute.current_party_ids if one != member)
        return {**ACTIONS, **({"mediation-consent": forms.AGREE_TO_MEDIATION} if is_asked else {})}


@router.get("")
async def dispute_list(
    page: CurrentPage, filters: ListFilter, cursor: str | None = None
) -> Response:
    disputes = await page.api.disputes.listing(filters, cursor)
    return await page.render("disputes/list.html", matters=disputes, query=filters, new=forms.NEW)


@router.api_route("/new", methods=FORM)
async def new_dispute(page: CurrentPage, parties: str = "", follows: str = "") -> Response:
    page.require("member")
    listing = await page.api.disputes.listing(CaseFilter(), limit=MAX_PAGE_SIZE)
    earlier = {one.id: one for one in listing.items if not one.is_running}
    others = earlier[follows].parties if follows in earlier else []
    names = [localized(one.name) for one in others if one.member_id != page.visitor.member]
    named = "\n".join(names) or await name_of_member(page, parties)
    form = await page.form(forms.DisputeForm, parties=named, follows=follows)
    form.parties.excluded = page.visitor.member
    form.follows.choices = {
        id: f"{shortened(one.title or '', 30)} {short_id(id)}" for id, one in earlier.items()
    }
    form.follows.is_omitted = not earlier
    if await form.is_valid():
        with form.sending() as api:
            dispute = await api.disputes.file(form.parties.ids, form.claim, form.follows.value)
            return page.redirect(f"disputes/{dispute.id}", forms.NEW.done)
    back = Back("disputes", _("Disputes"))
    return await page.render_form(form, forms.NEW, back, "disputes/new.html")


@router.get("/{id}")
async def dispute_page(page: CurrentPage, id: str) -> Response:
    file = await _read(page, id)
    dispute = file.dispute
    docket = file.docket
    subjects = [one.subject for one in dispute.participants]
    subjects += [s for e in docket for s in (e.details.taken_over_from, e.details.taken_over_by)]
    accounts = [subject.sub for subject in subjects if subject]
    return await page.render(
        "disputes/dispute.html",
        dispute=dispute,
        docket=docket,
        names=file.names,
        offers=file.offers,
        claim=last_entry(docket, "filing"),
        stages=offers.stages_of(dispute, docket),
        deadline=running_deadline(dispute),
        consents=offers.consents_to_mediation(docket),
        extension_request=offers.extension_request(dispute, docket),
        actions=file.actions_for(page.visitor.member),
        mediators=await page.officer_names(accounts) if accounts else {},
        proof=await docket_proof(page, dispute),
    )


@router.api_route("/{id}/offer", methods=FORM)
async def make_offer(page: CurrentPage, id: str) -> Response:
    file = await _read(page, id)
    form = await page.form(forms.OfferForm, file.dispute, "offer")
    others = [party for party in file.dispute.current_party_ids if party != page.visitor.member]
    form.to.choices = {party: localized(file.names[party]) for party in others}
    form.to.is_omitted = len(others) < 2
    dates = (row.due_on for row in form.commitments.rows)
    claimant = next((one.member_id for one in file.docket if one.action == "filing"), None)
    labels = labels_for_new_offer(file.dispute, claimant)
    form.text.description = _(
        "The agreement calls the parties: %(parties)s",
        parties=_(", ").join(
            _("%(label)s (%(name)s)", label=label, name=localized(file.names[party]))
            for party, label in labels.items()
        ),
    )
    form.omit(form.tracked)
    is_valid = await form.is_valid() and await _are_not_past(page, dates)
    chosen = None
    if form.is_posted:
        chosen = form.chosen_dates((await page.api.public.register()).as_of, page.formats)
    if is_valid and chosen is not None:
        with form.sending() as api:
            await api.disputes.make_offer(
                id, form.terms, form.to.value, "part" if form.is_partial.value else "all", chosen
            )
            return page.redirect(file.path, ACTIONS["offer"].done)
    return await _render_form(page, form, ACTIONS["offer"], file, "disputes/offer.html")


@router.api_route("/{id}/acceptance", methods=FORM)
async def accept_offer(page: CurrentPage, id: str, offer: str = "") -> Response:
    return await _answer_offer(page, id, "acceptance", offer)


@router.api_route("/{id}/offer-refusal", methods=FORM)
async def refuse_offer(page: CurrentPage, id: str, offer: str = "") -> Response:
    return await _answer_offer(page, id, "offer-refusal", offer)


async def _answer_offer(page: Page, id: str, action: OfferAction, number: str) -> Response:
    """Answer the offer with this entry ``number``. Without a number, answer the only open offer."""
    file = await _read(page, id)
    is_acceptance = action == "acceptance"
    is_open = offers.Offer.can_be_accepted_by if is_acceptance else offers.Offer.can_be_refused_by
    open_offers = [str(n) for n, one in file.offers.items() if is_open(one, page.visitor.member)]
    if page.formdata is None and not number and len(open_offers) > 1:
        return page.redirect(f"{file.path}#offers")
    number = number or next(iter(open_offers), "")
    form: forms.AcceptanceForm | forms.RefusalForm
    if is_acceptance:
        form = await page.form(forms.AcceptanceForm, file.dispute, action, offer=number)
    else:
        form = await page.form(forms.RefusalForm, file.dispute, action, offer=number)
    offer = next((one for n, one in file.offers.items() if str(n) == form.offer.value), None)
    if offer is None or not (form.is_posted or number in open_offers):
        raise ActionUnavailable(None)
    if await form.is_valid():
        with form.sending() as api:
            after = await api.disputes.answer_offer(id, action, offer.entry.number, form.text.value)
            settled = _("You have accepted the offer. The dispute is settled.")
            done = settled if after.status == "settled" else ACTIONS[action].done
            return page.redirect(file.path, done)
    return await _render_form(page, form, ACTIONS[action], file, offer=offer)


@router.api_route("/{id}/mediation-consent", methods=FORM)
async def consent_to_mediation(page: CurrentPage, id: str) -> Response:
    return await _confirm(page, id, "mediation-consent")


@router.api_route("/{id}/mediation-refusal", methods=FORM)
async def decline_mediation(page: CurrentPage, id: str) -> Response:
    return await _confirm(page, id, "mediation-refusal")


@router.api_route("/{id}/challenge", methods=FORM)
async def replace_mediator(page: CurrentPage, id: str) -> Response:
    return await _confirm(page, id, "challenge")


async def _confirm(page: Page, id: str, name: PlainAction) -> Response:
    file = await _read(page, id)
    action = file.actions_for(page.visitor.member)[name]
    form = await page.form(Form, file.dispute, name)
    if await form.is_valid():
        with form.sending() as api:
            after = await api.disputes.act(id, name)
            has_begun = name == "mediation-consent" and after.status == "mediation"
            begun = _("All parties have agreed to mediation. A mediator will take the dispute.")
            return page.redirect(file.path, begun if has_begun else action.done)
    return await _render_form(page, form, action, file)


@router.api_route("/{id}/assignment", methods=FORM)
async def take_mediation(page: CurrentPage, id: str, takeover_reason: str = "") -> Response:
    file = await _read(page, id)
    form = await page.form(
        forms.AssignmentForm, file.dispute, "assignment", takeover_reason=takeover_reason
    )
    form.takeover_reason.is_omitted = file.dispute.mediator is None
    if await form.is_valid():
        with form.sending() as api:
            await api.disputes.take_mediation(id, form.takeover_reason.value)
            return page.redirect(file.path, ACTIONS["assignment"].done)
    return await _render_form(page, form, ACTIONS["assignment"], file)


@router.api_route("/{id}/extension", methods=FORM)
async def extend_deadline(page: CurrentPage, id: str) -> Response:
    file = await _read(page, id)
    request = offers.extension_request(file.dispute, file.docket)
    until = request.details.until if request else None
    form = await page.form(forms.ExtensionForm, file.dispute, "extension", until=until)
    deadline = running_deadline(file.dispute)
    if deadline is None:
        raise Refused(HTTPStatus.CONFLICT, {"code": "not_allowed_now"})
    form.until.description = _(
        "The current deadline is %(date)s.", date=page.formats.day(deadline.due_on)
    )
    if await form.is_valid():
        with form.sending() as api:
            after = await api.disputes.extend(id, form.reasons, deadline.rule, form.until.value)
            has_moved = running_deadline(after) != deadline
            done = _("The deadline has been extended.") if has_moved else ACTIONS["extension"].done
            return page.redirect(file.path, done)
    return await _render_form(page, form, ACTIONS["extension"], file)


@router.api_route("/{id}/review", methods=FORM)
async def report_on_commitment(page: CurrentPage, id: str, watched_day: str = "") -> Response:
    file = await _read(page, id)
    commitments = sorted(file.dispute.watched_days, key=lambda one: one.status == "done")
    only = commitments[0].id if len(commitments) == 1 else ""
    form = await page.form(
        forms.ReviewForm, file.dispute, "review", watched_day=watched_day or only
    )
    form.watched_day.choices = {
        one.id: Option(one.text, _("Fulfilled") if one.status == "done" else "")
        for one in commitments
    }
    if await form.is_valid() and await _are_not_past(page, [form.due_on]):
        with form.sending() as api:
            await api.disputes.update_commitment(
                id, form.statement, form.watched_day.value, is_done=form.state.value != "open"
            )
            return page.redirect(file.path, ACTIONS["review"].done)
    return await _render_form(page, form, ACTIONS["review"], file)


@router.api_route("/{id}/{action}", methods=FORM)
async def add_statement(page: CurrentPage, id: str, action: StatementAction) -> Response:
    file = await _read(page, id)
    step = forms.STATEMENTS[action]
    form = await page.form(StatementForm, file.dispute, action)
    form.label_text(step)
    if await form.is_valid():
        with form.sending() as api:
            await api.disputes.add_statement(id, action, form.statement)
            return page.redirect(file.path, step.action.done)
    latest = last_entry(file.docket, "filing", "response") if action == "response" else None
    return await _render_form(page, form, step.action, file, latest=latest)


async def _read(page: Page, id: str) -> File:
    api = page.api.disputes
    return File(*await asyncio.gather(api.get(id), all_pages(partial(api.docket, id))))


async def _are_not_past(page: Page, fields: Iterable[DateField]) -> bool:
    """Reject past dates, because the API would accept such a commitment but not track it."""
    filled = [field for field in fields if field.optional]
    register = await page.optional(page.api.public.register()) if filled else None
    past = [field for field in filled if register and field.value < register.as_of]
    for field in past:
        field.add_error(_("Enter today’s date or a later one."))
    return not past


async def _render_form(
    page: Page,
    form: Form,
    action: Action,
    file: File,
    template: str = "disputes/form.html",
    **context: Any,
) -> Response:
    back = Back(file.path, shortened(file.dispute.title or short_id(file.dispute.id), 40))
    context = {"offer": None, "latest": None, **context}
    return await page.render_form(
        form, action, back, template, dispute=file.dispute, names=file.names, **context
    )
