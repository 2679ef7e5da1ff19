"""A form that is sent empty must lead to a message that the page can show."""

import re
from typing import Any

import httpx
import pytest
from services.portal.by_hand import without_address
from services.portal.filling import mistakes_in
from services.portal.forms import Forms
from services.portal.schema import Calls
from starlette.datastructures import FormData

from services.portal.api import Api, Refused, Visitor
from tests.support.postgres import ZONE


async def test_every_empty_form_has_a_body_if_the_api_needs_one(
    documents: list[dict[str, Any]],
) -> None:
    """Without a body, the API names no field. With an empty one, it refuses a call whose body can be left out."""
    calls, wrong = Calls(documents), set()
    described = {
        one["operationId"]: one.get("requestBody", {})
        for document in documents
        for methods in document["paths"].values()
        for one in methods.values()
    }
    async with httpx.AsyncClient() as http:
        forms = Forms(Api(http, Visitor(), "en"), calls, ZONE)
        for operation in (one for _, one in calls.operations if one.body):
            path = re.sub(r"{\w+}", "1", operation.template)
            request = await forms.prepare(FormData({"act": f"{operation.method} {path}"}))
            is_needed = described[operation.id].get("required", False)
            if not request.get("json") and ("json" in request) != is_needed:
                wrong.add(operation.call)
    assert wrong == set()


@pytest.mark.parametrize(
    ("place", "field"),
    [
        ({"pointer": "/text/zh"}, "text.zh"),
        ({"parameter": "title"}, "title"),
        ({"pointer": ""}, ""),
    ],
)
def test_no_mistake_is_dropped(place: dict[str, str], field: str) -> None:
    assert mistakes_in({"errors": [{**place, "message": "必填"}]}) == {field: "必填"}


@pytest.mark.parametrize(
    ("call", "field"),
    [
        ("POST applications", "legal_representative_subject.sub"),
        ("POST applications/app_1/mandate", "subject.sub"),
    ],
)
async def test_a_name_is_no_account_where_people_sign_in_by_mail(
    documents: list[dict[str, Any]], call: str, field: str
) -> None:
    answers = {"act": call, "is_legal_representative": "false", "accepts_rules": "true"}
    async with httpx.AsyncClient() as http:
        forms = Forms(Api(http, Visitor(), "en"), Calls(documents), ZONE, by_mail=True)
        with pytest.raises(Refused) as refused:
            await forms.send(FormData({**answers, field: "王青"}))
    assert [error["pointer"] for error in refused.value.problem["errors"]] == [field]
    assert not list(without_address(call, FormData({**answers, field: "Wang@unit.example"})))
