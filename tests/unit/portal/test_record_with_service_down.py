"""A service that is away keeps no unit from leaving, and no record looks complete without it."""

import httpx
import pytest

from services.portal.api import Api, Refused, Visitor
from services.portal.page_data import read
from services.portal.pages import UNIT_RECORD, Page
from services.portal.record import Record
from services.portal.record_calls import BEFORE_LEAVING, RECORD
from services.portal.schema import Calls
from services.portal.words import Words
from tests.support.postgres import ZONE

GIVEN = {"id": "mem_1", "query": ""}
REGISTER = {
    "/v1/members/mem_1": {"id": "mem_1", "status": "member", "details": None},
    "/v1/members/mem_1/history": {"names": [], "periods": []},
}


def only_the_register(request: httpx.Request) -> httpx.Response:
    found = REGISTER.get(request.url.path)
    return httpx.Response(200, json=found) if found else httpx.Response(503)


async def test_the_form_to_leave_says_what_cannot_be_read() -> None:
    visitor, transport = Visitor("token", "mem_1"), httpx.MockTransport(only_the_register)
    async with httpx.AsyncClient(transport=transport, base_url="http://suite.example") as http:
        api = Api(http, visitor, "en")
        with pytest.raises(Refused):
            await read(UNIT_RECORD, api, GIVEN)
        found = await read(Page("", "act", {**RECORD, **BEFORE_LEAVING}), api, GIVEN)
    parts = Record(found, visitor, Words("en", ZONE), Calls([])).parts
    unsure = [part.key for part in parts if part.note.startswith("There may be more")]
    assert unsure == ["open", "votes", "results", "circulars", "certificates", "acts"]
