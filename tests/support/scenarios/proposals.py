"""Creates drafts and proposals in a running suite, through the pages or the API."""

from typing import Any

import httpx

from deploy.demo.association import TEXT
from deploy.demo.caller import Caller
from tests.support.pages.portal_client import PortalClient, text_of
from tests.support.scenario import Scenario

NEW_DRAFT_PAGE = "/proposal-drafts/new"
TITLE_AND_REASONS = {"title": "修改公约", "reasons": "更为清楚。"}
NOTICE_DAYS = 16
VOTING_DAYS = 31
PROPOSAL = {
    "base_version": 1,
    "changes": [{"kind": "replace", "id": "art_5", "texts": {"zh": "新的条文。"}}],
    "title": {"zh": "修改第五条"},
    "reasons": {"zh": "更为清楚。"},
}


async def read_saved(author: PortalClient, sent: httpx.Response) -> Any:
    """Read the draft or proposal that an accepted form leads to."""
    assert sent.status_code == 303, text_of(sent)[:500]
    return await author.api.get(sent.headers["location"].replace("/en/", "/v1/"))


async def create_draft(author: PortalClient, provision: str, zh: str) -> Any:
    fields = {**TITLE_AND_REASONS, "changes-0-texts": zh}
    return await read_saved(
        author, await author.submit(f"{NEW_DRAFT_PAGE}?provision={provision}", fields)
    )


async def propose(scenario: Scenario, caller: Caller, provision: str) -> str:
    """Create a proposal and return its path."""
    base = (await caller.get("/v1/convention"))["version"]["version"]
    draft = {
        "base_version": base,
        "changes": [{"kind": "replace", "id": provision, "texts": {"zh": "新的条文。"}}],
        "title": {"zh": f"修改{provision}"},
        "reasons": {"zh": TEXT},
    }
    return f"proposals/{(await caller.post('/v1/proposals', draft, expect=201))['id']}"
