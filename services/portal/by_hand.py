"""Where a form that is written by hand asks otherwise than its call: the fields that follow from its answers."""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from starlette.datastructures import FormData

from services.portal.house_rules import SHORT_FORM, text_of_change
from shared.kernel.addresses import is_mail_address

BY_HAND: Mapping[str, str] = {
    "POST applications": "forms/application",
    "POST applications/{application_id}/resubmission": "forms/application",
    "POST circulars": "forms/circular",
    "PUT circulars/{circular_id}/draft": "forms/circular",
    "PUT notices/{notice_id}/replies/{member_id}": "forms/reply",
    "POST convention/imports": "forms/text",
    "POST disputes": "forms/dispute",
    "POST founding": "forms/founding",
    "POST reports": "forms/report",
    "POST proposal-drafts": "forms/proposal",
    "PUT proposal-drafts/{draft_id}": "forms/proposal",
}
"""The calls whose page is written by hand, and its template. All others get ``act``, with a form made from the schema."""

NO_CITATION = "–"
"""The API wants the infringed rule in words, too. Reporters choose it, or leave this to the case officer."""

ACCOUNT, IS_OWN = "legal_representative_subject", "is_legal_representative"
AUDIENCES = ("sector", "members")


def completed(call: str, form: FormData) -> FormData:
    """``form`` with the values that nobody needs to type, and without those that belong to an answer that was not chosen."""
    template, added, dropped = BY_HAND.get(call), dict[str, str](), set[str]()
    if template == "forms/report":
        added = dict(_of_incidents(form))
    elif template == "forms/application" and form.get(IS_OWN) == "true":
        dropped = {f"{ACCOUNT}.sub", f"{ACCOUNT}.issuer"}
    elif template == "forms/circular":
        dropped = {f"audience.{kind}" for kind in AUDIENCES if kind != form.get("audience.kind")}
        has_last_day = form.get("acknowledgement_required") or _text(form, "reply_slip")
        dropped |= set() if has_last_day else {"acknowledge_by"}
    elif template == "forms/founding":
        rows = tuple(name.removesuffix("dropped") for name in form if name.endswith(".dropped"))
        dropped = {name for name in form if name.startswith(rows)}
    elif call == "POST violation-cases/{id}/decision" and form.get("measure") != "cancellation":
        dropped = {"effective_on"}  # the page has proposed it
    elif call == "POST interpretations" and SHORT_FORM in form:
        added = text_of_change(form)
    dropped |= added.keys()
    return FormData([*(one for one in form.multi_items() if one[0] not in dropped), *added.items()])


def unanswered(call: str, form: FormData) -> Iterator[tuple[str, str]]:
    """The fields of an application that the API would take as they are, to the harm of the unit, each with its key in words.txt.

    Without an account, the API makes the applicant the legal representative.
    """
    if BY_HAND.get(call) != "forms/application":
        return
    if form.get(IS_OWN) not in ("true", "false"):
        yield IS_OWN, "refused.no_answer"
    elif form[IS_OWN] == "false" and not _text(form, f"{ACCOUNT}.sub"):
        yield f"{ACCOUNT}.sub", "refused.no_account"
    if not form.get("accepts_rules"):
        yield "accepts_rules", "refused.rules_not_accepted"


def without_address(call: str, form: FormData) -> Iterator[tuple[str, str]]:
    """The same where people sign in by e-mail: the accounts in an application with which nobody could ever sign."""
    if call.startswith("POST applications"):
        for name in completed(call, form):
            text = _text(form, name) if name.endswith(".sub") else ""
            if text and not is_mail_address(text):
                yield name, "refused.no_address"


def as_answered(item: Mapping[str, Any], sub: str) -> dict[str, str]:
    """The answers of a returned application that differ from its fields. ``sub``: the visitor. Empty for other objects."""
    if item.get("object") != "application":
        return {}
    names, is_own = item["particulars"], item[ACCOUNT]["sub"] == sub
    empty = [f"{ACCOUNT}.sub", f"{ACCOUNT}.issuer"] if is_own else []
    if names["legal_name_en"] == names["legal_name_zh"]:
        empty.append("particulars.legal_name_en")
    return {IS_OWN: "true" if is_own else "false", **dict.fromkeys(empty, "")}


def _of_incidents(form: FormData) -> Iterator[tuple[str, str]]:
    begun = (re.match(r"allegations\.\d+\.", name) for name in form if _text(form, name))
    for row in {found[0] for found in begun if found}:
        yield f"{row}citation", _text(form, f"{row}citation") or NO_CITATION
        yield f"{row}to_on", _text(form, f"{row}to_on") or _text(form, f"{row}from_on")


def _text(form: FormData, name: str) -> str:
    return str(form.get(name, "")).strip()
