"""The API changelog at ``/docs/changes``."""

import copy
import json
from typing import Any

import httpx

from tests.architecture.changes import changes
from tests.architecture.source_code import ROOT
from tests.contract.site import page_at

FILE = ROOT / "tests" / "released" / "1e62f0d" / "openapi-notifications.json"
RELEASE: dict[str, Any] = json.loads(FILE.read_bytes())
ISSUED = "notifications.circular.issued.v1"


def fields_of(webhook: dict[str, Any]) -> dict[str, Any]:
    return webhook["post"]["requestBody"]["content"]["application/json"]["schema"]["properties"]


def test_a_reworded_summary_is_not_listed_as_a_change() -> None:
    today = copy.deepcopy(RELEASE)
    today["paths"]["/v1/petitions"]["get"]["summary"] = "All petitions"
    assert changes([RELEASE], [today]) == {}


def test_all_kinds_of_additions_are_listed_but_not_their_nested_elements() -> None:
    today = copy.deepcopy(RELEASE)
    schemas, listing = today["components"]["schemas"], today["paths"]["/v1/petitions"]["get"]

    today["paths"]["/v1/wishes"] = {"get": {**copy.deepcopy(listing), "summary": "Wishes"}}
    schemas["WishOut"] = {"properties": {"id": {"enum": ["a"]}}}
    listing["parameters"].append({"name": "since", "schema": {}})
    listing["responses"]["409"] = {"description": "- `too_late`: Too late\n- `not_found`: Gone"}
    schemas["PetitionOut"]["properties"] |= {"votes": {}}
    schemas["PetitionStatus"]["enum"].append("lost")

    fields_of(today["webhooks"][ISSUED])["data"]["properties"]["last_day"] = {}
    for webhook in today["webhooks"].values():
        fields_of(webhook)["attempt"] = {}
    today["webhooks"]["wish.made.v1"] = {
        "post": {**today["webhooks"][ISSUED]["post"], "summary": "A wish was made."}
    }

    assert changes([RELEASE], [today]) == {
        "New operations": {"GET /v1/wishes": "Wishes"},
        "New parameters": {"GET /v1/petitions": "since"},
        "New fields": {"PetitionOut": "votes"},
        "New values": {"PetitionStatus": "lost"},
        "New errors": {"too_late": "Too late"},
        "New webhooks": {"wish.made.v1": "A wish was made."},
        "New fields of webhooks": {"attempt": "all webhooks", "data.last_day": ISSUED},
    }


async def test_the_page_shows_the_whole_list(host: httpx.AsyncClient) -> None:
    made = json.loads((ROOT / "shared/http/docs/pages/changes.json").read_bytes())
    words = (await page_at(host, "/docs/changes")).words
    assert f"since release {made['since']}." in words
    rows = [row for section in made["sections"].values() for row in section.items()]
    assert [row for row in rows if " ".join(row) not in words] == []
