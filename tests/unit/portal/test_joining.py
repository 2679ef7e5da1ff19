"""The logic behind the pages for joining, imports and personal data."""

from typing import Any
from zoneinfo import ZoneInfo

import httpx
import pytest

from services.cases.docket.domain.lifecycle import Action
from services.membership.applications.domain.application import MAX_APPLICATION_DOCUMENT_BYTES
from services.membership.imports.domain.list_problems import REASONS
from services.portal.client.membership.applications import ProvisionToSign
from services.portal.client.models import Text
from services.portal.client.personal_data import PersonalDataRecord
from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from services.portal.views.joining.imports import CONFLICTS, describe_left_out
from services.portal.views.joining.signed_text import passages_of
from services.portal.views.personal_data.activity import value_label
from services.portal.views.personal_data.places import PLACES, place_entries
from services.portal.web.file_fields import MAX_FORM_BYTES
from services.portal.web.formats import Formats
from shared.kernel.personal import PlaceKind
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_app import not_found, portal_browser

FORMATS = Formats("en", ZoneInfo("Asia/Shanghai"))


def provision(id: str, text: str, parent: str = "", **changes: Any) -> ProvisionToSign:
    fields = {"kind": "item" if parent else "article", "parent": parent or None, "changed_in": 1}
    fields |= {"is_repealed": False, "is_translation_older": False, **changes}
    return ProvisionToSign(id=id, label=Text(zh=id), texts=Text(zh=text), **fields)


def place(kind: str, kept_because: str | None = None, **data: str) -> PersonalDataRecord:
    empty = dict.fromkeys(("about_url", "legal_name_zh", "legal_name_en", "kept_until"))
    explanation = {"zh": "档案。", "en": "On file."} if kept_because else None
    return PersonalDataRecord(
        place=kind, data=data, kept_because=kept_because, explanation=explanation, **empty
    )


def test_items_stand_inside_their_article_and_repealed_provisions_are_left_out() -> None:
    passages = passages_of(
        [
            provision("art_1", "成员应当：\n违者通报。"),
            provision("art_1_1", "守法；", "art_1"),
            provision("art_1_2", "已废止。", "art_1", is_repealed=True),
            provision("art_2", "自公布之日起施行。"),
        ]
    )
    assert [(one.label.zh, one.text.zh, one.is_item) for one in passages] == [
        ("art_1", "成员应当：", False),
        ("art_1_1", "守法；", True),
        (None, "违者通报。", False),
        ("art_2", "自公布之日起施行。", False),
    ]


def test_an_officers_role_is_shown_by_its_name() -> None:
    (entry,) = place_entries([place("officer", "in_use", role="case_officer")], FORMATS)

    assert entry.values == [("Role", "Case officer")]


def test_deletable_places_come_first_repeats_are_dropped_and_actions_are_counted() -> None:
    places = [
        place("account", "record"),
        place("account", "record", valid_from="2027-05-05T17:00:00+00:00"),
        *(place("act", "record", operation="withdraw") for _ in range(3)),
        place("contact"),
        place("contact"),
    ]
    entries = place_entries(places, FORMATS)
    assert [(one.values, one.retention, one.count) for one in entries] == [
        ([], "", 0),
        ([("Valid from", "6 May 2027 01:00")], "On file.", 0),
        ([], "On file.", 3),
    ]


def test_every_place_and_every_action_of_a_person_in_a_matter_has_a_label() -> None:
    assert PLACES.keys() == {kind.value for kind in PlaceKind}
    unlabelled = {one for one in Action if value_label("action", one.value) == one.value}
    assert unlabelled == {Action.EFFECT, Action.REMINDER, Action.MISSED}, "these have no author"


@pytest.mark.parametrize(
    ("field", "value", "label"),
    [
        ("operation", "agree_in_cases", "Approved a request"),
        ("operation", "open_violation_case", "Opened a case or inspection"),
        ("capacity", "decider", "Adjudicator"),
        ("name", "vote", "vote"),
    ],
)
def test_only_names_in_the_api_are_translated(field: str, value: str, label: str) -> None:
    assert value_label(field, value) == label


def test_ignored_parts_of_a_member_list_are_named() -> None:
    parts = ["31: 合计 29", "#3", "Sheet2"]
    assert [*map(describe_left_out, parts)] == ["Row 31: 合计 29", "Column 3", "Sheet2"]


def test_the_portal_agrees_with_the_membership_service() -> None:
    assert MAX_FORM_BYTES == MAX_APPLICATION_DOCUMENT_BYTES
    assert set(CONFLICTS) <= REASONS.keys()


@pytest.mark.parametrize(
    ("by_mail", "account", "is_refused"),
    [(True, "王青", True), (True, "Wang@unit.example", False), (False, "王青", False)],
)
async def test_a_signatory_needs_an_email_address_where_people_sign_in_by_email(
    by_mail: bool, account: str, is_refused: bool
) -> None:
    def api(request: httpx.Request) -> httpx.Response:
        if request.url.path == "/v1/rulebook":
            return httpx.Response(200, json={"version": 1, "entries": [], "sectors": []})
        return not_found(request)

    async with portal_browser(
        api, {ACCESS_TOKEN_COOKIE: "a.b.c"}, signs_in_by_mail=by_mail
    ) as browser:
        form = HtmlForm(await browser.get("/en/applications/new"))
        fields = {"is_legal_representative": "false", "account": account}
        sent = await browser.post(**form.request(fields))
    assert ("account" in HtmlForm(sent).invalid) == is_refused
