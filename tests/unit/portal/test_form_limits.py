"""No form can make the portal build more rows, or read more text, than its limits allow."""

import httpx
import jwt
import pytest
import wtforms
from wtforms.fields.core import UnboundField

from services.portal.sign_in import ACCESS_TOKEN_COOKIE
from services.portal.views.circulars.draft_form import MAX_QUESTIONS
from services.portal.views.circulars.reply_form import MAX_ROWS
from services.portal.web.fields import TextField
from services.portal.web.form_data import (
    MAX_URLENCODED_BYTES,
    PAGE_FORM,
    IndexedFormData,
    UnreadableForm,
    read_form,
)
from services.portal.web.forms import FieldGroup, Form, RowsField
from services.portal.web.refusals import TooManyRows
from tests.support.checks.openapi_checks import openapi_documents
from tests.support.chunked_request import chunked_request
from tests.support.pages.html_form import HtmlForm
from tests.support.pages.portal_app import not_found, portal_browser
from tests.support.pages.portal_client import text_of

REPORT = "/en/reports/new"


class Witness(FieldGroup):
    person = TextField("Person")


class Incident(FieldGroup):
    facts = TextField("Facts")
    witnesses = RowsField(Witness, "Witness", max_rows=4, required=False)


class SampleForm(Form):
    incidents = RowsField(Incident, "Incident", max_rows=3, required=False)


def rows(count, field="incidents"):
    return {f"{field}-{number}-facts": f"text {number}" for number in range(count)}


def submitted(fields, form=SampleForm, **initial):
    return form(None, IndexedFormData(fields.items()), "", initial)


def test_a_form_at_its_limit_keeps_all_rows_and_adds_none():
    form = submitted(rows(3) | {"add": "incidents"})
    assert [row.facts.value for row in form.incidents.all_rows] == ["text 0", "text 1", "text 2"]


def test_no_row_is_built_if_any_field_has_too_many():
    built = []

    class Recorded(FieldGroup):
        facts = TextField("Facts", filters=[built.append])

    class TwoLists(Form):
        first = RowsField(Recorded, "First", max_rows=3)
        second = RowsField(Recorded, "Second", max_rows=3)

    with pytest.raises(TooManyRows):
        submitted(rows(3, "first") | rows(4, "second"), TwoLists)
    assert not any(built)

    # Within the limit, rows are built, and the filter records their texts.
    submitted(rows(3, "first"), TwoLists)
    assert "text 2" in built


def test_nested_rows_are_counted_across_all_outer_rows():
    fields = {
        f"incidents-{outer}-witnesses-{inner}-person": "Li" for outer in "01" for inner in "01"
    }
    assert [len(row.witnesses.rows) for row in submitted(fields).incidents.rows] == [2, 2]

    with pytest.raises(TooManyRows):
        submitted(fields | {"incidents-2-witnesses-0-person": "Li"})


@pytest.mark.parametrize(
    "name", ["incidents_7-facts", "incidents-7", "incidents-²-facts", "incidents-٧-facts"]
)
def test_a_malformed_name_builds_no_row(name):
    assert len(submitted(rows(3) | {name: "x"}).incidents.all_rows) == 3


def test_rows_can_be_removed_from_a_record_that_has_too_many():
    form = submitted(rows(5) | {"remove": "incidents-0"}, incidents=[{"facts": "x"}] * 5)
    assert len(form.incidents.rows) == 4


def repeated_fields(base=wtforms.Form):
    """Yield the name and the declaration of each repeated field in the portal."""
    for form in base.__subclasses__():
        yield from repeated_fields(form)
        if form.__module__.startswith("services."):
            for name, field in vars(form).items():
                if isinstance(field, UnboundField) and issubclass(
                    field.field_class, wtforms.FieldList
                ):
                    yield name, field


def api_limit(name):
    """Return the highest limit of the API's lists with this name."""
    properties = (
        schema.get("properties", {}).get(name, {})
        for document in openapi_documents().values()
        for schema in document["components"]["schemas"].values()
    )
    return max(found["maxItems"] for found in properties if "maxItems" in found)


def test_every_repeated_field_has_a_limit_that_is_at_least_that_of_the_api():
    fields = list(repeated_fields())
    assert len(fields) > 10

    for name, field in fields:
        assert field.field_class is RowsField, name
        assert "max_entries" not in field.kwargs, name
        is_slip = name in ("questions", "repeated", "rows")
        assert field.kwargs["max_rows"] >= (1 if is_slip else api_limit(name)), name


def test_the_forms_of_reply_slips_take_all_that_the_api_accepts():
    schemas = openapi_documents()["notifications"]["components"]["schemas"]
    assert schemas["SendReply"]["properties"]["answers"]["maxItems"] <= MAX_ROWS

    slips = (schema.get("properties", {}).get("reply_slip") for schema in schemas.values())
    longest = max(slip["anyOf"][0].get("maxLength", 0) for slip in slips if slip)
    assert 0 < longest <= len("问\n") * MAX_QUESTIONS


def answering(status):
    return lambda _request: httpx.Response(status, json={"code": "any"})


async def test_too_many_rows_are_refused_with_the_limit_and_the_text():
    async with portal_browser(not_found, {ACCESS_TOKEN_COOKIE: "a.b.c"}) as browser:
        page = await browser.post(REPORT, data=rows(51, "allegations"))

    assert page.status_code == 422
    assert "“Incident” can have at most 50 rows" in text_of(page)
    assert "text 50" in text_of(page)


async def test_a_rejected_token_gets_the_unsent_text_before_a_form_is_built():
    async with portal_browser(answering(401), {ACCESS_TOKEN_COOKIE: "anything"}) as browser:
        page = await browser.post(REPORT, data=rows(51, "allegations"))
        opened = await browser.get("/en/help")

    assert page.status_code == 401
    assert HtmlForm(page).values["allegations-50-facts"] == ["text 50"]
    assert opened.status_code == 200


async def test_an_outage_signs_nobody_out():
    async with portal_browser(answering(503), {ACCESS_TOKEN_COOKIE: "a.b.c"}) as browser:
        page = await browser.post(REPORT, data=rows(51, "allegations"))

    assert page.status_code == 422, "the view has run"
    assert "set-cookie" not in page.headers


async def test_a_forged_role_builds_no_circular_while_membership_is_down():
    def network(request):
        return httpx.Response(503 if request.url.path == "/v1/me" else 401, json={})

    too_many = dict.fromkeys(rows(MAX_QUESTIONS + 1, "questions"), "")
    forged = jwt.encode({"roles": ["secretary"]}, None, algorithm="none")
    async with portal_browser(network, {ACCESS_TOKEN_COOKIE: forged}) as browser:
        page = await browser.post("/en/circulars/new", data=too_many)

    assert page.status_code == 401


@pytest.mark.parametrize(
    "body",
    [
        {"data": {"text": "a" * MAX_URLENCODED_BYTES}},
        {"files": dict.fromkeys("ab", (None, "a" * (PAGE_FORM.characters // 2)))},
        {
            "files": {"text": (None, "a")},
            "headers": {"Content-Type": "multipart/form-data; boundary=b; charset=punycode"},
        },
    ],
    ids=["long field", "too much text", "slow codec"],
)
async def test_a_form_that_is_expensive_to_read_is_refused(body):
    async with portal_browser(not_found) as browser:
        page = await browser.post(REPORT, **body)

    assert page.status_code == 400
    assert "The form is too large or damaged" in text_of(page)


async def test_a_form_in_gbk_is_refused_instead_of_garbled():
    head = b'--b\r\nContent-Disposition: form-data; name="text"\r\n\r\n'
    body = head + "未经同意".encode("gbk") + b"\r\n--b--\r\n"
    request = chunked_request(body, "multipart/form-data; boundary=b; charset=GBK")

    with pytest.raises(UnreadableForm, match="UTF-8"):
        async with read_form(request, PAGE_FORM):
            pass
